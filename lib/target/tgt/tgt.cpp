#include "lib/target/backings.hpp"
#include "lib/target/tgt/builder.hpp"
#include "lib/target/tgt/listing.hpp"

#include <twinsite/log/log.hpp>
#include <twinsite/target/specification.hpp>
#include <twinsite/target/tgt.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::target {

using tgt::ListedLun;
using tgt::ListedTarget;

namespace {

constexpr std::string_view everybody = "ALL";
/// Above it tgt uses flat addressing (SAM-5, 4.7.7.3) in its list of LUNs, but not at login: an
/// initiator finds 256 as 16640.
constexpr std::uint64_t highest_lun_by_tgt = 255;

/// Its requests are lists: what stands behind a comma would be another parameter (usr/mgmt.c).
Status check_texts(const Specification& wanted) {
    const auto refuse = [](std::string_view what) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("tgt does not allow a comma in {}", what));
    };
    for (const Credentials& each : {wanted.incoming, wanted.outgoing}) {
        if (each.user.find(',') != std::string::npos) {
            return refuse("a CHAP user name");
        }
        if (each.password.find(',') != std::string::npos) {
            return refuse("a CHAP password");
        }
    }
    for (const auto& [name, value] : wanted.session_parameters) {
        if (value.find(',') != std::string::npos) {
            return refuse(name);
        }
    }
    return {};
}

std::string foreign_sign(const ListedTarget& target) {
    const std::int32_t ours = tgt::target_id(target.name);
    return target.id == ours ? "" : fmt::format("its id is {} instead of {}", target.id, ours);
}

ExportedLun exported(const ListedLun& listed, const Specification& wanted,
                     BackingInspector& inspector) {
    ExportedLun lun{.number = listed.number,
                    .path = listed.path,
                    .active = listed.online,
                    .read_only = listed.read_only,
                    .attributes = {{"emulate_tpu", listed.thin ? "1" : "0"},
                                   {"block_size", listed.block_size}}};
    const auto backing = inspector.inspect(listed.path);
    lun.same_device = backing || backing.error().kind != ErrorKind::not_found;
    lun.refuses_writes = backing && backing->read_only;
    const auto specified = std::find_if(wanted.luns.begin(), wanted.luns.end(),
                                        [&](const Lun& one) { return one.number == lun.number; });
    if (specified != wanted.luns.end()) {
        lun.identity = specified->identity; // vendor and product are not shown
        lun.identity->serial =
            listed.scsi_id == naa_of_serial(listed.serial)
                ? listed.serial
                : fmt::format("{} with SCSI id {}", listed.serial, listed.scsi_id);
    }
    return lun;
}

void add_access(const ListedTarget& target, Exported& found) {
    std::set<std::uint64_t> numbers;
    std::set<std::uint64_t> read_only;
    for (const ListedLun& lun : target.luns) {
        numbers.insert(lun.number);
        if (lun.read_only) {
            read_only.insert(lun.number);
        }
    }
    found.enabled = !target.access.empty();
    for (const std::string& rule : target.access) {
        if (rule == everybody) {
            found.open_to_all = true;
        } else {
            found.initiators.push_back(
                {.name = rule, .luns = numbers, .read_only_luns = read_only});
        }
    }
    found.passwords_visible = false;
    found.authenticated = !target.incoming_users.empty();
    if (found.authenticated) {
        found.incoming.user = target.incoming_users.front();
    }
    if (!target.outgoing_users.empty()) {
        found.outgoing.user = target.outgoing_users.front();
    }
    for (ExportedInitiator& initiator : found.initiators) {
        initiator.incoming = found.incoming;
        initiator.outgoing = found.outgoing;
    }
}

/// Serials that the admin gave may be another target's; derived ones cannot.
Status check_given_serials(const std::vector<ListedTarget>& targets, const Specification& wanted) {
    for (const Lun& lun : wanted.luns) {
        if (lun.identity.serial == derived_serial(wanted.iqn, lun.number)) {
            continue;
        }
        for (const ListedTarget& target : targets) {
            for (const ListedLun& other : target.luns) {
                if (other.serial == lun.identity.serial) {
                    return fail(ErrorKind::conflict, same_serial(lun, target.name));
                }
            }
        }
    }
    return {};
}

/// tgt opens whatever it is told to, as often as it is told to.
Status check_storage(TgtDaemon& daemon, BackingInspector& inspector, const Specification& wanted) {
    const auto backings = inspect_luns(inspector, wanted);
    const auto targets = tgt::all_targets(daemon);
    if (!backings || !targets) {
        return fail(backings ? targets.error() : backings.error());
    }
    for (const ListedTarget& target : *targets) {
        for (const ListedLun& lun : target.luns) {
            TRY(check_not_exported(inspector, wanted, *backings, lun.path, target.name));
        }
    }
    TRY(check_given_serials(*targets, wanted));
    for (const Lun& lun : wanted.luns) {
        if (backings->at(lun.number).kind != Backing::Kind::block) {
            continue;
        }
        if (auto free = inspector.check_free(lun.path); !free) {
            Error held = free.error().in(fmt::format("LUN {}", lun.number));
            held.message += held_by(inspector, lun.path);
            return fail(std::move(held));
        }
    }
    return {};
}

} // namespace

