// The catalogue of findings: `twinsite explain` and docs/admin/findings.md are made from it.
#include <twinsite/site/finding.hpp>

#include <algorithm>
#include <array>

namespace twinsite::site {

namespace {

using enum FindingSource;

// Code, where it comes from, title, cause, remedy. A new code: a row here, a check that emits it,
// a test that provokes it.
constexpr auto kinds = std::to_array<FindingKind>({
    {"schema-invalid", file, "The topology file is not valid",
     "A key is unknown or missing, or a value is invalid or contradicts another.",
     "Correct the reported path; see twinsite-topology(5)."},
    {"unknown-reference", file, "Undefined name",
     "A VM, LUN, node or PDU refers to an undefined object.",
     "Correct the name or define the object."},
    {"duplicate-identity", file, "Duplicate identifier",
     "Two objects share an address, outlet, DRBD device, port, disk, domain XML, domain name, "
     "UUID, MAC address, NVRAM file, resource ID or IQN (each LUN is a separate target). A node "
     "may reuse its own address.",
     "Make each value unique."},
    {"node-without-power", file, "A node cannot be fenced",
     "It has no outlets or BMC, so its resources stay down if it fails. A watchdog suffices only "
     "under \"arbitrated\".",
     "List all its outlets under \"power\"."},
    {"single-corosync-link", file, "A node that relies on its watchdog has one Corosync link",
     "If that network fails and the witness is behind it, the node resets.",
     "Add an address in a second network to every node."},
    {"bmc-without-pdu", file, "A node cannot be fenced after a power loss",
     "Its BMC loses power too, so its VMs and LUNs stay down.",
     "List its outlets under \"power\", or use a policy with watchdogs. After a verified power "
     "loss, run \"twinsite go-live --without NODE\"."},
    {"bmc-on-cluster-network", file, "A BMC is on the only cluster network",
     "If that network fails, the node cannot be fenced.",
     "Add a BMC network or a second Corosync link."},
    {"fencing-secret-missing", file, "A fencing password is unusable",
     "A \"secret_file\" is missing, empty or readable by other users, so fencing from this node "
     "fails.",
     "Put the password on its first line (mode 0600) and run \"twinsite sync\"."},
    {"node-power-shared-only-with-other-site", file, "All PDUs of a node are in the other site",
     "Its own site cannot fence it during a network partition.",
     "Correct the outlets or the \"site\" keys."},
    {"lun-not-site-pure", file, "A LUN holds VMs of both sites",
     "During a network partition, one site's VMs hang or lose writes.",
     "Separate them with \"twinsite move disk VM --to LUN\"."},
    {"vm-lun-site-mismatch", file, "A VM and its LUN have different home sites",
     "Its I/O depends on the inter-site link.",
     "Run \"twinsite move vm NAME --to SITE --with-lun\" or \"twinsite move disk\"."},
    {"vm-luns-of-several-sites", file, "A VM uses LUNs of both sites",
     "Some I/O always crosses the inter-site link.", "Use LUNs of one site."},
    {"mirror-not-across-sites", file, "Both replicas are in one site", "A site failure loses both.",
     "List one node per site under \"mirror\"."},
    {"mirror-home-has-no-replica", file, "A LUN has no replica in its home site",
     "It can only be promoted elsewhere.", "Change \"mirror\" or \"home\"."},
    {"tiebreaker-at-home", file, "A tiebreaker is in its LUN's home site",
     "If that site fails, the surviving replica lacks DRBD quorum and needs an operator.",
     "Choose a \"tiebreaker\" in the other site."},
    {"vm-disk-not-on-lun", file, "A disk is outside its VM's LUNs",
     "It is local, on another LUN, or bypasses the target, so other hosts see missing or stale "
     "data.",
     "Move the disk, or correct \"luns\"."},
    {"vm-disk-unsafe", file, "A disk may lose writes",
     "Its cache mode or error policy (possibly the default) is unsafe, or the initiator times out "
     "before a failover completes.",
     "Run \"twinsite vm fix\" (cache='none', error_policy='stop'), and set the reported "
     "replacement_timeout."},
    {"vm-disks-overlap", file, "Writable disks overlap",
     "They are not all shareable, so the guests corrupt each other's data.",
     "Give each VM its own volume."},
    {"vm-disk-unverified", file, "A disk cannot be matched to a volume",
     "A multipath alias, pool volume or portal host name does not identify it.",
     "Use /dev/disk/by-id/dm-uuid-mpath-WWID or the LUN's address."},
    {"vm-storage-unlisted", file, "A VM depends on storage outside its LUNs",
     "It is a backing store, medium or host device. The VM neither waits for it nor follows it.",
     "Remove the reference, or correct \"luns\"."},
    {"hypervisor-unsupported", file, "The hypervisor does not support a setting",
     "libvirt's Xen driver rejects or ignores it, or the domain is for another hypervisor.",
     "Remove or replace the setting that the finding names."},
    {"vm-slow-failover", file, "QEMU's iSCSI timeouts are unset or long",
     "A failed target can go undetected for two minutes.", "Run \"twinsite vm fix\"."},
    {"vm-tied-to-host", file, "A VM depends on its host",
     "A local file, device or CPU model can prevent migration and failover.",
     "Remove the dependency, or provide it on every host."},
    {"migration-timeout-too-short", file, "A migration timeout is too short for a VM's memory",
     "The migration is canceled before the memory is copied, and the guest stays on its host.",
     "Raise or remove \"migration_timeout\" or \"migration.timeout\", or correct \"link_mbit\"."},
    {"lun-many-volumes", file, "A LUN has more volumes than were tested",
     "Its failover and its start take longer with each volume.",
     "Create further volumes on another LUN."},
    {"vm-console-open", file, "A console is open to the network",
     "VNC, SPICE or a TCP serial port listens without a password.",
     "Listen on a UNIX socket instead."},
    {"sites-routed", file, "A LUN's address cannot fail over",
     "A storage node has no address in its subnet.",
     "Stretch the storage network (layer 2) across both sites, or use fixed \"portals\"."},
    {"datastore-unreachable", file, "A node is outside a datastore's subnet",
     "A datastore serves only the addresses that the topology lists in its own subnet.",
     "Give it an address in the storage network of all nodes."},
    {"vm-config-missing", file, "A domain XML is unusable",
     "The \"config\" file is missing, unreadable or rejected by libvirt.",
     "Correct it, or copy it to every host (virsh dumpxml --inactive --security-info NAME)."},
    {"balloon-enabled", file, "A VM can exceed its planned memory",
     "Spare capacity may be missing during a failover.",
     "Make currentMemory, memory and \"memory_mib\" equal."},
    {"home-does-not-fit", file, "A site cannot hold its own VMs",
     "Memory is insufficient even without a failure.", "Add memory or hosts, or move VMs."},
    {"host-reserve-small", file, "A storage node has little memory for its LUNs",
     "They can take over half of its reserve. If memory runs out, the node is fenced.",
     "Raise \"reserve_mib\"."},
    {"cpu-overcommitted", file, "CPUs are overcommitted",
     "VMs exceed cpu_overcommit, now or after a host or site failure, and would run slowly.",
     "Add hosts, reduce vCPUs or raise cpu_overcommit."},
    {"host-loss-does-not-fit", file, "A host failure leaves VMs stopped",
     "The surviving hosts lack memory.", "Add memory or hosts, or run fewer VMs."},
    {"host-loss-leaves-site", file, "A host failure moves VMs away from their LUNs",
     "The site's surviving hosts lack memory.", "Add memory or hosts there."},
    {"site-loss-does-not-fit", file, "A site failure leaves VMs stopped",
     "The surviving site lacks memory.",
     "Add memory, or give expendable VMs the lowest \"priority\"."},
    {"largest-vm-exceeds-reserve", file, "The largest VM cannot restart in its site",
     "Free memory is fragmented across hosts.", "Reserve enough on one other host."},
    {"placement-rules-conflict", file, "Placement rules contradict each other",
     "No placement satisfies \"anti_affinity\", \"allowed_hosts\", \"host\", \"group\" and the "
     "home sites, even without a failure.",
     "Relax one of the reported settings, or add a host."},
    {"rule-prevents-failover", file, "A placement rule leaves a VM stopped after a failure",
     "\"allowed_hosts\" or a strict anti-affinity rule excludes every surviving host.",
     "If that is not intended, allow more hosts or remove \"strict\"."},
    {"no-third-vote", file, "Site failover needs an operator",
     "Without a witness, a site failure is indistinguishable from a network partition.",
     "For automatic failover, use \"majority\" or \"arbitrated\", with watchdogs and a witness at "
     "a third site."},
    {"remote-node-needs-power", file, "Site failover excludes a remote node's VMs",
     "Remote nodes cannot self-fence, and their PDUs and BMCs usually fail with the site.",
     "Set \"host\" to a cluster member for critical VMs."},
    {"isolation-policy-incomplete", file, "The isolation policy lacks a prerequisite",
     "\"keep-home\" needs equal sites and no witness. \"majority\" (corosync-qdevice) and "
     "\"arbitrated\" (etcd) need a witness, protocol C and watchdogs with the rendered sbd "
     "timeout. Otherwise a network partition can leave VMs stopped or running twice.",
     "Add what is missing, or choose another policy."},
    {"watchdog-unarmed", cluster, "A node has not reported an armed watchdog",
     "Under \"arbitrated\", only such a node is presumed dead after a time. Its device is failing "
     "or too slow, "
     "Pacemaker has left resources running, or its arbiter is of an earlier release.",
     "Repair the device, start Pacemaker, or restart twinsite-arbiter."},
    {"sites-apart", cluster, "Network partition between the sites",
     "Under \"arbitrated\", each site continues with its own LUNs and VMs.",
     "Repair the inter-site link; the sites rejoin automatically."},
    {"witness-not-authenticated", file, "The witness is accessed without TLS",
     "Anyone who can write to it controls self-fencing and LUN ownership.",
     "Configure server and client certificates for etcd."},
    {"token-too-short", file, "The Corosync token timeout is too short",
     "The surviving site would self-fence before the witness votes.",
     "Remove \"token_ms\", or raise it as reported."},
    {"corosync-not-encrypted", file, "Corosync traffic is neither signed nor encrypted",
     "Anyone who reaches its port can become root on every node.",
     "Run corosync-keygen, then install the key and the rendered corosync.conf everywhere."},
    {"corosync-key-missing", file, "The Corosync key is unusable",
     "It is missing or truncated, so Corosync cannot start, or other users can read it.",
     "Run corosync-keygen once and copy the key everywhere (mode 0400)."},
    {"pdu-not-authenticated", file, "An eavesdropper can switch the PDU",
     "SNMPv1 and v2c send passwords unencrypted; SNMPv3 without \"auth\" has none.",
     "Use SNMPv3 with \"auth\" and \"priv\", or an isolated network."},
    {"value-rejected", file, "A value cannot be used",
     "The topology is well-formed, but an agent, Corosync or DRBD would reject or misread this "
     "value.",
     "Correct the value as the finding describes."},
    {"secret-malformed", file, "Malformed secret",
     "The first line of a secret file has invisible characters, or a length or characters that its "
     "protocol does not allow. Authentication will probably fail.",
     "Save only the secret in the first line, as UTF-8 without a byte order mark, on every node."},
    {"grants-off", file, "A LUN admits every instance of a VM",
     "Without \"grant_volume\", only Pacemaker keeps two instances from writing to one disk.",
     "Enable grants as described in grants.md."},
    {"grants-not-enforced", file, "Grants are recorded, but not enforced",
     "\"grant_enforce\" is false, so an old instance can still write.",
     "Run \"twinsite grant recover --yes\", then remove \"grant_enforce\" and deploy."},
    {"grants-unavailable", file, "A LUN cannot enforce grants",
     "It uses tgt or local DRBD devices. The finding says what protects it instead.",
     "Set the meta attribute libvirt_hook=true on the VMs, or export the LUN with LIO."},
    {"chap-off", file, "A LUN requires no password",
     "An initiator name is enough to open its disks, and local users can read those names.",
     "Enable CHAP as described in grants.md."},
    {"fua-kept", file, "Targets advertise FUA",
     "With Linux 6.12 or later, a FUA write can be acknowledged while it is in a volatile cache.",
     "Turn off FUA as described in upgrade.md."},
    {"setting-recommended", file, "A recommended key is not set",
     "\"twinsite init\" writes it for new clusters, but an upgrade does not add it.",
     "Set the key to any value, and run \"twinsite sync\" and \"twinsite apply\"."},
    {"udev-scans-guest-disks", file, "The host's udev scans backing disks",
     "It can assemble a guest's RAID and keep DRBD from attaching. Logical volumes are always "
     "protected.",
     "Name the disks by /dev/disk/by-id in the topology, and run \"twinsite deploy\"."},
    {"lvm-scans-guest-disks", file, "The host's LVM scans mirrors or their backing disks",
     "It can activate a guest's volume group and keep DRBD from attaching.",
     "Run \"twinsite deploy\", or add the reported patterns to global_filter."},
    {"lun-unavailable", cluster, "Outage: a LUN is unavailable",
     "No copy is promoted, its target or address is not running, or DRBD has suspended I/O. Its "
     "VMs wait.",
     "Fix the reported cause. After a failed action, run \"crm_resource --cleanup\"."},
    {"vm-down", cluster, "Outage: a VM is down",
     "It has failed, cannot be placed or is restarting, and is not disabled.",
     "Fix the reported cause. After a failed action, run \"crm_resource --cleanup\"."},
    {"vm-io-blocked", cluster, "Outage: a VM cannot use its disks",
     "Its host cannot reach the target, an I/O error has paused it, or its LUN is disabled.",
     "Restore the storage network, free space or enable the LUN. The guest then continues."},
    {"resource-state-unknown", cluster, "Possible outage: a VM or LUN was on a lost node",
     "The node is not fenced. The resource is down, or runs in another partition.",
     "Follow the finding cluster-waits, and run \"twinsite status\" in the other site."},
    {"vm-stray-instance", cluster, "A VM runs where Pacemaker does not expect it",
     "It was started or migrated outside the cluster, or survived a false fencing confirmation. "
     "Two instances can corrupt a disk.",
     "Determine which instance is in use, and stop the other with \"virsh destroy\"."},
    {"vm-grant-lost", cluster, "An instance of a VM has lost its disks",
     "A newer instance holds the grant, or the grant record was lost.",
     "Stop an old instance with \"virsh destroy\". For a lost record, run \"twinsite grant recover "
     "LUN --yes\"."},
    {"vm-instance-ended", cluster, "twinsited killed an old instance of a VM",
     "It had lost its grant. The finding lasts two minutes.",
     "Find out from the node's system log why two instances ran."},
    {"libvirt-hook-overridden", cluster, "The libvirt hook is overridden",
     "Managed VMs can be started without the cluster.", "Remove /run/twinsite-override."},
    {"resource-degraded", cluster, "A resource is degraded",
     "It is active, but its agent reports a problem, or a LUN's second address is stopped.",
     "Fix the reported cause; the next monitor clears the finding."},
    {"failed-action", cluster, "Pacemaker has recorded a failed or degraded action",
     "Once the resource has recovered, this is a notice. Failures count towards "
     "migration-threshold, and the record of a monitor keeps \"crm_resource --wait\" from "
     "returning in maintenance mode.",
     "Run \"crm_resource --cleanup -r RESOURCE\"."},
    {"resource-not-configured", cluster, "A VM or LUN is missing from the cluster",
     "The topology was not applied, or the resource was deleted.", "Run \"twinsite apply\"."},
    {"resource-disabled", cluster, "A VM or LUN is disabled",
     "An administrator has set its target-role, or stop-all-resources.",
     "To start it, run \"twinsite vm start VM\" or \"pcs resource enable RESOURCE\"."},
    {"vm-paused", cluster, "A VM is paused on purpose",
     "An administrator has suspended it, or libvirt is saving it.",
     "To continue it, run \"virsh resume\"."},
    {"vm-migrating", cluster, "A VM is migrating",
     "The time left is that of the current pass over the guest's memory.", "None is needed."},
    {"vm-migration-waiting", cluster, "A migration is waiting to be retried",
     "A migration failed, was refused or yielded to recovery. The guest is running, and the "
     "migration is retried at the stated time.",
     "Fix the reported cause, if any."},
    {"maintenance-mode", cluster, "Recovery is switched off",
     "The cluster, a node or a resource is in maintenance mode or unmanaged.",
     "End the maintenance when the work is done."},
    {"node-standby", cluster, "A node is drained or in standby",
     "It runs no VMs. The effects on placement and replicas are notices.",
     "To use it again, run \"twinsite undrain\" or \"pcs node unstandby\"."},
    {"site-down", cluster, "A whole site is down or unreachable",
     "The findings that this explains are shown only in JSON, where they have \"caused_by\".",
     "Restore the site, or verify that its hosts are off and run \"twinsite go-live\"."},
    {"node-outdated", cluster, "A node has missed changes",
     "The VMs and mirrors that were changed while it was down are banned from it until it has "
     "caught up, which it does automatically.",
     "If it is online and this lasts, run \"twinsite sync --yes\" on a node that stayed online."},
    {"node-cannot-manage", cluster, "A node cannot log in to another node",
     "Most twinsite commands would fail there, also when it is the only node left.",
     "Set \"ssh_trust\" in the policy and run \"twinsite deploy --yes\"."},
    {"node-offline", cluster, "A node is offline",
     "It was not drained. Capacity or votes may be insufficient for another failure.",
     "Start the node and its cluster services."},
    {"fence-device-down", cluster, "A fence device has failed or is disabled",
     "If its node fails, recovery may wait for an operator.",
     "Check the device, its network and its password."},
    {"cluster-link-down", cluster, "A Corosync link is down",
     "Another link failure may partition the cluster.",
     "Repair the network; see \"corosync-cfgtool -s\"."},
    {"bond-degraded", cluster, "A port of a bond is down",
     "Another failure may disconnect the host from that network.",
     "Check the cable and the switch port; see /proc/net/bonding."},
    {"replication-single-port", cluster, "Replication uses a single port",
     "One cable failure ends the redundancy of that host's LUNs and moves them. Only \"check "
     "--live\" reports this.",
     "Use a bond with ports on two switches."},
    {"replica-cannot-serve", cluster, "A storage node cannot serve a LUN",
     "It has no carrier on the storage network, or its grant service does not work. The LUN runs "
     "there only if no other node can take it.",
     "Restore the link, or see the system log for the grant service's error."},
    {"fabric-lost", cluster, "A storage fabric is down",
     "No host reaches a LUN's fixed portals over that network. I/O depends on the other fabric, "
     "and waits if there is none.",
     "Repair the network. The paths return automatically."},
    {"storage-path-down", cluster, "A host cannot reach a fixed portal",
     "Its VMs have fewer paths to the LUN. This is an error if no active path is left.",
     "Check the interfaces and cables; see \"multipath -ll\" on the host."},
    {"multipathd-down", cluster, "multipathd is not running on a host",
     "Paths are not switched or restored, so I/O stalls when a LUN moves.",
     "Run \"systemctl start multipathd\" there."},
    {"witness-unreachable", cluster, "This node cannot reach the witness or its arbiter",
     "A network partition could stop its site.",
     "Check twinsite-arbiter on the node and etcd on the witness."},
    {"mirror-link-flapping", cluster, "A replication link is flapping",
     "It was lost repeatedly in the last ten minutes. Each loss pauses writes.",
     "Check the storage network."},
    {"mirror-not-verified", cluster, "The replicas have not been verified for 60 days",
     "Silent data corruption could go undetected.", "See \"verify_days\" in the topology."},
    {"thin-pool-full", cluster, "A thin pool is more than 90% full",
     "At 100%, writes fail on every replica in the pool, and this is an error.",
     "Extend it with lvextend, remove snapshots, or trim the guests' disks."},
    {"datastore-full", cluster, "A datastore is at least 85% full",
     "Guests are paused when they cannot get more space. From 99%, this is an error.",
     "Run \"twinsite lun grow\", or delete unused files. Paused guests resume automatically."},
    {"datastore-unavailable", cluster, "A host cannot use a datastore",
     "The datastore is running, but the host has not mounted it or gets no response.",
     "Check the host's storage network, and its log for messages of nfs-mount."},
    {"network-disconnected", cluster, "A guest network does not connect all hosts",
     "A probe frame did not pass. A VM that moves to such a host loses that network.",
     "Add the VLAN to the switch port of the named host, or run \"twinsite sync --yes\" if the "
     "host lacks the bridge."},
    {"vm-backup-overdue", cluster, "A scheduled backup is overdue",
     "The VM has no good backup from the last 1.5 intervals.",
     "See \"journalctl -u twinsite-backup.service\" on the first online backup node, or run "
     "\"twinsite backup --scheduled\"."},
    {"backup-failed", cluster, "A scheduled backup has failed",
     "For example, the destination is full, not mounted or another cluster's.",
     "Correct the reported cause, and run \"twinsite backup --scheduled\" on the first online "
     "backup node."},
    {"restore-test-failed", cluster, "A test restore has failed",
     "The backup is damaged, its guest did not boot, or the host could not run the test.",
     "Correct the reported cause, and run \"twinsite restore VM --from DIRECTORY --test\"."},
    {"restore-test-overdue", cluster, "A scheduled test restore is overdue",
     "The VM has passed no test in the last 1.5 intervals. Before its first, this is a notice.",
     "See \"journalctl -u twinsite-backup.service\" on the first online backup node."},
    {"offsite-copy-failed", cluster, "The off-site copy has failed",
     "restic cannot open or write to its repository, or did not finish before the next backup.",
     "Correct the reported cause, and run \"twinsite backup --scheduled\" on the first online "
     "backup node."},
    {"offsite-copy-overdue", cluster, "An off-site copy is overdue",
     "The VM has no off-site backup from the last 2.5 intervals. Before its first, this is a "
     "notice.",
     "See \"journalctl -u twinsite-backup.service\" on the first online backup node."},
    {"volume-not-backed-up", cluster, "A volume is in no scheduled backup",
     "The schedule covers only the disks of VMs. This volume is unused, is exported to other "
     "initiators, or belongs to a VM that is excluded.",
     "If it holds data, run \"twinsite backup LUN/VOLUME --to DIRECTORY\" regularly."},
    {"operation-unfinished", cluster, "An operation is unfinished",
     "A twinsite command failed or was interrupted. While it is running, this is a notice.",
     "Repeat the reported command on its node, or abandon it with \"twinsite history --dismiss "
     "--yes\"."},
    {"cluster-waits", cluster, "Recovery is blocked",
     "Votes are missing, a node is not fenced, or the available replica may be stale.",
     "Restore what is missing, or verify that it is powered off and run the suggested \"twinsite "
     "go-live\"."},
    {"node-without-site-attribute", cluster, "A node has no \"site\" attribute",
     "Rules treat all such nodes as one site.",
     "Add it to the topology if necessary, and run \"twinsite apply\"."},
    {"node-unready", cluster, "A host cannot take VMs",
     "libvirt, its migration port, a certificate, a bridge, its uplink or access to storage does "
     "not work "
     "there. No VM migrates to it, and restarts prefer the other hosts of its site.",
     "Fix the reported cause. The host is checked again automatically."},
    {"node-settling", cluster, "A failback is waiting for a host",
     "The host has been ready for less than the policy's \"failback_delay\".",
     "Wait, or move a VM now with \"twinsite vm migrate\"."},
    {"node-unhealthy", cluster, "Sensors predict a hardware failure",
     "While the host is red, it is evacuated as capacity allows.",
     "Identify the part with \"twinsited status\". After the repair, \"systemctl reload "
     "twinsited\" clears the state immediately."},
    {"vm-cpu-unavailable", cluster, "A host cannot provide a VM's CPU", "The VM cannot run there.",
     "Use a model that all hosts support (virsh hypervisor-cpu-baseline)."},
    {"mixed-versions", cluster, "Pacemaker versions differ",
     "The oldest node may be unable to rejoin after a restart.", "Finish the rolling upgrade."},
    {"constraint-infinity-on-clone", cluster, "A VM has a mandatory colocation with a LUN's clone",
     "It cannot use the site's other hosts.",
     "Remove the constraint; \"twinsite apply\" colocates by site."},
    {"constraint-not-soft", cluster, "A mandatory constraint prevents failover",
     "The resource stays down whenever the constraint cannot be met.",
     "Run \"pcs constraint delete ID\"."},
    {"monitor-missing", cluster, "A manually configured resource has no monitor",
     "Pacemaker shows it as started after it has failed, and does not recover it.",
     "Run \"pcs resource op add ID monitor interval=10s timeout=30s\"."},
    {"timeout-too-short", cluster, "A timeout of a manually configured resource is too short",
     "Pacemaker's default is 20 s, whatever the agent needs. A stop that times out gets the node "
     "fenced.",
     "Run the reported command."},
    {"colocation-missing", cluster, "A resource is not colocated with its promoted mirror",
     "It can start on a node that does not have the data.", "Run the reported command."},
    {"order-missing", cluster, "A resource is not ordered with its storage",
     "It can start before its storage, or stop after it.", "Run the reported command."},
    {"vm-not-tied-to-lun", cluster, "A VM is not tied to the site of its LUN",
     "If they are in different sites, a network partition suspends its I/O.",
     "Colocate them with node-attribute=site and a finite score."},
    {"fence-handler-missing", cluster, "A manually configured mirror has no fence handler",
     "After the replicas lose their connection, the stale one can be promoted.",
     "Configure DRBD as in by-hand.md, and run \"drbdadm adjust LUN\" on both nodes."},
    {"resource-not-running", cluster, "A manually configured resource is not running",
     "It is enabled, but has failed or has no node to run on.",
     "See \"crm_resource --why -r ID\"."},
    {"cib-not-understood", cluster, "Part of the configuration was not checked",
     "twinsite cannot interpret a resource or constraint, so its report may be incomplete.",
     "Check it manually, or use the forms of by-hand.md."},
    {"order-restarts-vm", cluster, "A VM restarts whenever its LUN moves",
     "A mandatory ordering stops a guest that could wait for its disk.",
     "Run \"pcs constraint delete ID\"."},
    {"stickiness-defeats-failback", cluster, "Stickiness prevents failback",
     "resource-stickiness is at least the home site's score.",
     "Run \"twinsite apply\", or set \"failback\": \"manual\"."},
    {"home-beats-replica-quality", cluster, "Stale data may be promoted",
     "A location score outweighs the difference between a current and a stale replica.",
     "Use a much lower score, as \"twinsite apply\" does."},
    {"utilization-ignored", cluster, "Pacemaker ignores VM memory",
     "Without placement-strategy, hosts can be overcommitted.", "Run \"twinsite apply\"."},
    {"utilization-not-offered", cluster, "No node satisfies a resource's utilization",
     "Pacemaker keeps it stopped. VirtualDomain sets \"cpu\" and \"host_memory\" automatically.",
     "Remove the reported attributes."},
    {"leftover-move-constraint", cluster, "An earlier move or ban still applies",
     "Its constraint overrides the home site and failover.",
     "Run \"crm_resource --clear -r RESOURCE\"."},
    {"leftover-fence-constraint", cluster, "A DRBD fencing constraint is obsolete",
     "It blocks the promotion of an up-to-date replica.", "Run \"pcs constraint delete ID\"."},
    {"placement-rule-violated", cluster, "A VM runs where a placement rule excludes it",
     "A failure or a drain left no alternative, failback is not automatic, or the rule has not "
     "been applied.",
     "Bring the missing host back, or run \"twinsite apply\" or \"twinsite vm migrate\"."},
    {"node-shut-down", cluster, "A node was shut down",
     "After \"twinsite shutdown\", a node does not start the cluster services at boot.",
     "Power it on and run \"twinsite startup\"."},
    {"vm-away-from-home", cluster, "A VM runs outside its home site",
     "A failure, a standby or the failback policy prevents its return.",
     "See \"twinsite status\"."},
    {"lun-away-from-home", cluster, "A LUN is promoted outside its home site",
     "A failure, a resynchronization or the failback policy prevents its return.",
     "See \"twinsite status\"."},
    {"vm-and-lun-apart", cluster, "A VM and its LUN run in different sites",
     "A network partition would suspend its I/O.",
     "Check capacity, failures and standby in the LUN's site."},
    {"mirror-degraded", cluster, "A LUN has only one good replica",
     "The other is missing, stale or resynchronizing.",
     "Keep the good replica online, and check \"drbdadm status LUN\"."},
    {"tiebreaker-missing", cluster, "A tiebreaker is not running",
     "If the promoted replica fails, the other lacks DRBD quorum and needs an operator.",
     "Restore the node, with DRBD 9 and the resource file."},
    {"mirror-split-brain", cluster, "Split brain",
     "The replicas have diverged, and DRBD no longer connects them.",
     "Run \"twinsite resolve LUN\" to see which survives and what would be lost."},
    {"fencing-disabled", cluster, "Fencing is disabled",
     "A failed node's resources may run twice or stay down.",
     "Set the reported property (stonith-enabled or startup-fencing) to true."},
    {"fencing-untested", cluster, "A fence device is untested",
     "It has not responded since the cluster started, or no test has reset the node with the "
     "present wiring or driver.",
     "On another node, run \"twinsite deploy --yes --test-only NODE\"."},
    {"watchdog-software", cluster, "A node has a software watchdog",
     "It is softdog, or sysfs does not identify it. A node whose kernel hangs may not be reset, "
     "and may continue after its VMs have restarted elsewhere.",
     "Load the driver of a hardware watchdog, set the node's \"watchdog\" to it, and reboot the "
     "node."},
    {"watchdog-too-slow", cluster, "A watchdog resets its node too late",
     "In a test, it took longer than the timeouts assume. Under \"arbitrated\", the node is "
     "therefore never presumed dead. Under \"majority\", its VMs could run twice.",
     "Set the node's \"watchdog\" to another device, reboot the node, and test it again."},
    {"vm-disk-busy", cluster, "A disk move or restore is unfinished",
     "The VM cannot start until the valid data is determined.",
     "If the reported command was interrupted, run it again."},
    {"drbd-policy-mismatch", cluster, "DRBD does not wait for fencing",
     "Without resource-and-stonith, a network partition can lose acknowledged writes.",
     "Install the rendered DRBD files and run \"drbdadm adjust LUN\" on both nodes."},
    {"drbd-version-mismatch", cluster, "A node's DRBD version differs from the topology's",
     "Versions 8.4 and 9 need different resource files.",
     "Correct \"drbd\" under \"mirror\" and render again, or upgrade the node."},
    {"drbd-versions-mixed", cluster, "Only one replica runs DRBD 9",
     "An upgrade is unfinished, or the first monitor is pending.",
     "Upgrade the other node once all replicas are synchronized."},
    {"drbd-file-unusable", cluster, "DRBD 9 cannot use a resource file",
     "It is missing or written for 8.4, or the tools are outdated.",
     "Install drbd-utils 9 and the files rendered for version 9."},
    {"drbd-metadata-not-converted", cluster, "A disk has DRBD 8.4 metadata",
     "DRBD 9 cannot attach it.",
     "Run \"drbdadm create-md LUN\" interactively, and continue only if it offers a conversion. "
     "Never use --force."},
    {"drbd-members-differ", cluster, "A mirror's nodes or node IDs differ from the topology's",
     "IDs follow the order of sites and replicas, and must match DRBD's metadata.",
     "Restore the original nodes and their order."},
    {"cluster-policy-mismatch", cluster, "The cluster contradicts the isolation policy",
     "A Pacemaker or Corosync option differs from the topology, and may give both partitions "
     "quorum.",
     "Run \"twinsite apply\", or install the rendered corosync.conf."},
    {"configuration-differs", cluster, "Nodes have different configuration files or secrets",
     "Recovery then depends on which node performs it.",
     "Run \"twinsite sync\" on the host with the correct files."},
    {"clock-differs", cluster, "A node's clock differs",
     "If it lags by more than failure-timeout, failures there expire without recovery. Logs are "
     "also hard to correlate.",
     "Synchronize all nodes with chrony or systemd-timesyncd."},
    {"certificate-expiring", cluster,
     "A migration certificate has expired or expires within 90 days",
     "Without it, Pacemaker restarts VMs instead of migrating them.",
     "Run \"twinsite certificate renew --yes\", or replace your own certificate."},
    {"certificate-missing", cluster, "A migration certificate or key is missing",
     "Live migration fails on this node.", "Run \"twinsite deploy --yes\", or install your own."},
    {"import-not-placed", imported, "An item was not imported",
     "A topology cannot express it; \"apply\" leaves it unchanged.",
     "Check that it is still appropriate."},
    {"import-not-known", imported, "A required value was not found",
     "Neither the CIB nor the given files contain it.",
     "Pass --corosync or --drbd, or add the value manually."},
    {"import-means-less", imported, "A constraint was imported less strictly",
     "A topology cannot express it fully.", "Review the reported difference."},
});

} // namespace

std::string_view to_string(FindingSource source) {
    switch (source) {
    case file:
        return "file";
    case cluster:
        return "cluster";
    case imported:
        return "import";
    }
    return "file";
}

std::span<const FindingKind> finding_kinds() {
    return kinds;
}

const FindingKind* finding_kind(std::string_view code) {
    const auto* found = std::find_if(kinds.begin(), kinds.end(),
                                     [&](const FindingKind& kind) { return kind.code == code; });
    return found == kinds.end() ? nullptr : &*found;
}

std::string_view to_string(Severity severity) {
    switch (severity) {
    case Severity::error:
        return "error";
    case Severity::warning:
        return "warning";
    case Severity::notice:
        return "notice";
    }
    return "error";
}

std::string_view to_string(ClusterVerdict verdict) {
    constexpr auto names = std::to_array<std::string_view>({"ok", "warning", "error", "outage"});
    return names.at(static_cast<std::size_t>(verdict));
}

bool is_outage(const Finding& finding) {
    constexpr auto codes = std::to_array<std::string_view>(
        {"lun-unavailable", "vm-down", "vm-io-blocked", "resource-state-unknown"});
    return std::ranges::find(codes, finding.code) != codes.end();
}

ClusterVerdict verdict_of(std::span<const Finding> findings) {
    if (std::ranges::any_of(findings, is_outage)) {
        return ClusterVerdict::outage;
    }
    const auto has = [&](Severity severity) {
        return std::ranges::count(findings, severity, &Finding::severity) > 0;
    };
    if (has(Severity::error)) {
        return ClusterVerdict::error;
    }
    return has(Severity::warning) ? ClusterVerdict::warning : ClusterVerdict::ok;
}

void sort_findings(std::vector<Finding>& findings) {
    std::stable_sort(findings.begin(), findings.end(),
                     [](const Finding& a, const Finding& b) { return a.severity > b.severity; });
    std::stable_partition(findings.begin(), findings.end(), is_outage);
}

} // namespace twinsite::site
