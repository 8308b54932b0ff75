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
     "A key is unknown, missing or of the wrong type, a value is out of its bounds, or two values "
     "contradict each other.",
     "Correct what stands at the path; twinsite-topology(5) has every key."},
    {"unknown-reference", file, "A name that is defined nowhere",
     "A VM, LUN, node or PDU refers to another by a name that the topology does not have.",
     "Correct the name, or add what it names."},
    {"duplicate-identity", file, "Two things claim one identity",
     "An address, an outlet, a DRBD device, port or disk, a domain XML or an iqn is used twice, or "
     "two names make one resource id (LUNs \"red\" and \"red-clone\"). A node may use an address "
     "of its own for several things. An iqn is used twice even with two LUN numbers: each LUN is a "
     "target of its own, because it moves by itself.",
     "Give each its own."},
    {"node-without-power", file, "A node that nobody can switch off",
     "The node has no outlet. When it does not answer, nothing proves that it is off, and what ran "
     "on it stays down.",
     "Add every outlet that feeds it under \"power\"."},
    {"bmc-without-pdu", file, "A node that cannot be proven to be off when it has lost its power",
     "Only its BMC can switch it off, and that is fed by the same supply. When the node crashes "
     "the "
     "BMC switches it off, and its VMs start elsewhere. When the node loses its power the BMC is "
     "silent: nothing proves that the node is off, its VMs stay down, and a LUN that was written "
     "there is not taken over.",
     "Add every outlet that feeds it under \"power\", or use a policy with watchdogs. When it has "
     "happened and you saw that the node has no power: \"twinsite go-live --without NODE\"."},
    {"bmc-on-cluster-network", file, "A node's BMC is reached only through the cluster's network",
     "Corosync has one network, and the BMC is on it. When it fails the node is silent, and nobody "
     "can switch it off: what ran on it stays down.",
     "Give BMCs a network of their own, or Corosync a second one."},
    {"fencing-secret-missing", file, "A password that fencing needs cannot be read",
     "The \"secret_file\" of a PDU or BMC is missing on this node, is empty, or can be read by "
     "others "
     "than root. This node cannot switch off the hosts behind it.",
     "Write the password into the first line of the file, with mode 0600, on every node; "
     "\"twinsite "
     "sync\" brings it to the others."},
    {"node-power-shared-only-with-other-site", file, "A node is fed only by PDUs of the other site",
     "When the sites lose each other, nothing in its own site can switch it off, and what ran on "
     "it "
     "is not taken over.",
     "Correct the outlets, or the \"site\" of the node or PDU."},
    {"lun-not-site-pure", file, "A LUN carries VMs of both sites",
     "When the sites lose each other, one copy of the LUN goes on. The VMs of the other site stand "
     "still, or lose what they wrote.",
     "Move the VMs of one site to a LUN of their own: \"twinsite move disk VM --to LUN\"."},
    {"vm-lun-site-mismatch", file, "A VM and its LUN are at home in different sites",
     "Each of its writes crosses the link between the sites, and the VM stands still when that "
     "link is cut.",
     "Give both the same home: \"twinsite move vm NAME --to SITE --with-lun\", or \"twinsite move "
     "disk NAME --to LUN\"."},
    {"vm-luns-of-several-sites", file, "A VM has LUNs of both sites",
     "Wherever it runs, one of its LUNs is written from the wrong side.",
     "Give the VM LUNs of one site only."},
    {"mirror-not-across-sites", file, "Both copies of a LUN stand in one site",
     "The loss of that site takes both copies with it.",
     "Name one node of each site under \"mirror\"."},
    {"mirror-home-has-no-replica", file, "A LUN has no copy in its home site",
     "Its mirror can only be promoted away from home.",
     "Name a node of the home site under \"mirror\", or change \"home\"."},
    {"tiebreaker-at-home", file, "A LUN's tiebreaker is in its home site",
     "The loss of that site leaves the other copy without DRBD's quorum, so it is not promoted "
     "without an operator.",
     "Name a node of the other site as \"tiebreaker\"."},
    {"vm-disk-not-on-lun", file, "A disk of a VM is on none of its LUNs",
     "The disk is in its host's file system, on a LUN that the topology does not give the VM, or "
     "on a LUN's device beside its target. Other hosts do not find it, or find old data.",
     "Move the disk to the VM's LUN, or name the LUN under \"luns\"."},
    {"vm-disk-unsafe", file, "A disk of a VM may lose writes",
     "Its cache mode acknowledges what is not on disk, its error policy hides failed writes, or "
     "the initiator gives up sooner than a LUN may need to move.",
     "Use cache='none' and error_policy='stop' in the domain XML, and the replacement_timeout that "
     "the finding names."},
    {"vm-config-missing", file, "The domain XML of a VM cannot be used",
     "The file named by \"config\" does not exist on this node, cannot be read, or is refused by "
     "libvirt.",
     "Copy the file to every host (virsh dumpxml --inactive --security-info NAME), or correct it."},
    {"balloon-enabled", file, "A VM may use more memory than is counted",
     "It starts with less than it may grow to, or the topology counts less than its domain XML "
     "allows. A host that looks free is not when it is needed.",
     "Make <currentMemory> equal to <memory>, and write the same into \"memory_mib\"."},
    {"home-does-not-fit", file, "The VMs of a site do not fit into it",
     "The hosts of the site have less memory than its VMs need, with nothing lost.",
     "Add memory or a host, or give VMs another home."},
    {"cpu-overcommitted", file, "The VMs of a site have too many CPUs",
     "They have more than the policy's cpu_overcommit allows: now, or after the loss of a host or "
     "of the other site. They would run all the same, but slowly.",
     "Add a host, give VMs fewer CPUs, or raise cpu_overcommit."},
    {"host-loss-does-not-fit", file, "When a host is lost, some VMs fit nowhere",
     "The other hosts together, or each by itself, have too little memory left.",
     "Add memory or a host, or run fewer VMs there."},
    {"host-loss-leaves-site", file, "When a host is lost, some VMs leave their site",
     "The other hosts of the site have too little memory left, so VMs start away from their LUNs.",
     "Add memory or a host in that site."},
    {"site-loss-does-not-fit", file, "When a site is lost, the other cannot take all VMs",
     "The hosts of the other site have too little memory for the VMs of both.",
     "Add memory, or give the VMs that may stay down the lowest \"priority\"."},
    {"largest-vm-exceeds-reserve", file, "No other host of the site has room for the largest VM",
     "The free memory of the site is spread over its hosts, and no part of it is large enough.",
     "Keep that much free on one other host of the site."},
    {"no-third-vote", file, "The loss of a whole site needs an operator",
     "Without a witness at a third place a site cannot tell a dead site from a cut link, so "
     "nothing "
     "is taken over by itself.",
     "Accept that, or choose the isolation policy \"majority\" with a witness and watchdogs."},
    {"remote-node-needs-power", file, "VMs of a remote node are not taken over with its site",
     "Under \"majority\" members count as dead when their watchdogs have run down. A remote node "
     "is dead only when its outlets or its BMC say so, and these are mostly lost with its site.",
     "Accept that, and give VMs that cannot wait a member as their \"host\"."},
    {"isolation-policy-incomplete", file, "The isolation policy lacks something that it relies on",
     "\"majority\" needs a witness, a watchdog on each node with sbd's timeout as rendered, "
     "corosync-qdevice running, and protocol C. \"keep-home\" needs two equal sites and no "
     "witness. "
     "Some options of corosync.conf give both sides the quorum. What is missing would show when "
     "the sites lose each other: as VMs that run twice, or that nobody takes over.",
     "Add what the finding names, or choose the other policy."},
    {"sites-apart", cluster, "The sites do not see each other",
     "Under the isolation policy \"arbitrated\" both go on, each with its own LUNs and VMs.",
     "Repair the link between the sites; everything comes together again by itself."},
    {"witness-not-authenticated", file, "The witness is asked without TLS",
     "What stands there decides which hosts end themselves, and who may write a LUN. Without TLS "
     "and "
     "certificates whoever reaches the network can write it.",
     "Give the etcd a certificate, and the hosts one that it asks for."},
    {"token-too-short", file, "Corosync would decide before the witness can",
     "A side that is still alive would lose the quorum before it gets the witness's vote, and end "
     "itself too.",
     "Leave \"token_ms\" out, or write at least what the finding says."},
    {"corosync-not-encrypted", file, "Corosync's traffic is neither signed nor encrypted",
     "Whoever reaches its port can change the cluster, and so run programs as root on every node.",
     "Make a key with corosync-keygen, copy it to all nodes, and install the rendered "
     "corosync.conf."},
    {"corosync-key-missing", file, "Corosync's key is missing, too short, or readable by others",
     "The rendered corosync.conf names a key file. Without a whole key Corosync does not start, "
     "and "
     "a key that others can read protects nothing.",
     "Make it with corosync-keygen on one node, and copy it to all others, with mode 0400."},
    {"pdu-not-authenticated", file, "Whoever hears the network can switch the PDU",
     "SNMP below version 3 sends its password in the clear, and version 3 without \"auth\" has "
     "none.",
     "Use version 3 with \"auth\" and \"priv\", or a network that only the hosts reach."},

    {"cluster-waits", cluster, "The cluster waits for something, and does not start all it should",
     "Votes are missing, a node is not proven to be off, or the only copy at hand may be older "
     "than one that is away.",
     "The finding names what is missing. Bring it back, or, when you saw that it has no power, "
     "confirm it with the \"twinsite go-live\" that is given."},
    {"node-without-site-attribute", cluster, "A node does not say which site it belongs to",
     "Rules count all nodes without the attribute \"site\" as one site.",
     "Run \"twinsite apply\"; add a node that the topology does not have."},
    {"node-unhealthy", cluster, "A host's sensors announce trouble",
     "Its disks, memory, fans, power supplies or links are failing. While it is red, VMs and LUNs "
     "leave it where another host has room.",
     "\"twinsited status\" there names the part. After the repair \"systemctl reload twinsited\" "
     "takes the host back at once."},
    {"mixed-versions", cluster, "The nodes run different versions of Pacemaker",
     "That is meant for the hours of an upgrade. A node that is older than all others may be "
     "refused when it leaves and comes back.",
     "Finish the upgrade, node by node."},
    {"constraint-infinity-on-clone", cluster, "A VM is tied to a LUN's clone with INFINITY",
     "That means the same node, not the same site: the VM stays down though its site has a free "
     "host.",
     "Remove the constraint; \"twinsite apply\" writes one that means the site."},
    {"constraint-not-soft", cluster, "A constraint leaves Pacemaker no choice",
     "It ties a VM or LUN to a place or to another resource with INFINITY: where that cannot be, "
     "the resource stays down.",
     "Remove it: \"pcs constraint delete ID\"."},
    {"order-restarts-vm", cluster, "A constraint restarts a VM when its LUN moves",
     "A mandatory order stops what comes later whenever the earlier resource stops, although the "
     "guest would only have waited for its disk.",
     "Remove it: \"pcs constraint delete ID\". twinsite's own orders leave a running VM alone."},
    {"stickiness-defeats-failback", cluster, "A resource does not return home by itself",
     "Its resource-stickiness is as strong as its home's score, or stronger.",
     "Run \"twinsite apply\", or choose \"failback\": \"manual\"."},
    {"home-beats-replica-quality", cluster, "Stale data may be promoted",
     "A location constraint is stronger than the difference between a good copy and a stale one.",
     "Use a score well below the gap between a good and a doubtful copy, as \"twinsite apply\" "
     "does."},
    {"utilization-ignored", cluster, "Pacemaker ignores how much memory VMs need",
     "The property placement-strategy is not set, so hosts may be filled beyond their memory.",
     "Run \"twinsite apply\"."},
    {"utilization-not-offered", cluster, "A resource needs something that no node offers",
     "Its utilization attributes (VirtualDomain writes \"cpu\" and \"host_memory\") are more than "
     "any node has: Pacemaker stops it, and starts it nowhere.",
     "Remove them from the resource as the finding says."},
    {"leftover-move-constraint", cluster, "An earlier \"move\" or \"ban\" is still in force",
     "\"pcs resource move\" and \"crm resource ban\" leave constraints that defeat home and "
     "failover.",
     "Run \"crm_resource --clear -r RESOURCE\"."},
    {"leftover-fence-constraint", cluster, "DRBD's handler left a ban that is no longer needed",
     "All copies are up to date, but a constraint still keeps one from being promoted.",
     "Remove it: \"pcs constraint delete ID\"."},
    {"vm-away-from-home", cluster, "A VM does not run in its home site",
     "Something failed there, a node is in standby, or the policy waits with the way back.",
     "\"twinsite status\" says what it waits for."},
    {"lun-away-from-home", cluster, "A LUN is not promoted in its home site",
     "Something failed there, its copy is being brought up to date, or the policy waits with the "
     "way back.",
     "\"twinsite status\" says what it waits for."},
    {"vm-and-lun-apart", cluster, "A VM runs in one site, its LUN in the other",
     "If the sites lose each other now, the VM stands still.",
     "See why no host of the LUN's site takes it: room, failures, standby."},
    {"mirror-degraded", cluster, "A LUN has one good copy only",
     "The other copy is missing, stale, or being brought up to date.",
     "Do not switch off the site with the good copy. \"drbdadm status LUN\" shows what is wrong."},
    {"tiebreaker-missing", cluster, "A LUN's tiebreaker does not run",
     "If the promoted copy is lost now, the other one has no DRBD quorum and waits for an "
     "operator.",
     "Bring its node back. It needs DRBD 9 and the mirror's file."},
    {"mirror-split-brain", cluster, "Both copies of a LUN were written",
     "Each has writes that the other lacks, and DRBD no longer connects them.",
     "Run \"twinsite resolve LUN\": it shows which copy survives and what would be lost."},
    {"fencing-disabled", cluster, "Fencing is switched off",
     "What runs on a lost node may run twice, or not at all.",
     "Run \"pcs property set stonith-enabled=true\" (or startup-fencing=true, as the finding "
     "says)."},
    {"fencing-untested", cluster, "A fence device has never answered",
     "Nobody knows whether the nodes behind it can be switched off.",
     "Try \"stonith_admin --reboot NODE\" while nothing runs there."},
    {"vm-disk-busy", cluster, "A VM's disk is being moved or restored",
     "Or the command that did so was interrupted. While it is not settled which data count, the VM "
     "is not started.",
     "Unless the command that the finding names is still running, run it again."},
    {"drbd-policy-mismatch", cluster, "DRBD does not wait for fencing",
     "Its option \"fencing\" is not resource-and-stonith: acknowledged writes can be lost when the "
     "nodes lose each other.",
     "Install what \"twinsite render --format drbd\" writes, and run \"drbdadm adjust LUN\" on "
     "both "
     "nodes."},
    {"drbd-version-mismatch", cluster, "A node runs another DRBD than the topology says",
     "Versions 8.4 and 9 want different files: what twinsite renders for this mirror cannot be "
     "read "
     "there.",
     "Write the version into the LUN's \"mirror\" (\"drbd\": \"9\"), render the file anew, or "
     "finish the upgrade of the node."},
    {"drbd-versions-mixed", cluster, "One copy runs on DRBD 9, another does not",
     "An upgrade is half done. A mirror that has just started also looks like this until its first "
     "monitor.",
     "Upgrade the other node as soon as all copies are up to date."},
    {"drbd-file-unusable", cluster, "DRBD 9 cannot use a mirror's file",
     "The file is missing or written for 8.4, or the tools are too old for the module.",
     "Install drbd-utils 9, and what \"twinsite render --format drbd\" writes for version 9."},
    {"drbd-metadata-not-converted", cluster, "A disk still has the metadata of DRBD 8.4",
     "DRBD 9 does not attach it, so the mirror cannot start on this node.",
     "Run \"drbdadm create-md LUN\" in a terminal, and go on only if it offers to convert them. "
     "Never use --force."},
    {"drbd-members-differ", cluster,
     "A mirror runs with other nodes or node ids than the topology says",
     "Node ids follow from the order of sites and copies. They are stored in the metadata, and "
     "DRBD does not attach a disk under another one.",
     "Restore the mirror's nodes in the topology, and their order."},
    {"cluster-policy-mismatch", cluster,
     "The cluster does not run as the isolation policy needs it",
     "A property of Pacemaker or an option of Corosync differs from what the topology renders. The "
     "finding says what it would do when the sites lose each other.",
     "Run \"twinsite apply\", or install the rendered corosync.conf."},

    {"configuration-differs", cluster, "Nodes have different files",
     "A node has another topology, DRBD resource, corosync.conf, domain XML, key or password than "
     "the host that was asked. What happens in a failure then depends on where it happens.",
     "Run \"twinsite sync\" on the host that has the right files: it shows what differs, and with "
     "--yes it brings them to all."},
    {"clock-differs", cluster, "A node has another time than the others",
     "Pacemaker judges the age of a failure by the clock. What fails on a host whose clock is "
     "behind "
     "by more than the resource's failure-timeout counts as long forgotten: nothing is recovered "
     "there. And logs of several nodes cannot be read side by side.",
     "Let chrony or systemd-timesyncd set the clock of every node, from the same servers."},

    {"import-not-placed", imported, "Something has no place in a topology",
     "The cluster has a resource, constraint or option that a topology cannot express. \"apply\" "
     "leaves it as it is.",
     "Look whether it still makes sense beside what twinsite writes."},
    {"import-not-known", imported, "A value that a topology needs was not found",
     "It stands neither in the CIB nor in the files given with --corosync and --drbd.",
     "Name the missing file, or write the value into the topology."},
    {"import-means-less", imported, "A constraint was carried over less strictly",
     "The cluster's own one says more than a topology can.",
     "Read what is lost, and decide whether it matters."},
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

void sort_findings(std::vector<Finding>& findings) {
    std::stable_sort(findings.begin(), findings.end(),
                     [](const Finding& a, const Finding& b) { return a.severity > b.severity; });
}

} // namespace twinsite::site