Status check_for_tgt(const Specification& wanted) {
    const auto refuse = [](std::string_view what) {
        return fail(ErrorKind::invalid_config, fmt::format("tgt {}", what));
    };
    if (wanted.luns.front().number == 0) {
        return refuse("reserves LUN 0 for its controller: use 1 and above");
    }
    if (wanted.luns.back().number > highest_lun_by_tgt) {
        return refuse(fmt::format("reports LUN {} under a different number: use 1 to {}",
                                  wanted.luns.back().number, highest_lun_by_tgt));
    }
    TRY(check_texts(wanted));
    for (const auto& [name, value] : wanted.lun_attributes) {
        if (name != "emulate_tpu" && name != "block_size") {
            return refuse(fmt::format("does not support {}", name));
        }
    }
    if (!wanted.alua_state.empty()) {
        return refuse("does not support alua_state");
    }
    if (wanted.iser) {
        return refuse("cannot be used with iser by this agent");
    }
    if (std::any_of(wanted.initiators.begin(), wanted.initiators.end(),
                    [](const Initiator& one) { return !one.incoming.empty(); })) {
        return refuse("does not support per-initiator CHAP credentials");
    }
    return {};
}

Result<Exported> Tgt::observe(const Specification& wanted) {
    const auto target =
        TRY(tgt::find_target(daemon_, wanted.iqn, tgt::mark_of(folder_, wanted.iqn)));
    Exported found;
    if (!target) {
        return found;
    }
    const ListedTarget& listed = *target;
    if (std::string sign = foreign_sign(listed); !sign.empty()) {
        found.presence = Presence::foreign;
        found.detail = std::move(sign);
        return found;
    }
    found.presence = Presence::ours;
    found.sessions = static_cast<unsigned>(listed.connections.size());
    for (const ListedLun& lun : listed.luns) {
        found.luns.push_back(exported(lun, wanted, inspector_));
    }
    add_access(listed, found);
    const auto portals = TRY(tgt::open_portals(daemon_, wanted.portals));
    found.portals = portals;
    if (!wanted.session_parameters.empty()) {
        auto parameters = TRY(tgt::session_parameters(daemon_, listed.id));
        found.session_parameters = std::move(parameters);
    }
    return found;
}

Status Tgt::start(const Specification& wanted, const Progress& progress) {
    TRY(check_for_tgt(wanted));
    const auto target =
        TRY(tgt::find_target(daemon_, wanted.iqn, tgt::mark_of(folder_, wanted.iqn)));
    if (const auto runs = daemon_.runs(); runs && !*runs) {
        return fail(ErrorKind::unreachable,
                    "tgtd is not running on this node: systemctl start tgt");
    }
    if (target && !foreign_sign(*target).empty()) {
        return fail(ErrorKind::conflict,
                    "a target with this name exists but is not managed by this agent: " +
                        foreign_sign(*target));
    }
    if (auto cleared = stop(wanted.iqn, progress); !cleared) {
        return fail(cleared.error().in("left over from an earlier run"));
    }
    TRY(check_storage(daemon_, inspector_, wanted));
    tgt::Accounts accounts(daemon_, folder_);
    const TimeLimit limit{clock_, deadline_};
    const auto built = tgt::Builder(daemon_, inspector_, accounts, backing_, limit, progress)
                           .build(wanted, tgt::make_mark(folder_, wanted.iqn));
    if (built) {
        return {};
    }
    Error error = built.error();
    if (const auto undone = stop(wanted.iqn, progress); !undone) {
        error.message += "; rollback also failed: " + undone.error().message;
    }
    return fail(std::move(error));
}

Status Tgt::change_luns(const Specification& wanted, const Exported& found,
                        const Progress& progress) {
    TRY(check_for_tgt(wanted));
    const TimeLimit limit{clock_, deadline_};
    for (const std::uint64_t number : surplus_luns(wanted, found)) {
        TRY(tgt::remove_lun(daemon_, limit, wanted.iqn, number, progress));
    }
    const Specification added = missing_luns(wanted, found);
    TRY(check_storage(daemon_, inspector_, added));
    tgt::Accounts accounts(daemon_, folder_);
    return tgt::Builder(daemon_, inspector_, accounts, backing_, limit, progress).add_luns(added);
}

Status Tgt::stop(std::string_view iqn, const Progress& progress) {
    const auto target = TRY(tgt::find_target(daemon_, iqn, tgt::mark_of(folder_, iqn)));
    if (!target) {
        return {};
    }
    if (const std::string sign = foreign_sign(*target); !sign.empty()) {
        log::warning("leaving target {} in place because it is not managed by this agent: {}", iqn,
                     sign);
        return {};
    }
    tgt::Accounts accounts(daemon_, folder_);
    return tgt::remove_target(daemon_, accounts, {clock_, deadline_}, *target, progress);
}

} // namespace twinsite::target
