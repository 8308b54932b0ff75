// LUNs: a DRBD clone and the target, logical unit and address that are bound to it.
#include "lib/site/importing/lun_parts.hpp"
#include "lib/site/importing/working.hpp"
#include "lib/site/model/ours.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::site::importing {

namespace {

class LunImport {
public:
    explicit LunImport(Working& work)
        : work_(work)
        , families_(storage_families(work)) {}

    void run() {
        find_used_by_vms();
        for (const Family& family : families_.list) {
            add(family);
        }
        contested_targets();
        shared_addresses();
        path_clones();
        mark_bonds();
        unused_drbd_resources();
        read_resync_order(work_);
        compare_options(work_);
    }

private:
    Working& work_;
    Families families_;
    std::set<std::string> names_;
    std::set<std::size_t> used_by_vms_; ///< items that a VM is bound to

    [[nodiscard]] Item& item(std::size_t index) const { return work_.inventory.items()[index]; }

    void find_used_by_vms() {
        const auto note = [&](std::string_view one, std::string_view other) {
            const auto& users = work_.inventory.members(one);
            if (std::any_of(users.begin(), users.end(),
                            [&](std::size_t index) { return item(index).is_vm(); })) {
                const auto& used = work_.inventory.members(other);
                used_by_vms_.insert(used.begin(), used.end());
            }
        };
        for (const Bond& bond : work_.bonds) {
            if (bond.score > 0) {
                note(bond.resource, bond.with);
                note(bond.with, bond.resource);
            }
        }
    }

    /// No target exports it, and no VM is bound to it.
    [[nodiscard]] bool is_without_user(const Family& family) const {
        const auto all = members(family);
        return family.targets.empty() && family.units.empty() &&
               std::none_of(all.begin(), all.end(),
                            [&](std::size_t index) { return used_by_vms_.contains(index); });
    }

    static std::vector<std::size_t> members(const Family& family) {
        std::vector<std::size_t> all{family.mirror};
        for (const auto* part :
             {&family.targets, &family.units, &family.addresses, &family.between}) {
            all.insert(all.end(), part->begin(), part->end());
        }
        return all;
    }

    void refuse(const std::vector<std::size_t>& members, const std::string& why,
                const std::string& what_to_do) {
        for (const std::size_t index : members) {
            item(index).placed = true; // it has been spoken of
            work_.refused.emplace(item(index).id, why);
            work_.not_placed(item(index).id, why, what_to_do);
        }
    }

    void add(const Family& family) {
        Item& mirror = item(family.mirror);
        const std::string name = mirror.take("drbd_resource");
        const auto found =
            std::find_if(work_.drbd.begin(), work_.drbd.end(),
                         [&](const DrbdResource& each) { return each.name == name; });
        DrbdResource* drbd = found == work_.drbd.end() ? nullptr : &*found;
        if (drbd != nullptr) {
            drbd->used = true;
        }
        if (name.empty() || !names_.insert(name).second) {
            return refuse(members(family),
                          name.empty()
                              ? "its mirror does not set drbd_resource"
                              : fmt::format("another mirror already uses the DRBD resource \"{}\"",
                                            printable(name)),
                          "Correct or remove the mirror, and import again.");
        }
        if (drbd == nullptr || drbd->fault.empty()) {
            if (const auto parts = datastore_parts(family, name); !parts.empty()) {
                return add_datastore(mirror, drbd, parts);
            }
        }
        if (const Refusal no = refusal(family, name, drbd); !no.why.empty()) {
            return refuse(members(family), no.why, no.what_to_do);
        }
        Lun lun;
        lun.name = name;
        read_mirror(work_, mirror, drbd, lun);
        serve(family, lun);
        for (const std::size_t index : members(family)) {
            const auto& between = family.between;
            if (std::find(between.begin(), between.end(), index) == between.end()) {
                item(index).placed = true;
                work_.lun_of.emplace(item(index).id, work_.topology.luns.size());
            }
        }
        work_.topology.luns.push_back(std::move(lun));
    }

