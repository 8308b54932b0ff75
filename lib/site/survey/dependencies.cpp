// The orders and colocations that a LUN and its VMs need.
#include "lib/site/importing/lun_parts.hpp"
#include "lib/site/survey/parts.hpp"
#include "lib/site/survey/ties.hpp"

#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site::surveying {

namespace {

bool is_storage_server(const Item& item) {
    return item.is_target() || item.kind == "ocf:twinsite:nfs-server";
}

bool serves_drbd_device(const Item& item) {
    return is_storage_server(item) &&
           (item.parameter("device").starts_with("/dev/drbd") ||
            std::ranges::any_of(importing::exported(item), [](const auto& unit) {
                return unit.path.starts_with("/dev/drbd");
            }));
}

bool orders_starts(const Dependency& each) {
    return each.bond.order && (!each.bond.stops || each.bond.symmetrical);
}

bool orders_stops(const Dependency& each) {
    return each.bond.order && (each.bond.stops || each.bond.symmetrical);
}

class DependencyCheck {
public:
    DependencyCheck(const Subject& subject, Survey& survey)
        : subject_(subject)
        , work_(subject.work)
        , survey_(survey)
        , ties_(work_.inventory, subject.bonds)
        , luns_(work_.topology.luns.size()) {
        for (const Item& item : work_.inventory.items()) {
            if (const auto lun = work_.lun_of.find(item.id); lun != work_.lun_of.end()) {
                LunItems& parts = luns_[lun->second];
                parts.mirror = item.is_mirror() ? &item : parts.mirror;
                parts.server = is_storage_server(item) ? &item : parts.server;
            }
        }
    }

    void run() {
        for (const std::size_t index : subject_.items) {
            const Item& item = subject_.item(index);
            const auto lun = work_.lun_of.find(item.id);
            if (work_.vm_of.contains(item.id)) {
                for (const std::size_t used : luns_used_by(subject_, item)) {
                    check_vm(index, used);
                }
            } else if (lun != work_.lun_of.end() && !item.is_mirror()) {
                needs_promoted(index, luns_[lun->second].mirror, !item.is_address());
            } else if (serves_drbd_device(item) && !work_.refused.contains(item.id)) {
                needs_promoted(index, only_unserved_mirror(), true);
            }
        }
    }

private:
    struct LunItems {
        const Item* mirror = nullptr;
        const Item* server = nullptr; ///< null if VMs use the DRBD device
    };

    [[nodiscard]] const Item* only_unserved_mirror() const {
        const auto unserved = [](const LunItems& lun) { return lun.server == nullptr; };
        return std::ranges::count_if(luns_, unserved) == 1
                   ? std::ranges::find_if(luns_, unserved)->mirror
                   : nullptr;
    }

    /// Once for all members of a group.
    void report(Finding finding) {
        if (reported_.insert(finding.remedy).second) {
            survey_.findings.push_back(std::move(finding));
        }
    }

    /// MIRROR is null if it is unknown which one holds the data.
    void needs_promoted(std::size_t index, const Item* mirror, bool opens_device) {
        const std::string& id = outermost_id(subject_.item(index));
        const std::string clone = mirror == nullptr ? "MIRROR-clone" : outermost_id(*mirror);
        const auto is_promotion = [&](const Dependency& each) {
            const Item& on = subject_.item(each.on);
            return each.bond.with_promoted && (mirror == nullptr ? on.is_mirror() : &on == mirror);
        };
        // A clone is on several nodes, so it does not bring two others together. With a promoted
        // instance, Pacemaker requires the same node whatever the node-attribute.
        const auto shares_node = [&](const Dependency& each) {
            return !each.bond.order && each.bond.score == infinite_score &&
                   (is_promotion(each) ||
                    (each.bond.by.empty() && subject_.item(each.on).clone.empty()));
        };
        const auto waits = [](const Dependency& each) {
            return orders_starts(each) && !each.bond.optional;
        };
        if (!ties_.leads_to(index, shares_node, is_promotion)) {
            report({"colocation-missing", Severity::error, id,
                    fmt::format("it is not colocated with the promoted instance of {}, so it can "
                                "start on a node without the data",
                                clone),
                    with_pcs_or_crm(
                        fmt::format("constraint colocation add {} with Promoted {}", id, clone),
                        fmt::format("configure colocation {0}-with-{1} inf: {0} {1}:Promoted", id,
                                    clone))});
        }
        if (opens_device && !ties_.leads_to(index, waits, is_promotion)) {
            report(
                {"order-missing", Severity::error, id,
                 fmt::format("it is not ordered after the promotion of {}, so its start and the "
                             "demotion can fail",
                             clone),
                 with_pcs_or_crm(
                     fmt::format("constraint order promote {} then start {}", clone, id),
                     fmt::format("configure order {0}-after-{1} Mandatory: {1}:promote {0}:start",
                                 id, clone))});
        }
    }

