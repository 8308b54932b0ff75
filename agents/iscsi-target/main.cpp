#include "agents/iscsi-target/engine_choice.hpp"
#include "agents/iscsi-target/grant_service.hpp"
#include "agents/iscsi-target/login_gate.hpp"
#include "agents/iscsi-target/reserving_engine.hpp"
#include "agents/iscsi-target/settings.hpp"
#include "agents/iscsi-target/target_agent.hpp"
#include "agents/iscsi-target/worker.hpp"

#include <twinsite/base/service_addresses.hpp>
#include <twinsite/block/holders.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/stop_guard.hpp>
#include <twinsite/process/service.hpp>
#include <twinsite/target/alua.hpp>
#include <twinsite/target/lio.hpp>
#include <twinsite/target/silence.hpp>
#include <twinsite/target/tgt.hpp>

#include <algorithm>

namespace {

using namespace twinsite;
using iscsi_target::TargetAgent;
using iscsi_target::WorkFiles;

constexpr const char* run_directory = "/run/twinsite/iscsi-target";

/// Where `implementation` is not set. Only a start has to know: the kernel's list of modules is
/// long.
bool prefers_lio(const ocf::Request& request) {
    return request.action != "start" || request.values.is_set("implementation") ||
           target::kernel_offers_lio();
}

ocf::Request with_deadline(ocf::Request request, const Clock& clock) {
    request.deadline = iscsi_target::own_deadline(request, clock);
    return request;
}

/// Everything one request needs. It lives until the process ends.
struct Assembly {
    explicit Assembly(const ocf::Request& asked)
        : request(with_deadline(asked, clock))
        , support(runner, request.deadline)
        , tree(std::filesystem::path(target::lio_root))
        , kernel(tree, inspector, support, clock, request.deadline)
        , lio(kernel, support, request, runner, clock)
        , daemon(std::filesystem::path(target::tgt_socket), request.deadline)
        , tgt(daemon, inspector, clock, request.deadline,
              {request.values.text("tgt_bstype"), request.values.text("tgt_bsoflags")},
              run_directory)
        , either(prefers_lio(request) ? static_cast<target::Engine&>(lio) : tgt,
                 prefers_lio(request) ? static_cast<target::Engine&>(tgt) : lio,
                 {run_directory, request.values.text("iqn")})
        , network(runner, request.deadline, TWINSITE_LOGIN_CHECK) {}