    /// The server and address of a datastore called NAME; none for other families.
    [[nodiscard]] std::vector<Item*> datastore_parts(const Family& family,
                                                     const std::string& name) const {
        auto& items = work_.inventory.items();
        const auto server = std::ranges::find_if(items, [&](const Item& each) {
            return each.kind == "ocf:twinsite:nfs-server" && each.parameter("datastore") == name;
        });
        if (server == items.end() || !family.targets.empty() || family.addresses.size() != 1 ||
            !family.between.empty()) {
            return {};
        }
        return {&*server, &item(family.addresses[0])};
    }

    void add_datastore(Item& mirror, const DrbdResource* drbd, const std::vector<Item*>& parts) {
        Lun lun;
        lun.name = mirror.parameter("drbd_resource");
        lun.datastore = true;
        read_mirror(work_, mirror, drbd, lun);
        read_address(work_, {parts[1]}, nullptr, lun);
        lun.address.nic = parts[0]->take("nic");
        for (Item* part : {&mirror, parts[0], parts[1]}) {
            part->placed = true;
            work_.lun_of.emplace(part->id, work_.topology.luns.size());
            for (const char* implied :
                 {"device", "directory", "datastore", "ip", "clients", "network_namespace"}) {
                static_cast<void>(part->take(implied));
            }
        }
        work_.topology.luns.push_back(std::move(lun));
    }

    struct Refusal {
        std::string why;
        std::string what_to_do;
    };

    /// A LUN has one target. Joining several would change the names by which initiators log in.
    [[nodiscard]] Refusal target_conflict(const Family& family) const {
        const auto& targets = family.targets;
        const auto serves = [&](std::size_t target) { return families_.serving.contains(target); };
        for (const auto& [target, mirrors] : families_.contested) {
            if (std::ranges::count(mirrors, family.mirror) > 0 &&
                (serves(target) || targets.empty())) {
                return {several(target, mirrors), std::string(one_each)};
            }
        }
        if (targets.size() > 1 && serves(targets[1])) {
            return {
                fmt::format("both {} and {} export logical units of {}, but a LUN has one target",
                            item(targets[0]).id, item(targets[1]).id, item(family.mirror).id),
                "Keep it outside the topology, or move all units and their initiators to one "
                "target and import again."};
        }
        for (const std::size_t unit : family.units) {
            const std::string iqn = item(unit).parameter("target_iqn");
            if (!targets.empty() && !iqn.empty() &&
                to_lower(iqn) != to_lower(item(targets[0]).parameter("iqn"))) {
                return {
                    fmt::format("{} belongs to the target {}, which is not associated with {}",
                                item(unit).id, printable(iqn), item(family.mirror).id),
                    "Correct its target_iqn or the constraints of that target, and import again."};
            }
        }
        return {};
    }

    /// What a LUN of a topology would make of other data than the cluster does.
    [[nodiscard]] Refusal refusal(const Family& family, const std::string& name,
                                  const DrbdResource* drbd) const {
        if (drbd != nullptr && !drbd->fault.empty()) {
            return {fmt::format("DRBD resource {}: {}", printable(name), drbd->fault),
                    "Keep it outside the topology, or move its data to a twinsite LUN."};
        }
        if (Refusal conflict = target_conflict(family); !conflict.why.empty()) {
            return conflict;
        }
        bool exports_itself = false;
        for (const auto* part : {&family.targets, &family.units}) {
            for (const std::size_t index : *part) {
                for (const ExportedUnit& unit : exported(item(index))) {
                    if (!is_device_of(unit.path, name, drbd)) {
                        return {
                            fmt::format("{} exports {}, not the device of the mirror {}: twinsite "
                                        "would export the whole device, and initiators would see "
                                        "its raw contents, such as an LVM label",
                                        item(index).id, printable(unit.path), printable(name)),
                            "Keep it outside the topology, or move its data to a twinsite LUN."};
                    }
                    if (const auto volume =
                            drbd == nullptr ? std::nullopt : drbd->volume_at(unit.path);
                        volume && drbd->has_volumes() && *volume != unit.number) {
                        return {
                            fmt::format("{} exports volume {} of the mirror {} as LUN {}, but "
                                        "twinsite uses the volume number as the LUN number: guests "
                                        "would see a different disk",
                                        item(index).id, *volume, printable(name), unit.number),
                            "Keep it outside the topology, or move its data to a twinsite LUN."};
                    }
                    exports_itself = true;
                }
            }
        }
        for (const std::size_t index : family.between) {
            if (!exports_itself && lies_on(item(index), family, name, drbd)) {
                return carries(name, item(index));
            }
        }
        return family.others.empty() || !is_without_user(family)
                   ? Refusal{}
                   : carries(name, item(family.others.front()));
    }

