#include "agents/iscsi-target/target_agent.hpp"

#include "agents/iscsi-target/grant_service.hpp"
#include "agents/iscsi-target/login_gate.hpp"
#include "agents/iscsi-target/settings.hpp"

#include <twinsite/base/kept_fua.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/target/login_check.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::iscsi_target {

using ocf::ExitCode;
using ocf::Outcome;
using target::Presence;

namespace {

/// The first difference is the reason; all of them go to the log.
Outcome differs(const std::vector<std::string>& differences) {
    for (const std::string& difference : differences) {
        log::warning("not as configured: {}", difference);
    }
    return Outcome::of(ExitCode::error,
                       differences.size() == 1
                           ? differences.front()
                           : fmt::format("{} (and {} more, see the log)", differences.front(),
                                         differences.size() - 1));
}

std::string absence_of(const target::Portal& portal) {
    return fmt::format("portal {}: this node does not have the address", portal.text());
}

void tell_of_unreadable_proof(const target::Specification& wanted) {
    std::vector<std::string> users{wanted.outgoing.user};
    for (const target::Initiator& initiator : wanted.initiators) {
        users.push_back(initiator.outgoing.user);
    }
    for (const std::string& user : users) {
        if (!user.empty() && !target::libiscsi_reads_proof(user)) {
            log::warning("libiscsi and qemu cannot use mutual CHAP with the target user name {}: "
                         "its length must be 2, 6, 10, 14 ... characters",
                         user);
        }
    }
}

} // namespace

Result<target::Exported> TargetAgent::observe(const target::Specification& wanted, bool* gated) {
    const auto changes = [&] { return adapters_.gate == nullptr ? 0 : adapters_.gate->changes(); };
    const std::int64_t before = changes();
    auto found = TRY(adapters_.engine.observe(wanted));
    if (before % 2 == 1 || changes() != before) {
        found.portals.resize(wanted.portals.size());
        std::ranges::transform(wanted.portals, found.portals.begin(), &target::Portal::text);
        if (gated != nullptr) {
            *gated = true;
        }
    }
    return found;
}

void TargetAgent::guard_logins(const target::Specification& wanted) {
    if (const Status running =
            adapters_.gate != nullptr ? adapters_.gate->keep_running(wanted) : Status();
        !running) {
        log::warning("cannot start the login gate: {}", running.error().message);
    }
}

Outcome TargetAgent::monitor() {
    auto wanted = local_specification(request_);
    if (!wanted && wanted.error().kind == ErrorKind::not_found) {
        wanted = specification_of(request_.values); // Pacemaker probes every node
    }
    if (!wanted) {
        return Outcome::of(wanted.error());
    }
    bool gated = false;
    const auto found = observe(*wanted, &gated);
    if (!found) {
        return Outcome::of(found.error());
    }
    switch (found->presence) {
    case Presence::absent:
        return Outcome::of(ExitCode::not_running);
    case Presence::foreign:
        // It is somebody else's; ours does not run. start refuses to touch it.
        return Outcome::of(ExitCode::not_running,
                           fmt::format("target {} exists but is not managed by this agent: {}",
                                       wanted->iqn, found->detail));
    case Presence::leftover: // it holds the device, so a stop has to come
        return Outcome::of(ExitCode::error, found->detail);
    case Presence::ours:
        break;
    }
    const auto secrets = read_secrets(*wanted, request_.values);
    guard_logins(*wanted);
    if (gated && target::differences(*wanted, *found).empty()) {
        return Outcome::of(ExitCode::degraded,
                           "new logins are refused while the mirror suspends I/O");
    }
    return judge(*wanted, *found, secrets);
}