    SystemClock clock;
    ocf::Request request;
    process::SystemCommandRunner runner;
    target::SystemLioSupport support;
    target::SystemConfigTree tree;
    target::SystemBackingInspector inspector;
    target::Lio kernel;
    iscsi_target::ReservingEngine lio;
    target::AluaEngine alua{{kernel, tree, inspector, support, runner, {clock, request.deadline}},
                            iscsi_target::is_standby_resource(request.values)
                                ? target::AluaRole::standby
                                : target::AluaRole::active};
    target::TgtSocket daemon;
    target::Tgt tgt;
    iscsi_target::EitherEngine either;
    iscsi_target::LoginCheck network;
    iscsi_target::SystemLocalAddresses addresses;
    iscsi_target::LocalBackingWatch backing{run_directory, inspector};
    iscsi_target::GrantService grants{request, run_directory, tree, clock};
    iscsi_target::LoginGate gate{run_directory, request.values.text("iqn"), tree, clock};
};

/// Whether ENGINE runs on this node; what does not run exports nothing. What cannot be told counts
/// as running.
bool runs(Assembly& assembly, const target::Engine& engine) {
    if (&engine == &assembly.lio || &engine == &assembly.alua) {
        return assembly.support.state() != target::LioState::absent;
    }
    return assembly.daemon.runs().value_or(true);
}

target::Engine& engine(Assembly& assembly) {
    if (assembly.request.values.is_set("alua_role")) {
        return assembly.alua;
    }
    const std::string& asked = assembly.request.values.text("implementation");
    if (!asked.empty()) {
        return asked == "lio" ? static_cast<target::Engine&>(assembly.lio) : assembly.tgt;
    }
    return assembly.either;
}

bool free_mirrors(Assembly& assembly, const target::Specification& wanted) {
    bool any = false;
    for (const target::Lun& lun : wanted.luns) {
        const auto backing = assembly.inspector.inspect(lun.path);
        if (!backing || !backing->mirror) {
            continue;
        }
        for (const std::string& name : block::remove_unused_mappings(
                 backing->device_number, assembly.runner, assembly.request.deadline)) {
            log::warning("removed the unused mapping {} on {} so that the LUN can be exported; "
                         "configure LVM and multipathd to ignore DRBD devices",
                         name, lun.path);
            any = true;
        }
    }
    return any;
}

/// Run ACTION here: it changes nothing.
ocf::Outcome look(Assembly& assembly, ocf::Outcome (TargetAgent::*action)()) {
    TargetAgent agent(assembly.request, {.engine = engine(assembly),
                                         .network = assembly.network,
                                         .addresses = assembly.addresses,
                                         .backing = assembly.backing,
                                         .progress = [](const std::string&) {},
                                         .grants = &assembly.grants,
                                         .gate = &assembly.gate});
    return (agent.*action)();
}

/// A node that has lost all fabrics must not keep the active role, unless its mirror decides that.
Status check_links(Assembly& assembly) {
    const ocf::Request& request = assembly.request;
    if (request.values.text("alua_role") != "active" ||
        !request.values.boolean("check_link_status")) {
        return {};
    }
    const auto portals = TRY(iscsi_target::local_specification(request)).portals;
    if (std::ranges::any_of(portals, [](const target::Portal& portal) {
            return service_addresses::is_watched(portal.address);
        })) {
        return {};
    }
    const Deadline patience = request.deadline.within(assembly.clock, Milliseconds(3000));
    const bool connected = poll_until(assembly.clock, patience, Milliseconds(100), [&] {
        const auto addresses = iscsi_target::connected_addresses();
        return !addresses || iscsi_target::absent_portals(portals, *addresses) != portals;
    });
    return connected ? Status()
                     : fail(ErrorKind::unreachable,
                            "no portal address is on an interface with a carrier");
}

/// In the background, because replacing a table waits while the mirror suspends I/O.
void adopt_grown_devices(Assembly& assembly, const FileDescriptor& lock) {
    const auto grown = iscsi_target::specification_of(assembly.request.values)
                           .and_then([&](const target::Specification& wanted) {
                               return assembly.alua.outgrown(wanted);
                           });
    if (grown && !grown->empty()) { // after a failure, the next monitor tries again
        log::info("resizing {} LUNs whose devices have grown", grown->size());
        static_cast<void>(process::run_in_background(
            lock, [&] { static_cast<void>(target::AluaEngine::grow(*grown)); }));
    }
}

/// Under the target's lock, because its other resource may be changing it.
ocf::Outcome monitor_alua(Assembly& assembly) {
    const ocf::Request& request = assembly.request;
    const auto files = WorkFiles::open(run_directory, request.values.text("iqn"));
    if (!files) {
        return ocf::Outcome::of(files.error());
    }
    const auto lock = files->lock(
        assembly.clock,
        request.deadline.within(assembly.clock, request.deadline.left(assembly.clock) / 2));
    if (!lock) { // that operation reports its own failure
        return ocf::Outcome::of(request.probe ? ocf::ExitCode::error : ocf::ExitCode::degraded,
                                lock.error().message);
    }
    ocf::Outcome outcome = look(assembly, &TargetAgent::monitor);
    if (ocf::is_running(outcome.code)) {
        if (const auto linked = check_links(assembly); !linked) {
            return ocf::Outcome::of(linked.error());
        }
        adopt_grown_devices(assembly, *lock);
    }
    return outcome;
}

/// Empty if the parameter is invalid.
std::vector<std::string> lun_paths(const ocf::Request& request) {
    const auto luns =
        target::parse_luns(request.values.text("luns")).value_or(std::vector<target::Lun>());
    std::vector<std::string> paths(luns.size());
    std::ranges::transform(luns, paths.begin(), &target::Lun::path);
    return paths;
}

ocf::Outcome monitor(Assembly& assembly) {
    assembly.inspector.look_once_at(lun_paths(assembly.request));
    return &engine(assembly) == &assembly.alua ? monitor_alua(assembly)
                                               : look(assembly, &TargetAgent::monitor);
}

ocf::Outcome run_guarded_stop(Assembly& assembly, const WorkFiles& files) {
    const ocf::Request& request = assembly.request;
    const mirror::StopGuard guard(
        lun_paths(request),
        [&](process::CommandRunner& /*runner*/, const TimeLimit& limit) {
            return target::silence_target(assembly.tree, request.values.text("iqn"), files.step(),
                                          limit);
        },
        request.deadline);
    return iscsi_target::run_worker(request, assembly.clock, assembly.runner, files);
}

/// Run ACTION in a second process, under the target's lock.
ocf::Outcome change(Assembly& assembly, ocf::Outcome (TargetAgent::*action)()) {
    const auto files = WorkFiles::open(run_directory, assembly.request.values.text("iqn"));
    if (!files) {
        return ocf::Outcome::of(files.error());
    }
    if (!iscsi_target::is_worker(assembly.request)) {
        return assembly.request.action == "stop"
                   ? run_guarded_stop(assembly, *files)
                   : iscsi_target::run_worker(assembly.request, assembly.clock, assembly.runner,
                                              *files);
    }
    const auto lock = files->lock(assembly.clock, assembly.request.deadline);
    if (!lock) {
        return ocf::Outcome::of(lock.error());
    }
    TargetAgent agent(
        assembly.request,
        {engine(assembly), assembly.network, assembly.addresses, assembly.backing,
         [&](const std::string& step) { files->note(step); },
         [&](const target::Specification& wanted) { return free_mirrors(assembly, wanted); },
         &assembly.grants, &assembly.gate});
    const bool explicitly = assembly.request.values.is_set("implementation");
    const iscsi_target::EngineNote note(run_directory, assembly.request.values.text("iqn"));
    if (explicitly && assembly.request.action == "start") {
        // For when the parameter is taken away.
        static_cast<void>(note.write(engine(assembly).name()));
    }
    ocf::Outcome outcome = (agent.*action)();
    files->forget_step();
    if (explicitly && assembly.request.action == "stop" && outcome.code == ocf::ExitCode::success) {
        note.forget();
    }
    return outcome;
}

ocf::Outcome start(Assembly& assembly) {
    const auto linked = check_links(assembly);
    return linked ? change(assembly, &TargetAgent::start) : ocf::Outcome::of(linked.error());
}

ocf::Outcome stop(Assembly& assembly) {
    if (!target::check_iscsi_name(assembly.request.values.text("iqn"))) {
        // It only says so, and no file can have that name.
        return look(assembly, &TargetAgent::stop);
    }
    // The usual case after a reboot.
    const target::Engine& asked = engine(assembly);
    const bool any = &asked == &assembly.either
                         ? runs(assembly, assembly.lio) || runs(assembly, assembly.tgt)
                         : runs(assembly, asked);
    if (!any) {
        return ocf::Outcome::ok();
    }
    return change(assembly, &TargetAgent::stop);
}

ocf::ActionTable make_agent(const ocf::Request& request) {
    const auto assembly = std::make_shared<Assembly>(request);
    return {{"start", [assembly] { return start(*assembly); }},
            {"stop", [assembly] { return stop(*assembly); }},
            {"reload-agent", [assembly] { return change(*assembly, &TargetAgent::reload); }},
            {"monitor", [assembly] { return monitor(*assembly); }},
            {"validate-all", [assembly] { return look(*assembly, &TargetAgent::validate); }}};
}

} // namespace

int main(int argc, char** argv) {
    twinsite::process::guard_secrets();
    return twinsite::ocf::run(twinsite::iscsi_target::description(), argc, argv, make_agent);
}