    static Refusal carries(const std::string& name, const Item& user) {
        return {fmt::format("the mirror {} holds {} ({}), but a LUN is a block device for VMs",
                            printable(name), user.id, user.kind.substr(user.kind.rfind(':') + 1)),
                "It remains in the cluster; apply does not change it."};
    }

    static constexpr std::string_view one_each =
        "Give each mirror its own target and address, and import again.";

    [[nodiscard]] std::string several(std::size_t target,
                                      const std::vector<std::size_t>& mirrors) const {
        std::vector<std::string> ids;
        ids.reserve(mirrors.size());
        for (const std::size_t index : mirrors) {
            ids.push_back(item(index).id);
        }
        return fmt::format("{} is associated with several mirrors: {}", item(target).id,
                           join(ids, ", "));
    }

    /// Unless the device is known to be elsewhere: "LABEL=web" or /dev/vg0/web may well lie on the
    /// mirror.
    [[nodiscard]] bool lies_on(const Item& between, const Family& family, const std::string& name,
                               const DrbdResource* drbd) const {
        const std::string device = between.parameter("device");
        const bool groups =
            std::any_of(family.between.begin(), family.between.end(),
                        [&](std::size_t index) { return item(index).is_volume_group(); });
        return groups || is_device_of(device, name, drbd) ||
               !(comes_over_network(between) || is_another_mirror(device, name, drbd));
    }

    static bool comes_over_network(const Item& file_system) {
        const std::string device = file_system.parameter("device");
        const std::string type = file_system.parameter("fstype");
        return device.starts_with("//") || device.find(":/") != std::string::npos ||
               type == "tmpfs" || type.starts_with("nfs") || type == "cifs" || type == "ceph" ||
               type == "glusterfs";
    }

    /// DRBD is null when no file says which devices are the mirror's own.
    [[nodiscard]] bool is_another_mirror(const std::string& device, const std::string& name,
                                         const DrbdResource* drbd) const {
        const std::string named = names_resource(device);
        return (!named.empty() && named != name) ||
               (drbd != nullptr && device.starts_with("/dev/drbd")) ||
               std::any_of(work_.drbd.begin(), work_.drbd.end(), [&](const DrbdResource& each) {
                   return each.name != name && each.is_device(device);
               });
    }

    void serve(const Family& family, Lun& lun) {
        if (!family.targets.empty()) {
            std::vector<Item*> units;
            for (const std::size_t index : family.units) {
                units.push_back(&item(index));
            }
            for (std::size_t i = 1; i < family.targets.size(); ++i) {
                refuse({family.targets[i]},
                       fmt::format(
                           "it exports no logical unit, and the LUN {} already has the target {}",
                           lun.name, item(family.targets[0]).id),
                       "A LUN can have only one target; remove this unused one.");
            }
            read_target(work_, item(family.targets[0]), units, lun);
        }
        std::vector<Item*> addresses;
        for (const std::size_t index : family.addresses) {
            addresses.push_back(&item(index));
        }
        const Item* target = family.targets.empty() ? nullptr : &item(family.targets[0]);
        if (!addresses.empty()) {
            read_address(work_, addresses, target, lun);
        }
        if (target == nullptr) {
            return without_target(family, lun);
        }
        if (item(family.mirror).is_promoted_twice()) {
            work_.means_less(
                item(family.mirror).id,
                "it was promoted on two nodes at once; a LUN with a target is promoted on only one",
                "Initiators that use a path to each node will lose one of them.");
        }
        if (addresses.empty() && !lun.multipath() && !has_shared_address(*target)) {
            work_.not_known(fmt::format("/luns/{}/address", lun.name),
                            "no address is associated with its target",
                            "Specify the floating address that initiators should use.");
        }
    }

    [[nodiscard]] bool has_shared_address(const Item& target) const {
        const auto named = portals(target);
        return std::any_of(families_.shared_addresses.begin(), families_.shared_addresses.end(),
                           [&](std::size_t index) {
                               const std::string ip = address_of(item(index));
                               return named.empty() || std::any_of(named.begin(), named.end(),
                                                                   [&](const Portal& each) {
                                                                       return each.address == ip;
                                                                   });
                           });
    }

