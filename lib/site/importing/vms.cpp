// VMs: their parameters, the LUNs they are bound to, what starts before them.
#include "lib/site/importing/lun_parts.hpp"
#include "lib/site/importing/working.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/topology_fields.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>

namespace twinsite::site::importing {

namespace {

/// The FILE of <twinsite/site/topology_fields.hpp> that reads parameters which all VMs share.
class SharedParameters {
public:
    explicit SharedParameters(Working& work)
        : work_(work) {}

    void value(std::string_view /*key*/, std::int64_t& shared, const Field& field) {
        shared = parse_integer(text_of(field), field.low, field.high).value_or(0);
    }
    void value(std::string_view /*key*/, bool& shared, const Field& field) {
        shared = parse_boolean(text_of(field)).value_or(false);
    }
    void value(std::string_view /*key*/, std::string& shared, const Field& field) {
        shared = text_of(field);
    }

private:
    Working& work_;

    std::string text_of(const Field& field) {
        std::string shared;
        bool first = true;
        for (Item& item : work_.inventory.items()) {
            if (!item.is_vm()) {
                continue;
            }
            const std::string mine = item.take(field.cib); // where it differs, that is said
            if (first) {
                shared = mine;
            } else if (mine != shared) {
                work_.not_placed(item.id,
                                 fmt::format("its {} differs from the first VM's", field.cib),
                                 "A topology has one \"migration\" for all VMs.");
            }
            first = false;
        }
        return shared;
    }
};

class VmImport {
public:
    explicit VmImport(Working& work)
        : work_(work) {}

    void run() {
        SharedParameters shared(work_); // first, because the VMs' timeouts depend on them
        describe(shared, work_.topology.migration);
        for (Item& item : work_.inventory.items()) {
            if (item.is_vm() && !item.clone.empty()) {
                refuse_clone(item);
            } else if (item.is_vm()) {
                add(item);
            }
        }
        std::set<std::string> groups;
        for (const Item& item : work_.inventory.items()) {
            if (item.is_vm() && !item.group.empty() && groups.insert(item.group).second) {
                in_group(item);
            }
        }
        bind();
        name_groups();
        report_without_lun();
    }

private:
    Working& work_;
    std::set<std::string> names_;
    std::vector<std::size_t> friends_; ///< a union of sets: VMs that stay in one site
    std::set<std::pair<std::size_t, std::size_t>> uses_;  ///< VM and LUN
    std::set<std::pair<std::size_t, std::size_t>> waits_; ///< VM and the one that starts first

    std::string name_for(const Item& item) {
        constexpr std::string_view prefix = "vm_";
        std::string name = item.id;
        if (name.starts_with(prefix) && name.size() > prefix.size()) {
            const std::string rest = name.substr(prefix.size());
            const bool ours = item.kind.starts_with("ocf:twinsite:");
            name = ours || !work_.inventory.knows(rest) ? rest : name;
        }
        while (!names_.insert(name).second) {
            name += "-2";
        }
        return name;
    }

    /// The number NAME in VALUES when it is one; nothing otherwise.
    static std::optional<std::int64_t> number(const Values& values, std::string_view name,
                                              std::int64_t low) {
        const auto found = values.find(name);
        const auto value = found == values.end()
                               ? Result<std::int64_t>(fail(ErrorKind::not_found, ""))
                               : parse_integer(found->second, low, std::int64_t{1} << 40);
        return value ? std::optional(*value) : std::nullopt;
    }

    void refuse_clone(Item& item) {
        const std::string why = "it is a clone that runs on several nodes at once, but a VM in a "
                                "topology runs on only one";
        item.placed = true; // it has been spoken of
        work_.refused.emplace(item.id, why);
        work_.not_placed(item.id, why, "It remains in the cluster; apply does not change it.");
    }