Outcome TargetAgent::judge(const target::Specification& wanted, const target::Exported& found,
                           const Status& secrets) {
    if (const auto all = target::differences(wanted, found); !all.empty()) {
        // The two resources of an ALUA target are not reloaded at the same instant.
        if (wanted.alua && all.size() == target::missing_luns(wanted, found).luns.size() +
                                             target::surplus_luns(wanted, found).size()) {
            return Outcome::of(ExitCode::degraded,
                               all.front() +
                                   "; do both resources of the target have the same luns?");
        }
        return differs(all);
    }
    if (!secrets) {
        // The target serves with the passwords it was started with. The next start would fail.
        return Outcome::of(ExitCode::degraded, secrets.error().message);
    }
    const auto unreachable = absent(wanted);
    if (const auto served = serve_grants(wanted); !served) {
        return Outcome::of(ExitCode::degraded, unreachable.empty()
                                                   ? served.error().message
                                                   : absence_of(unreachable.front()));
    }
    const bool serves_data = !is_standby_resource(request_.values);
    if (request_.check_level >= 10 && serves_data) {
        target::Specification reachable =
            adapters_.grants != nullptr ? adapters_.grants->as_reader(wanted) : wanted;
        std::erase_if(reachable.portals, [&](const target::Portal& portal) {
            return std::find(unreachable.begin(), unreachable.end(), portal) != unreachable.end();
        });
        if (auto reached = adapters_.network.check(reachable); !reached) {
            // A mirror's I/O stands still until its lost peer is fenced. A stop would wait for that
            // too, fail, and cost this node its power: the only one that is left.
            return reached.error().kind == ErrorKind::timeout
                       ? Outcome::of(ExitCode::degraded, reached.error().message)
                       : Outcome::of(reached.error());
        }
    }
    if (!unreachable.empty()) {
        // Starting the target anew would bring no address.
        return Outcome::of(ExitCode::degraded, absence_of(unreachable.front()));
    }
    std::string reason = serves_data ? warning(wanted, found) : "";
    return reason.empty() ? Outcome::ok() : Outcome::of(ExitCode::degraded, std::move(reason));
}

std::vector<target::Portal> TargetAgent::absent(const target::Specification& wanted) {
    const auto addresses = adapters_.addresses.all();
    if (!addresses) {
        log::info("cannot check whether this node has the portal addresses: {}",
                  addresses.error().message);
        return {};
    }
    return absent_portals(wanted.portals, *addresses);
}

std::string TargetAgent::warning(const target::Specification& wanted,
                                 const target::Exported& found) {
    const auto pool_warn = static_cast<unsigned>(request_.values.integer("pool_warn"));
    if (std::string below = adapters_.backing.warning(wanted, pool_warn); !below.empty()) {
        return below;
    }
    for (const target::ExportedLun& lun : found.luns) {
        const auto configured = std::ranges::find(wanted.luns, lun.number, &target::Lun::number);
        const bool saved = configured != wanted.luns.end() && configured->registrations;
        if (lun.registrations.value_or(0) > 0 && !saved) {
            const bool one = *lun.registrations == 1;
            return fmt::format("LUN {} has {} registration{} for persistent reservations: a move "
                               "would lose {}",
                               lun.number, *lun.registrations, one ? "" : "s", one ? "it" : "them");
        }
    }
    const auto limit = request_.values.integer("session_limit");
    if (limit > 0 && found.sessions > limit) {
        return fmt::format("{} sessions, more than session_limit {}", found.sessions, limit);
    }
    return {};
}

Outcome TargetAgent::start() {
    auto wanted = local_specification(request_);
    if (!wanted) {
        return Outcome::of(wanted.error());
    }
    if (auto secrets = read_secrets(*wanted, request_.values); !secrets) {
        return Outcome::of(secrets.error());
    }
    const auto before = observe(*wanted);
    if (before && before->presence == Presence::ours &&
        target::differences(*wanted, *before).empty()) {
        return serving(*wanted);
    }
    // Only here: the monitor must accept a target that started before the file came or went.
    if (std::error_code absent; adapters_.engine.name() == "lio" && !wanted->alua &&
                                std::filesystem::exists(kept_fua_file, absent)) {
        wanted->lun_attributes.emplace("emulate_fua_write", "1");
    }
    if (auto started = export_luns(*wanted); !started) {
        return Outcome::of(started.error());
    }
    log::info("{} is exported by {}{}", wanted->iqn, adapters_.engine.name(),
              request_.values.is_set("implementation")
                  ? ""
                  : (adapters_.engine.name() == "lio"
                         ? " (implementation is not set, and this kernel supports LIO)"
                         : " (implementation is not set, and this kernel has no LIO)"));
    if (adapters_.engine.name() == "lio") {
        tell_of_unreadable_proof(*wanted);
    }
    adapters_.progress("verifying the result");
    const auto after = observe(*wanted);
    if (!after) {
        return undone(wanted->iqn, Outcome::of(after.error()));
    }
    const auto all = after->presence == Presence::ours
                         ? target::differences(*wanted, *after)
                         : std::vector<std::string>{"the target does not exist"};
    if (!all.empty()) {
        return undone(wanted->iqn, differs(all));
    }
    adapters_.backing.remember(*wanted);
    for (const target::Portal& portal : absent(*wanted)) {
        log::warning("{}; initiators cannot connect until it is added", absence_of(portal));
    }
    return serving(*wanted);
}

