// What one action of the agent works with.
#pragma once

#include "agents/vm/grace_periods.hpp"
#include "agents/vm/judge.hpp"
#include "agents/vm/migration_file.hpp"
#include "agents/vm/newest_data.hpp"
#include "agents/vm/resource_identity.hpp"
#include "agents/vm/settings.hpp"
#include "ocf/agent.hpp"

#include <twinsite/grant/client.hpp>
#include <twinsite/hypervisor/hypervisor.hpp>
#include <twinsite/hypervisor/storage_probe.hpp>
#include <twinsite/process/command.hpp>

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::multipath {
struct Host;
}

namespace twinsite::vm {

using hypervisor::Definition;
using hypervisor::DomainIdentity;

/// What the agent works with; all of it outlives the agent.
struct Adapters {
    hypervisor::Hypervisor& hypervisor;
    hypervisor::Migrator& migrator;
    hypervisor::GuestAgent& guest_agent;
    hypervisor::Maintenance& maintenance;
    hypervisor::GuestProcesses& processes;
    hypervisor::StorageProbe& storage;
    process::CommandRunner& commands;
    Clock& clock;
    std::filesystem::path note_folder;
    std::filesystem::path network_folder = "/sys/class/net";
    grant::Client* grants = nullptr; ///< null: the network
    std::filesystem::path domain_log_directory = "/var/log/libvirt/qemu";
    const multipath::Host* multipath = nullptr; ///< null: this host has no multipath LUNs
    /// The agent's program. Without it, the agent does not follow or influence Pacemaker's plans.
    std::filesystem::path program{};
    bool arbitrated = false; ///< the isolation policy
    /// What a recurring monitor reports if it runs out of time. No value lets it time out.
    std::function<void(std::optional<ocf::ExitCode>)> fall_back_on =
        [](std::optional<ocf::ExitCode>) {};
};

/// The adapters, what was asked for, and the notes that this host keeps of the resource.
struct Context : Adapters {
    const ocf::Request& request;
    Settings settings;
    IdentityNote note{note_folder, request.resource()};
    MigrationFile migration{note_folder, request.resource()};
    NewestDataNote newest{note_folder, request.resource()};
    StorageLossNote loss{note_folder, request.resource()};
    HealthNote health{note_folder, request.resource()};
};

/// A side matter of an action takes no more than a quarter of its time.
[[nodiscard]] Deadline briefly(const Context& context);

/// DEADLINE, or as long as one answer of the daemon may take.
[[nodiscard]] Deadline soon(const Context& context, const Deadline& deadline);

/// One of Pacemaker's programs.
[[nodiscard]] std::string tool(const Context& context, const char* name);

/// crm_resource on this resource, with these further arguments.
Status change_resource(const Context& context, std::vector<std::string> arguments);

// What libvirt and the process table say of a domain.

[[nodiscard]] Observation observe(const Context& context, const DomainIdentity& identity,
                                  const Deadline& deadline);

/// The domain as it runs, which its file may not say. Errors: the daemon's.
[[nodiscard]] Result<Definition> running_definition(const Context& context,
                                                    const DomainIdentity& identity,
                                                    const Deadline& deadline);

/// The name of another resource's guest that runs here with this UUID, since its file was
/// copied; "" when there is none, or when it has this guest's disks.
[[nodiscard]] std::string copied_from(const Context& context, const DomainIdentity& identity);

/// Look until the verdict is neither settling nor, with DAEMON_TOO, given without the daemon.
[[nodiscard]] Observation observe_settled(const Context& context, const DomainIdentity& identity,
                                          const Deadline& deadline, bool daemon_too);

} // namespace twinsite::vm
