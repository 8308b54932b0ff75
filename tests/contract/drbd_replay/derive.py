"""Makes a state that was not recorded out of one that was: derive.py FROM TO CHANGE...

A change is role=ROLE, disk=STATE, suspended=CAUSE, lost=PEER, outdated=PEER or nameless=PEER.
"""
import json
import sys


def change(resource, key, value):
    peer = {each["name"]: each for each in resource["connections"]}.get(value)
    if key == "role":
        resource["role"] = value
    elif key == "disk":
        resource["devices"][0]["disk-state"] = value
    elif key == "suspended":
        resource["suspended"] = resource["suspended-" + value] = True
    elif key == "nameless":
        peer["name"] = ""
    else:
        disk = {"lost": "DUnknown", "outdated": "Outdated"}[key]
        peer.update({"connection-state": "Connecting", "peer-role": "Unknown"})
        peer["peer_devices"][0].update({"replication-state": "Off", "peer-disk-state": disk})


def events(resource):
    yield f"resource name:red role:{resource['role']}"
    yield f"device name:red volume:0 disk:{resource['devices'][0]['disk-state']}"
    for peer in resource["connections"]:
        which, device = f"name:red conn-name:{peer['name']}", peer["peer_devices"][0]
        yield f"connection {which} connection:{peer['connection-state']} role:{peer['peer-role']}"
        yield (f"peer-device {which} volume:0 replication:{device['replication-state']} "
               f"peer-disk:{device['peer-disk-state']} "
               f"peer-client:{'yes' if device['peer-client'] else 'no'}")


source, target, *changes = sys.argv[1:]
with open(source + ".json") as file:
    status = json.load(file)
for each in changes:
    change(status[0], *each.split("="))
with open(target + ".json", "w") as file:
    json.dump(status, file)
with open(target + ".events", "w") as file:
    file.writelines(f"exists {event}\n" for event in events(status[0]))