Status TargetAgent::serve_grants(const target::Specification& wanted) {
    return adapters_.grants != nullptr ? adapters_.grants->keep_running(wanted) : Status();
}

Outcome TargetAgent::serving(const target::Specification& wanted) {
    guard_logins(wanted);
    if (const auto served = serve_grants(wanted); !served) {
        log::error("{}", served.error().message);
    }
    return Outcome::ok();
}

Status TargetAgent::export_luns(target::Specification wanted) {
    TRY(adapters_.gate != nullptr ? adapters_.gate->stop(request_.deadline) : Status());
    if (adapters_.grants != nullptr) {
        adapters_.progress("reading the grant record");
        TRY(adapters_.grants->stop());
        TRY(adapters_.grants->load_access(wanted));
    }
    constexpr int tries = 3; // they may be at it still
    Status started;
    for (int i = 0; i < tries; ++i) {
        started = adapters_.engine.start(wanted, adapters_.progress);
        if (started || started.error().kind != ErrorKind::conflict ||
            !adapters_.free_mirrors(wanted)) {
            break;
        }
    }
    return started;
}

/// When this fails, Pacemaker stops the target and starts it.
Outcome TargetAgent::reload() {
    auto wanted = local_specification(request_);
    if (!wanted) {
        return Outcome::of(wanted.error());
    }
    if (const auto secrets = read_secrets(*wanted, request_.values); !secrets) {
        log::warning("{}", secrets.error().message); // as monitor says; LUNs need no password
    }
    const auto before = observe(*wanted);
    if (!before) {
        return Outcome::of(before.error());
    }
    if (before->presence != Presence::ours) {
        return Outcome::of(ExitCode::not_running, "the target is not running");
    }
    if (const auto ended = adapters_.grants != nullptr ? adapters_.grants->interrupt() : Status();
        !ended) {
        return Outcome::of(ended.error());
    }
    if (adapters_.gate != nullptr) { // otherwise it keeps watching the former LUNs
        static_cast<void>(adapters_.gate->interrupt(request_.deadline));
    }
    static_cast<void>(adapters_.free_mirrors(target::missing_luns(*wanted, *before)));
    if (const auto changed = adapters_.engine.change_luns(*wanted, *before, adapters_.progress);
        !changed) {
        return Outcome::of(changed.error());
    }
    adapters_.progress("verifying the result");
    const auto after = observe(*wanted);
    if (!after) {
        return Outcome::of(after.error());
    }
    if (const auto all = target::differences(*wanted, *after); !all.empty()) {
        return differs(all);
    }
    adapters_.backing.remember(*wanted);
    return serving(*wanted);
}

Outcome TargetAgent::undone(const std::string& iqn, Outcome failure) {
    if (const auto stopped = adapters_.engine.stop(iqn, adapters_.progress); !stopped) {
        failure.reason += "; rollback also failed: " + stopped.error().message;
    }
    return failure;
}

Outcome TargetAgent::stop() {
    const std::string& iqn = request_.values.text("iqn");
    if (auto valid = target::check_iscsi_name(iqn); !valid) {
        // start refuses it, so nothing runs under it; an error would cost every node its power.
        log::warning("nothing to stop: parameter iqn: {}", valid.error().message);
        return Outcome::ok();
    }
    if (const auto ended =
            adapters_.gate != nullptr ? adapters_.gate->stop(request_.deadline) : Status();
        !ended) {
        return Outcome::of(ended.error());
    }
    if (adapters_.grants != nullptr) {
        adapters_.progress("stopping the grant service");
        if (const auto ended = adapters_.grants->stop(); !ended) {
            return Outcome::of(ended.error());
        }
    }
    const Status stopped = adapters_.engine.stop(iqn, adapters_.progress);
    if (stopped && request_.values.text("alua_role") == "active") {
        follow_grants();
    }
    return ocf::outcome_of(stopped);
}

void TargetAgent::follow_grants() {
    auto wanted = local_specification(request_);
    if (wanted && adapters_.grants != nullptr && read_secrets(*wanted, request_.values)) {
        adapters_.grants->follow(*wanted);
    }
}

Outcome TargetAgent::validate() {
    auto wanted = specification_of(request_.values);
    if (!wanted) {
        return Outcome::of(wanted.error());
    }
    if (request_.check_level >= 10) {
        return ocf::outcome_of(read_secrets(*wanted, request_.values));
    }
    return Outcome::ok();
}

} // namespace twinsite::iscsi_target