    void without_target(const Family& family, const Lun& lun) {
        if (!lun.address.ip.empty()) {
            work_.not_known(
                fmt::format("/luns/{}/target", lun.name), "it has an address but no target",
                "Add a target, or remove the address so that VMs use the local DRBD device.");
        }
        const Item& mirror = item(family.mirror);
        if (lun.address.ip.empty() && is_without_user(family)) {
            work_.not_known(
                fmt::format("/luns/{}/target", lun.name),
                "no target exports it, and no VM depends on it",
                "Add it to the \"luns\" of the VMs that use it, or leave it out of the topology.");
        }
        if (!mirror.is_promoted_twice()) {
            work_.means_less(mirror.id,
                             "it is promoted on one node at a time; a LUN without a target is "
                             "promoted on both (allow-two-primaries), for live migration",
                             "Read docs/agents/mirror.md about converged LUNs before you apply.");
        }
    }

    void contested_targets() {
        for (const auto& [target, mirrors] : families_.contested) {
            if (!item(target).placed) {
                refuse({target}, several(target, mirrors), std::string(one_each));
            }
        }
    }

    void shared_addresses() {
        for (const std::size_t index : families_.shared_addresses) {
            refuse({index}, "several LUNs share it, but each LUN needs its own address",
                   "Set an \"address\" for each LUN, and point the initiators to it.");
        }
    }

    /// The standby targets and the initiators follow from a LUN's fixed portals, and the mounts
    /// from a datastore.
    void path_clones() {
        std::set<std::string> ids;
        const auto& items = work_.inventory.items();
        for (Item& clone : work_.inventory.items()) {
            if (clone.kind == "ocf:twinsite:nfs-mount" &&
                work_.topology.lun(clone.take("datastore")) != nullptr) {
                clone.placed = true;
                static_cast<void>(clone.take("ip"));
                ids.insert({clone.id, clone.clone});
            }
            if (!clone.is_standby_target() && !clone.is_initiator()) {
                continue;
            }
            const auto active = std::ranges::find_if(items, [&](const Item& each) {
                return work_.lun_of.contains(each.id) && each.parameter("alua_role") == "active" &&
                       each.parameter("iqn") == clone.parameter("iqn");
            });
            if (active == items.end()) {
                continue;
            }
            clone.placed = true;
            ids.insert({clone.id, clone.clone});
            for (const std::string& name : clone.left()) {
                if (may_be_stated(name)) {
                    static_cast<void>(clone.take(name));
                }
            }
        }
        place_constraints_of(ids);
    }

    /// CLONES are implied by a LUN. Constraints that involve foreign resources are still reported.
    void place_constraints_of(const std::set<std::string>& clones) {
        const auto is_ours = [&](const std::string& id) {
            return clones.contains(id) || !work_.luns_behind(id).empty() ||
                   std::ranges::any_of(work_.inventory.members(id),
                                       [&](std::size_t index) { return item(index).is_vm(); });
        };
        std::erase_if(work_.bonds, [&](const Bond& bond) {
            return (clones.contains(bond.resource) || clones.contains(bond.with)) &&
                   is_ours(bond.resource) && is_ours(bond.with);
        });
        for (Preference& each : work_.preferences) {
            each.placed = each.placed || clones.contains(each.resource);
        }
    }

    /// Bonds inside one LUN are what a LUN is.
    void mark_bonds() {
        for (Bond& bond : work_.bonds) {
            const auto mine = work_.luns_behind(bond.resource);
            bond.placed = bond.placed || (bond.score > 0 && mine.size() == 1 &&
                                          mine == work_.luns_behind(bond.with) &&
                                          work_.vms_behind(bond.resource).empty());
        }
    }

    void unused_drbd_resources() {
        for (const DrbdResource& drbd : work_.drbd) {
            if (!drbd.used) {
                work_.not_placed(
                    fmt::format("DRBD resource {}", printable(drbd.name)),
                    "no mirror in the cluster uses it",
                    "It remains unchanged: twinsite generates files only for its own LUNs.");
            }
        }
    }
};

} // namespace

void import_luns(Working& work) {
    LunImport(work).run();
}

} // namespace twinsite::site::importing
