"""Random topologies: varied shapes, with a few values that are unusual or invalid."""
import random
from typing import Any

Object = dict[str, Any]

NAMES = ["all", "disk", "net", "host", "rate", "none", "internal", "100", "5G", "1.2.3", "1.2.3.4", "7up", "123456789", "A_b.c",
         "x" * 63, "watchdog", "twinsite", "NULL1", "minor-0", "cib-bootstrap-options", "vm_vm0", "kvm01.example.com"]
SUFFIXES = ["-rule", "-rule-expr", "-clone", "-instance_attributes", "-meta_attributes-site", "-utilization", "-power", "-set",
            "-watchdog", "-start-interval-0s", "_2", "_bmc", "-1", "-old", ".example.com"]
ADDRESSES = ["10.0.0.311", "10.0.1.255", "10.0.0.077", "0.0.0.0", "::", "224.0.0.9", "240.0.0.9", "255.255.255.255", "ff02::9",
             "fe80::9", "fe8::9", "::ffff:10.0.0.99", "64:ff9b::10.0.0.9", "1:2:3:4:5:6:7::", "FD00:0:0:0:0:0:0:0099",
             "fd00:0::01", "10.0.0.98", "a..b", "x" * 64 + ".example"]
PATHS = ["", "relative", "/srv/a:b,c=d", "/srv/\u00e4$x&<y>", "//srv/./a", "/srv/" + "x" * 122, "/srv/" + "x/" * 150 + "y",
         "/srv/" + "x/" * 300 + "y", "/srv/%n*(1)"]
WORDS = ["", "NULL", "a@b", "a/b", "a:b", "a=b,c", "\u00e4", "-x", "x" * 40, "x" * 300, "eth0.5", "storage0:longlabel"]
WINDOWS = ["00:00-23:59", "23:59-00:00", "22:30-22:29", "01:-0-02:00", "-0:00-02:00", "24:00-01:00"]