    void check_vm(std::size_t index, std::size_t lun) {
        if (luns_[lun].server == nullptr) {
            return needs_promoted(index, luns_[lun].mirror, true);
        }
        const Ties::Filter is_part = [&](const Dependency& each) {
            const auto owner = work_.lun_of.find(subject_.item(each.on).id);
            return owner != work_.lun_of.end() && owner->second == lun;
        };
        check_vm_orders(index, *luns_[lun].server, is_part);
        // Two VMs of one LUN are not tied to each other's further LUNs.
        const auto draws = [&](const Dependency& each) {
            return !each.bond.order && (is_part(each) || subject_.item(each.on).is_vm()) &&
                   (each.bond.by.empty() || work_.is_site_attribute(each.bond.by));
        };
        if (work_.topology.sites.size() > 1 && !ties_.leads_to(index, draws, is_part)) {
            const std::string& vm = subject_.item(index).id;
            const std::string& storage = outermost_id(*luns_[lun].server);
            report({"vm-not-tied-to-lun", Severity::warning, vm,
                    fmt::format("nothing keeps it in the site of {}: a network partition could "
                                "separate it from its disks",
                                storage),
                    fmt::format("Run \"pcs constraint colocation add {0} with {1} score=500 "
                                "node-attribute=site influence=false\", or \"crm resource meta {0} "
                                "set critical false\" and \"crm configure colocation {0}-with-{1} "
                                "500: {0} {1} node-attribute=site\".",
                                vm, storage)});
        }
    }

    void check_vm_orders(std::size_t index, const Item& server, const Ties::Filter& is_part) {
        const std::string& vm = subject_.item(index).id;
        const std::string& storage = outermost_id(server);
        const auto is_server = [&](const Dependency& each) {
            return &subject_.item(each.on) == &server;
        };
        if (!ties_.leads_to(index, orders_starts, is_server)) {
            report({"order-missing", Severity::warning, vm,
                    fmt::format("it does not wait for {}, so its start can fail", storage),
                    with_pcs_or_crm(
                        fmt::format("constraint order {} then {} symmetrical=false", storage, vm),
                        fmt::format("configure order {0}-after-{1} Mandatory: {1} {0} "
                                    "symmetrical=false",
                                    vm, storage))});
        }
        if (!ties_.leads_to(index, orders_stops, is_server)) {
            report({"order-missing", Severity::warning, vm,
                    fmt::format("{} can stop first, so the guest could not shut down", storage),
                    with_pcs_or_crm(fmt::format("constraint order stop {} then stop {} "
                                                "kind=Optional symmetrical=false",
                                                vm, storage),
                                    fmt::format("configure order {0}-stops-before-{1} Optional: "
                                                "{0}:stop {1}:stop symmetrical=false",
                                                vm, storage))});
        }
        for (const Dependency& each : ties_.of(index)) {
            if (each.bond.strict && is_part(each)) {
                const std::string& constraint = each.bond.constraint;
                report({"order-restarts-vm", Severity::error, constraint.empty() ? vm : constraint,
                        fmt::format("{} restarts whenever {} moves or restarts", vm, storage),
                        constraint.empty()
                            ? with_pcs_or_crm(
                                  fmt::format("resource group remove {} {}", storage, vm),
                                  fmt::format("configure modgroup {} remove {}", storage, vm))
                            : with_pcs_or_crm("constraint delete " + constraint,
                                              "configure delete " + constraint)});
            }
        }
    }

    const Subject& subject_;
    const importing::Working& work_;
    Survey& survey_;
    Ties ties_;
    std::vector<LunItems> luns_;
    std::set<std::string> reported_;
};

} // namespace

void check_dependencies(const Subject& subject, Survey& survey) {
    DependencyCheck(subject, survey).run();
}

} // namespace twinsite::site::surveying
