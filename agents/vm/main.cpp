// ocf:twinsite:vm
#include "agents/vm/arbitration.hpp"
#include "agents/vm/keeper.hpp"
#include "agents/vm/own_attributes.hpp"
#include "agents/vm/settings.hpp"
#include "agents/vm/vm_agent.hpp"
#include "agents/vm/watched_paths.hpp"
#include "ocf/fallback_result.hpp"

#include <twinsite/guard/permit.hpp>
#include <twinsite/hypervisor/libvirt.hpp>
#include <twinsite/hypervisor/xen_domains.hpp>
#include <twinsite/multipath/host.hpp>
#include <twinsite/process/background.hpp>

#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <memory>

namespace {

using namespace twinsite;

std::filesystem::path own_program() {
    std::error_code unknown;
    const auto path = std::filesystem::read_symlink("/proc/self/exe", unknown);
    // After an upgrade, the link ends in " (deleted)".
    return path.parent_path() / "vm-agent";
}

/// Everything one action needs, kept alive as long as its table of actions.
class Assembly {
public:
    Assembly(const ocf::Request& request, vm::Settings settings)
        : libvirt_(settings.hypervisor, clock_)
        , processes_(guests_of(request, settings))
        , storage_(clock_)
        , agent_(request, std::move(settings),
                 {.hypervisor = libvirt_,
                  .migrator = libvirt_,
                  .guest_agent = libvirt_,
                  .maintenance = libvirt_,
                  .processes = *processes_,
                  .storage = storage_,
                  .commands = commands_,
                  .clock = clock_,
                  .note_folder = vm::note_directory(request.environment),
                  .multipath = &multipath_,
                  .program = own_program(),
                  .arbitrated = arbiter::is_in_charge(),
                  .fall_back_on = [timeout = request.timeout](std::optional<ocf::ExitCode> code) {
                      ocf::exit_before_timeout(code, timeout);
                  }}) {}

    vm::VmAgent& agent() { return agent_; }

private:
    std::unique_ptr<hypervisor::GuestProcesses> guests_of(const ocf::Request& request,
                                                          const vm::Settings& settings) {
        if (!hypervisor::is_local_xen(settings.hypervisor)) {
            return hypervisor::guest_processes_for(settings.hypervisor);
        }
        return std::make_unique<hypervisor::XenDomains>(
            commands_, clock_, request.deadline,
            [config = settings.config] { return vm::read_definition(config); });
    }

    SystemClock clock_;
    process::SystemCommandRunner commands_;
    hypervisor::Libvirt libvirt_;
    std::unique_ptr<hypervisor::GuestProcesses> processes_;
    hypervisor::SystemStorageProbe storage_;
    multipath::Host multipath_{commands_, clock_};
    vm::VmAgent agent_;
};

ocf::Outcome perform(const ocf::Request& given) {
    SystemClock clock;
    process::SystemCommandRunner runner;
    const auto completed = vm::with_own_attributes(given, runner, clock);
    if (!completed) {
        return ocf::Outcome::of(completed.error());
    }
    const ocf::Request& request = *completed;
    auto settings = vm::read_settings(request);
    if (!settings) {
        return ocf::Outcome::of(settings.error());
    }
    const auto permit = guard::StartPermit::for_action(request.action, request.resource());
    Assembly assembly(request, std::move(*settings));
    for (const auto& [name, act] : vm::action_table(assembly.agent())) {
        if (name == request.action) {
            return act();
        }
    }
    return ocf::Outcome::of(ocf::ExitCode::unimplemented);
}

ocf::Outcome perform_arbitrated(const ocf::Request& request) {
    return vm::with_arbitration(request, [&] { return perform(request); });
}

/// Started by a migration, whose environment it has. Returns when the keeper is running.
Status become_keeper(const std::string& task) {
    SystemClock clock;
    auto request =
        TRY(ocf::parse_request(vm::description(), "migrate_to", ocf::process_environment(), clock));
    auto settings = TRY(vm::read_settings(request));
    const Deadline action_end = request.deadline;
    request.deadline = Deadline::after(clock, std::chrono::days(7));
    const pid_t agent = ::getppid();
    const auto file = vm::keeper_file(vm::note_directory(request.environment), request.resource());
    return process::LockedBackground(file, clock).begin([&] {
        const log::Session session({.name = fmt::format("vm({})", request.instance),
                                    .use_stderr = false,
                                    .use_syslog = true});
        poll_until(clock, action_end, Milliseconds(50), [&] { return ::kill(agent, 0) != 0; });
        Assembly assembly(request, std::move(settings));
        vm::keep_guest(assembly.agent().context(), task);
        std::_Exit(EXIT_SUCCESS);
    });
}

} // namespace

int main(int argc, char** argv) {
    if (argc == 3 && argv[1] == vm::keeper_verb) {
        const Status began = become_keeper(argv[2]);
        if (!began) {
            fmt::print(stderr, "{}\n", began.error().message);
        }
        return began ? EXIT_SUCCESS : EXIT_FAILURE;
    }
    const int code = ocf::run(vm::description(), argc, argv, [](const ocf::Request& request) {
        return ocf::ActionTable{
            {request.action, [&request] { return perform_arbitrated(request); }}};
    });
    // A call that hangs in libvirt may be left behind on its thread: nothing is torn down under it.
    std::fflush(nullptr);
    std::_Exit(code);
}