class Generator:
    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.ipv6 = [self.chance(0.3) for _ in range(6)]
        self.hosts: dict[str, str] = {}  # the names that must resolve
        self.secrets: set[str] = set()
        self.isolation = self.pick("keep-home", "majority", "arbitrated")
        self.sites = self.names("site", 2)
        self.minors = 0

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def pick(self, *choices: Any) -> Any:
        return self.random.choice(choices)

    def vary(self, usual: Any, *unusual: Any, probability: float = 0.04) -> Any:
        return self.pick(*unusual) if self.chance(probability) else usual

    def some(self, **members: Any) -> Object:
        return {key: value for key, value in members.items() if self.chance(0.4)}

    def names(self, stem: str, count: int) -> list[str]:
        names: list[str] = []
        while len(names) < count:
            related = [self.pick(*names) + suffix for suffix in SUFFIXES] + [names[0].upper()] if names else []
            name = self.vary(f"{stem}{len(names)}", *NAMES, *related, probability=0.2)
            if name not in names:
                names.append(name)
        return names

    def address(self, network: int, number: int, named: bool = False) -> str:
        address = f"fd00:{network}::{number}" if self.ipv6[network] else f"10.0.{network}.{number}"
        if named and self.chance(0.1):
            name = f"H{number}.net{network}.example"
            self.hosts[name] = address
            return name
        return str(self.vary(address, *ADDRESSES))

    def secret(self) -> str:
        path = str(self.vary("/srv/secret", *PATHS))
        self.secrets.add(path)
        return path

    def node(self, index: int, links: int, remote: bool) -> Object:
        node = {"site": self.sites[index % 2], "roles": ["compute"] if remote else ["storage", "compute"], "remote": remote,
                "addresses": {"cluster": [self.address(link, index + 1, True) for link in range(links)]},
                "power": [{"pdu": f"pdu{index % 2}", "outlet": self.vary(index + 1, "1.7", "A1", *WORDS)}],
                **self.some(memory_mib=self.pick(65536, 1 << 30), cpus=64, pool="vg0/thin")}
        if self.ipv6[0] != self.ipv6[1] or self.chance(0.6):
            node["addresses"]["storage"] = self.address(1, index + 1)
        if self.chance(0.2):
            node["power"].insert(0, {"bmc": self.address(3, index + 1, True), "user": self.vary("admin", *WORDS),
                                     "type": self.pick("ipmi", "redfish"), "secret_file": self.secret()})
        if not remote:
            node |= {"watchdog": "/dev/watchdog", "id": self.vary(index + 1, 65535, 65536, 2**31 - 1)}
            if index > 1 and self.chance(0.2):
                node["roles"] = ["storage"]
        return node

    def pdu(self, index: int) -> Object:
        snmp = {"version": self.pick(1, "2c", 3, "3"), "user": self.vary("fencer", *WORDS), "secret_file": self.secret()}
        if self.chance(0.5):
            snmp["auth"] = self.pick("MD5", "SHA", "SHA-224", "sha-256", "SHA-384", "SHA-512")
            snmp |= self.some(priv=self.pick("DES", "AES", "AES-192", "AES-256"), priv_secret_file=self.secret())
        model = self.vary("auto", "", "AP8959", "gude", "gude-1104", "apc-rpdu2", "netio-json", probability=0.2)
        return {"site": self.sites[index], "address": self.address(3, 50 + index, True), "snmp": snmp, "model": model}

    def disk(self, nodes: list[str]) -> Object:
        self.minors += 1
        usual = self.pick("/dev/vg0/lv", "/dev/mapper/vg0-lv", "/dev/disk/by-path/pci-0000:00:1f.2-ata-", "/dev/vg+1/lv")
        return {"device": "/dev/drbd" + self.vary(str(self.minors), "0", "01", "-0", "1048575"),
                "nodes": {node: self.vary(f"{usual}{self.minors}", "/dev/vg0/lv1", *PATHS) for node in nodes}}

    def mirror(self, index: int) -> Object:
        return {"port": self.vary(7789 + index, 1, 65535, 7789),
                "protocol": self.pick("A", "B", "C", "c") if self.isolation == "keep-home" else "C",
                **self.some(resync_mib=self.pick(1, 4096, 4097, 100000), al_extents=self.pick(67, 6433), integrity=True,
                            verify_days=365, verify_window=self.vary("22:00-05:00", *WINDOWS, probability=0.3),
                            max_behind_mib=self.vary(2**31 - 1, 2**31), link_health=True, secret_file=self.secret())}

    def service_address(self, network: int, index: int) -> Object:
        return {"ip": self.vary(self.address(network, 101 + index), *ADDRESSES, probability=0.1),
                **self.some(prefix=self.pick(1, 24, 31, 32), nic=self.vary("eth0", *WORDS, probability=0.3))}

    def target(self, index: int) -> Object:
        return {"iqn": self.vary(f"iqn.2026-01.com.example:{index}", "iqn.x", "eui.02004567A425678D", "iqn." + "X" * 219),
                "implementation": self.pick("lio", "lio", "tgt"),
                **self.some(initiators=["iqn.1993-08.org.debian:" + self.vary("01", *WORDS, probability=0.3)],
                            chap_secret_file=self.secret(), chap_user=self.vary("user", *WORDS, probability=0.3))}

    def lun(self, index: int, members: list[str], nine: bool) -> Object:
        mirror = self.mirror(index)
        lun: Object = {"home": self.pick(*self.sites), "mirror": mirror}
        converged = self.isolation == "majority" and self.chance(0.3)
        may_have_third = nine and not converged and self.isolation != "arbitrated" and mirror["protocol"] == "C"
        nodes = replicas = members[:self.pick(2, 3) if may_have_third else 2]
        if len(nodes) == 3 and self.chance(0.5):
            replicas, mirror["tiebreaker"] = nodes[:2], nodes[2]
        if nine and self.chance(0.3):
            mirror["paths"] = [{node: self.address(network, i + 1) for i, node in enumerate(nodes)} for network in (4, 5)]
        target = self.target(index)
        if self.chance(0.5):
            mirror |= self.disk(replicas)
            target["lun"] = self.vary(1, 0, 16383)
        else:
            names = self.names("volume", self.pick(1, 2, 3))
            lun["volumes"] = {name: {"number": self.vary(i + 1, 0, 16383), **self.disk(replicas)} for i, name in enumerate(names)}
            if len(names) > 1 and target["implementation"] == "lio" and self.chance(0.7):
                target |= {"grant_volume": names[-1], "grant_enforce": self.chance(0.8)}
                target |= self.some(external_volumes=names[:1]) if "initiators" in target else {}
        if not converged:
            lun |= {"target": target, "address": self.service_address(1, index),
                    **self.some(second_address=self.service_address(2, index))}
        return lun

    def vm(self, luns: Object, earlier: list[str]) -> Object:
        lun = self.pick(*luns)
        program = self.vary("/bin/true", "systemctl", "C:\\Windows\\sc.exe", "c:/sc.exe", "C:sc.exe", probability=0.4)
        return {"home": luns[lun]["home"], "luns": [lun],
                **self.some(config=self.vary(f"/srv/{len(earlier)}.xml", *PATHS), memory_mib=512, priority=self.pick(-1000, 1000),
                            guest_check=[program, self.vary("status", *WORDS)], monitor_scripts=[self.vary("/bin/true", *PATHS)],
                            shutdown_timeout=self.pick(1, 86400), stop_timeout=self.pick(10, 86400), group=lun,
                            after=self.random.choices(earlier, k=len(earlier)))}

    def settings(self) -> Object:
        failback = self.pick("automatic", "manual", {"window": self.vary("22:00-05:00", *WINDOWS, probability=0.5)})
        witness = {"keep-home": {}, "majority": {"address": self.address(3, 60, True)},
                   "arbitrated": {"etcd": ["https://10.0.3.60:2379"], **self.some(lease=self.pick(8, 300))}}
        return {"witness": witness[self.isolation],
                "policy": {"isolation": self.isolation, "failback": failback,
                           **self.some(vm_follows_lun=False, drain_unhealthy=True, storage_loss="wait")},
                "migration": self.some(transport=self.pick("", "ssh", "tls", "tcp"), encrypt=True, speed_mib=1000000,
                                       user=self.vary("root", *WORDS, probability=0.2), downtime_ms=2000000, auto_converge=True,
                                       network_suffix=self.vary("-mig", *WORDS, probability=0.2)),
                "corosync": {"key_file": "/key" + self.vary("/authkey", *PATHS[2:], probability=0.2),
                             **self.some(encryption=False, token_ms=self.vary(2200, 500, 10000, 600000, probability=0.3))}}

    def topology(self) -> Object:
        count, links, nine = self.pick(2, 2, 4), self.pick(1, 2), self.chance(0.5)
        nodes = self.names("node", count + int(self.isolation != "arbitrated" and self.chance(0.3)))
        luns = {name: self.lun(i, nodes[:count], nine) for i, name in enumerate(self.names("lun", self.pick(1, 2)))}
        vms = self.names("vm", self.pick(0, 1, 2, 3))
        return {"cluster": self.names("cluster", 1)[0], "sites": {site: {} for site in self.sites}, "drbd": 9 if nine else 8.4,
                "nodes": {name: self.node(i, links, i >= count) for i, name in enumerate(nodes)},
                "pdus": {f"pdu{i}": self.pdu(i) for i in range(2)}, "luns": luns,
                "vms": {name: self.vm(luns, vms[:i]) for i, name in enumerate(vms)}, **self.settings()}