    void add(Item& item) {
        Vm vm;
        vm.name = name_for(item);
        vm.config = item.take("config");
        for (const char* name : {"host_memory", "memory", "hv_memory"}) {
            vm.memory_mib = number(item.utilization, name, 0).value_or(vm.memory_mib);
        }
        vm.cpus = number(item.utilization, "cpu", 0).value_or(0);
        for (const char* name : {"hv_memory", "memory", "host_memory", "cpu"}) {
            if (item.utilization.contains(name) && !number(item.utilization, name, 0)) {
                work_.not_known(fmt::format("/vms/{}", vm.name),
                                fmt::format("its utilization {} is not an integer", name),
                                "Set memory_mib and cpus.");
            }
        }
        const auto said = item.meta.find("priority");
        const std::int64_t priority =
            said == item.meta.end() ? 0 : score_of(said->second).value_or(0);
        vm.priority = std::clamp<std::int64_t>(priority, -1000, 1000);
        if (vm.priority != priority) {
            work_.means_less(
                item.id, fmt::format("its priority {} becomes {}", priority, vm.priority),
                "Priorities range from -1000 to 1000; choose values that preserve the order.");
        }
        if (const auto seconds = number(item.parameters, "shutdown_timeout", 0)) {
            vm.shutdown_timeout = *seconds;
            static_cast<void>(item.take("shutdown_timeout"));
        }
        import_times(work_, item, vm);
        vm.monitor_scripts = split(item.take("monitor_scripts"));
        vm.guest_check = split(item.take("guest_check"));
        vm.restart_on_failure = parse_boolean(item.take("restart_on_failure")).value_or(true);
        vm.restart_on_shutdown = parse_boolean(item.take("restart_on_shutdown")).value_or(true);
        if (item.parameter("hypervisor") == work_.topology.libvirt_uri() || work_.topology.xen()) {
            static_cast<void>(item.take("hypervisor"));
        }
        static_cast<void>(item.take("grant_targets")); // follows from its LUNs
        if (item.parameter("storage_loss_timeout") == "0") {
            work_.topology.policy.leave_without_storage = false;
            static_cast<void>(item.take("storage_loss_timeout"));
        }
        item.placed = true;
        work_.vm_of.emplace(item.id, work_.topology.vms.size());
        friends_.push_back(friends_.size());
        work_.topology.vms.push_back(std::move(vm));
    }

    void report_without_lun() {
        const std::vector<std::string> storage = other_storage(work_);
        for (std::size_t i = 0; i < storage.size(); ++i) {
            const Vm& vm = work_.topology.vms[i];
            const std::string path = fmt::format("/vms/{}/luns", vm.name);
            if (!storage[i].empty()) {
                work_.not_known(
                    path,
                    fmt::format("it depends on {}, which was not imported as a LUN", storage[i]),
                    "Leave it out of the topology, or move its disks to a LUN first: twinsite "
                    "would start it even if that storage is unavailable.");
            } else if (vm.luns.empty()) {
                work_.not_known(path, "it is not associated with an imported LUN",
                                "List the LUNs that hold its disks.");
            }
        }
    }

    void use_lun(std::size_t vm, std::size_t lun) {
        if (uses_.emplace(vm, lun).second) {
            const Lun& used = work_.topology.luns[lun];
            work_.topology.vms[vm].luns.push_back(used.name);
            for (const Volume& volume : used.volumes) { // a VM cannot have a client's volume
                if (!used.target.clients.empty() && used.client_of(volume) == nullptr &&
                    !used.is_grant_volume(volume)) {
                    work_.topology.vms[vm].volumes.push_back(used.name + "/" + volume.name);
                }
            }
        }
    }

    void start_after(std::size_t vm, std::size_t first) {
        if (vm != first && waits_.emplace(vm, first).second) {
            work_.topology.vms[vm].after.push_back(work_.topology.vms[first].name);
        }
    }

    std::size_t friend_of(std::size_t vm) {
        while (friends_[vm] != vm) {
            friends_[vm] = friends_[friends_[vm]];
            vm = friends_[vm];
        }
        return vm;
    }

    /// A group binds and orders its members, unless its meta attributes say otherwise.
    void in_group(const Item& member) {
        const std::string& group = member.group;
        const auto does = [&](const char* name) {
            const auto said = member.meta.find(name);
            return said == member.meta.end() || parse_boolean(said->second).value_or(true);
        };
        const bool together = does("collocated");
        const bool ordered = does("ordered");
        std::optional<std::size_t> before;
        const std::vector<std::size_t> luns = work_.luns_behind(group);
        for (const std::size_t vm : work_.vms_behind(group)) {
            for (const std::size_t lun : luns) {
                use_lun(vm, lun);
            }
            if (before && together) {
                friends_[friend_of(vm)] = friend_of(*before);
            }
            if (before && ordered) {
                start_after(vm, *before);
            }
            before = vm;
        }
        if (together && work_.vms_behind(group).size() > 1) {
            work_.means_less(group,
                             "it kept its VMs on one node and started them in order; a topology "
                             "keeps them in one site, and they migrate independently",
                             "Nothing to do.");
        }
    }

    void bind() {
        for (Bond& bond : work_.bonds) {
            if (!bond.order && bond.score > 0) {
                colocation(bond);
            }
        }
        // An order says which LUN a VM needs only where nothing else does.
        std::vector<bool> bound;
        for (const Vm& vm : work_.topology.vms) {
            bound.push_back(!vm.luns.empty());
        }
        for (Bond& bond : work_.bonds) {
            if (bond.order && !bond.serialize) {
                order(bond, bound);
            }
        }
    }

