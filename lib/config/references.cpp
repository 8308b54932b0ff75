#include "lib/config/rules.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/domain.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>
#include <unordered_set>

namespace twinsite::config {

namespace {

/// One kind of named thing, and the question whether a name is one of them.
class Names {
public:
    Names(std::string what, Findings& findings)
        : what_(std::move(what))
        , findings_(findings) {}

    void add(const std::string& name) {
        if (set_.insert(name).second) {
            list_.push_back(name);
        }
    }
    void need(const std::string& name, const std::string& where) const {
        if (name.empty() || set_.contains(name)) {
            return;
        }
        constexpr std::size_t most_suggestions = 20; // each one compares all names
        const std::span known(list_.data(),
                              findings_.all.size() < most_suggestions ? list_.size() : 0);
        findings_.add("unknown-reference", where, no_such(what_, name, known),
                      fmt::format("Specify an existing {}, or add this one.", what_));
    }

private:
    std::string what_;
    Findings& findings_;
    std::vector<std::string> list_;
    std::unordered_set<std::string> set_;
};

template <typename Items>
void collect(Names& names, const Items& items) {
    for (const auto& item : items) {
        names.add(item.name);
    }
}

using Index = std::unordered_map<std::string_view, std::size_t>;

/// Each VM that still WAITS has one in its "after" that waits too: going from one to the next leads
/// into a circle. Returned from its first member in the file on.
std::vector<std::size_t> find_circle(const site::Topology& topology, const Index& index,
                                     const std::vector<std::size_t>& waiting) {
    std::vector<std::size_t> path;
    std::vector<bool> seen(waiting.size(), false);
    auto at = static_cast<std::size_t>(
        std::find_if(waiting.begin(), waiting.end(), [](std::size_t n) { return n > 0; }) -
        waiting.begin());
    while (!seen[at]) {
        seen[at] = true;
        path.push_back(at);
        for (const std::string& first : topology.vms[at].after) {
            if (const auto found = index.find(first);
                found != index.end() && waiting[found->second] > 0) {
                at = found->second;
                break;
            }
        }
    }
    path.erase(path.begin(), std::find(path.begin(), path.end(), at));
    std::rotate(path.begin(), std::min_element(path.begin(), path.end()), path.end());
    return path;
}

/// A circle in "after" would keep every VM in it from ever starting.
void find_cycle(const site::Topology& topology, Findings& findings) {
    Index index;
    for (std::size_t i = 0; i < topology.vms.size(); ++i) {
        index.emplace(topology.vms[i].name, i);
    }
    // Kahn: take away what waits for nobody; what is left is in a circle or behind one.
    std::vector<std::size_t> waiting(topology.vms.size(), 0);
    std::vector<std::vector<std::size_t>> waited_for(topology.vms.size());
    for (std::size_t i = 0; i < topology.vms.size(); ++i) {
        for (const std::string& first : topology.vms[i].after) {
            if (const auto found = index.find(first); found != index.end()) {
                ++waiting[i];
                waited_for[found->second].push_back(i);
            }
        }
    }
    std::vector<std::size_t> free;
    for (std::size_t i = 0; i < waiting.size(); ++i) {
        if (waiting[i] == 0) {
            free.push_back(i);
        }
    }
    std::size_t taken = 0;
    while (!free.empty()) {
        const std::size_t vm = free.back();
        free.pop_back();
        ++taken;
        for (const std::size_t next : waited_for[vm]) {
            if (--waiting[next] == 0) {
                free.push_back(next);
            }
        }
    }
    if (taken == topology.vms.size()) {
        return;
    }
    const auto circle = find_circle(topology, index, waiting);
    std::vector<std::string> names;
    names.reserve(circle.size() + 1);
    for (const std::size_t vm : circle) {
        names.push_back(topology.vms[vm].name);
    }
    names.push_back(names.front());
    findings.add("schema-invalid", below(below("/vms", names.front()), "after"),
                 fmt::format("these VMs have a circular start order: {}", join(names, " after ")),
                 "Remove one \"after\" entry to break the cycle.");
}

void check_grant_references(const site::Topology& topology, const Names& volumes,
                            Findings& findings) {
    std::unordered_set<std::string> grant_volumes;
    for (const site::Lun& lun : topology.luns) {
        const std::string path = below(below("/luns", lun.name), "target");
        if (lun.has_grants()) {
            const std::string name = lun.name + "/" + lun.target.grant_volume;
            volumes.need(name, below(path, "grant_volume"));
            grant_volumes.insert(name);
        }
        for (std::size_t i = 0; i < lun.target.external_volumes.size(); ++i) {
            volumes.need(lun.name + "/" + lun.target.external_volumes[i],
                         below(below(path, "external_volumes"), i));
        }
    }
    for (const site::Vm& vm : topology.vms) {
        for (const std::string& volume : vm.volumes) {
            if (grant_volumes.contains(volume)) {
                findings.add("schema-invalid", below(below("/vms", vm.name), "luns"),
                             fmt::format("{} stores the grant record, so no VM can use it", volume),
                             "Give the VM another volume, or change \"grant_volume\".");
            }
        }
    }
}

/// NAMES is a list at PATH in which each of the KNOWN may appear once.
void check_name_list(const std::vector<std::string>& names, const Names& known,
                     const std::string& path, Findings& findings) {
    std::unordered_set<std::string_view> seen;
    for (std::size_t i = 0; i < names.size(); ++i) {
        known.need(names[i], below(path, i));
        if (names[i].empty() || !seen.insert(names[i]).second) {
            findings.add("schema-invalid", below(path, i),
                         names[i].empty() ? "the name is empty"
                                          : fmt::format("{} is listed twice", printable(names[i])),
                         "Remove this entry.");
        }
    }
}

void check_rule_references(const site::Topology& topology, const Names& nodes, const Names& vms,
                           Findings& findings) {
    for (const site::AntiAffinity& rule : topology.anti_affinity) {
        check_name_list(rule.vms, vms, below(below("/anti_affinity", rule.name), "vms"), findings);
    }
    for (const site::Vm& vm : topology.vms) {
        if (vm.allowed_hosts.empty()) {
            continue;
        }
        const std::string path = below(below("/vms", vm.name), "allowed_hosts");
        check_name_list(vm.allowed_hosts, nodes, path, findings);
        for (const std::string& host : vm.allowed_hosts) {
            if (const site::Node* node = topology.node(host); node != nullptr && !node->compute) {
                findings.add("schema-invalid", path,
                             fmt::format("{} does not have the compute role", host),
                             "List only compute nodes.");
            }
        }
    }
}

} // namespace

void check_references(const site::Topology& topology, Findings& findings) {
    Names sites("site", findings);
    Names nodes("node", findings);
    Names pdus("PDU", findings);
    Names luns("LUN", findings);
    Names volumes("volume", findings);
    Names vms("VM", findings);
    for (const std::string& site : topology.sites) {
        sites.add(site);
    }
    collect(nodes, topology.nodes);
    collect(pdus, topology.pdus);
    collect(luns, topology.luns);
    for (const site::Lun& lun : topology.luns) {
        for (const site::Volume& volume : lun.volumes) {
            if (lun.has_named_volumes()) {
                volumes.add(site::volume_name(lun, volume));
            }
        }
    }
    collect(vms, topology.vms);

    for (const site::Node& node : topology.nodes) {
        const std::string path = below("/nodes", node.name);
        sites.need(node.site, below(path, "site"));
        for (const site::Outlet& outlet : node.power) {
            pdus.need(outlet.pdu, below(node.place_of(outlet), "pdu"));
        }
    }
    for (const site::Pdu& pdu : topology.pdus) {
        sites.need(pdu.site, below(below("/pdus", pdu.name), "site"));
    }
    for (const site::Lun& lun : topology.luns) {
        const std::string path = below("/luns", lun.name);
        sites.need(lun.home, below(path, "home"));
        nodes.need(lun.mirror.tiebreaker, below(below(path, "mirror"), "tiebreaker"));
        const std::string disks = lun.place_of(lun.volumes.front());
        for (const site::Replica& replica : lun.replicas()) {
            const std::string where = below(below(disks, "nodes"), replica.node);
            nodes.need(replica.node, where);
            const site::Node* node = topology.node(replica.node);
            if (node != nullptr && !node->storage) {
                findings.add("schema-invalid", where,
                             fmt::format("{} does not have the storage role", replica.node),
                             "Give the node the role \"storage\", or name another node.");
            }
            if (node != nullptr && lun.converged() && !node->compute) {
                findings.add(
                    "schema-invalid", where,
                    fmt::format("{} has no iSCSI target, and {} does not have the compute role",
                                lun.name, replica.node),
                    "Give the node the role \"compute\", or the LUN a target.");
            }
        }
    }
    for (const site::Vm& vm : topology.vms) {
        const std::string path = below("/vms", vm.name);
        sites.need(vm.home, below(path, "home"));
        const auto disks = vm.disks();
        for (std::size_t i = 0; i < disks.size(); ++i) {
            (disks[i].find('/') == std::string::npos ? luns : volumes)
                .need(disks[i], below(below(path, "luns"), i));
        }
        for (std::size_t i = 0; i < vm.after.size(); ++i) {
            vms.need(vm.after[i], below(below(path, "after"), i));
        }
        nodes.need(vm.host, below(path, "host"));
        const site::Node* host = topology.node(vm.host);
        if (host != nullptr && (!host->compute || host->site != vm.home)) {
            findings.add("schema-invalid", below(path, "host"),
                         fmt::format("{} is not a compute node of {}", vm.host, vm.home),
                         "Specify a compute node in the VM's home site, or omit \"host\".");
        }
    }
    for (std::size_t i = 0; i < topology.backup.nodes.size(); ++i) {
        nodes.need(topology.backup.nodes[i], below("/backup/nodes", i));
    }
    check_grant_references(topology, volumes, findings);
    check_rule_references(topology, nodes, vms, findings);
    find_cycle(topology, findings);
}

} // namespace twinsite::config