    static std::string place(const Bond& bond) {
        return bond.by.empty() ? "node" : printable(bond.by);
    }

    void colocation(Bond& bond) {
        auto vms = work_.vms_behind(bond.resource);
        auto luns = work_.luns_behind(bond.with);
        const auto others = work_.vms_behind(bond.with);
        if (vms.empty() && luns.empty()) { // the other way round
            luns = work_.luns_behind(bond.resource);
            vms = luns.empty() ? vms : others;
        }
        if (!vms.empty() && !luns.empty()) {
            bond.placed = true;
            for (const std::size_t vm : vms) {
                for (const std::size_t lun : luns) {
                    use_lun(vm, lun);
                }
            }
            return same_node(bond, luns.front());
        }
        if (vms.empty() || others.empty()) {
            return;
        }
        bond.placed = true;
        for (const std::size_t vm : vms) {
            friends_[friend_of(vm)] = friend_of(others.front());
        }
        if (!work_.is_site_attribute(bond.by)) {
            work_.means_less(
                bond.constraint,
                fmt::format(
                    "it required the same {}; a topology requires the same site (\"group\")",
                    place(bond)),
                "Nothing to do, unless they must share a host: then give both the "
                "same \"host\".");
        }
    }

    void order(Bond& bond, const std::vector<bool>& bound) {
        const auto luns = work_.luns_behind(bond.with);
        const auto others = work_.vms_behind(bond.with);
        const auto vms = work_.vms_behind(bond.resource);
        if (bond.stops) { // the VM before its LUN, as twinsite writes it
            bond.placed = bond.placed || (!others.empty() && vms.empty() &&
                                          !work_.luns_behind(bond.resource).empty());
            return;
        }
        for (const std::size_t vm : vms) {
            for (const std::size_t lun : luns) {
                after_lun(bond, vm, lun, bound[vm]);
            }
            for (const std::size_t other : others) {
                bond.placed = true;
                start_after(vm, other);
                if (bond.strict) {
                    work_.means_less(bond.constraint,
                                     "it was mandatory; \"after\" in a topology orders only VMs "
                                     "that start at the same time",
                                     "Nothing to do, unless one VM must stop when the other does, "
                                     "which a topology cannot express.");
                }
            }
        }
    }

    void after_lun(Bond& bond, std::size_t vm, std::size_t lun, bool bound) {
        bond.placed = true;
        if (!bound) {
            use_lun(vm, lun);
        } else if (!uses_.contains({vm, lun})) {
            work_.means_less(bond.constraint,
                             "it also starts VMs after LUNs that they are not associated with; in "
                             "a topology, a VM waits only for its own LUNs",
                             "If such a VM has a disk there, add the LUN to its \"luns\".");
            return;
        }
        if (bond.strict && !work_.topology.luns[lun].converged()) {
            work_.means_less(bond.constraint,
                             "it stopped VMs whenever their LUN stopped or moved; in a topology, "
                             "VMs wait for their LUN and then resume",
                             "Nothing to do.");
        }
    }

    void same_node(const Bond& bond, std::size_t lun) {
        if (!work_.is_site_attribute(bond.by) && !work_.topology.luns[lun].converged()) {
            work_.means_less(bond.constraint,
                             fmt::format("it kept the VM on the same {} as its LUN; a topology "
                                         "keeps it in the LUN's site",
                                         place(bond)),
                             "Nothing to do: the VM reaches its LUN over the target's address.");
        }
    }

    void name_groups() {
        std::map<std::size_t, std::vector<std::size_t>> groups;
        for (std::size_t i = 0; i < friends_.size(); ++i) {
            groups[friend_of(i)].push_back(i);
        }
        std::size_t nth = 0;
        for (const auto& [root, members] : groups) {
            if (members.size() > 1) {
                ++nth;
                for (const std::size_t member : members) {
                    work_.topology.vms[member].group = fmt::format("group{}", nth);
                }
            }
        }
    }
};

} // namespace

void import_vms(Working& work) {
    const auto& items = work.inventory.items();
    const auto on_xen = std::ranges::count_if(items, [](const Item& item) {
        const std::string uri = item.parameter("hypervisor");
        return item.is_vm() && (uri == "xen:///system" || uri == "xen:///");
    });
    if (on_xen > 0 && on_xen == std::ranges::count_if(items, &Item::is_vm)) {
        work.topology.hypervisor = "xen";
    }
    VmImport(work).run();
}

} // namespace twinsite::site::importing
