#include "agents/vm/settings.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/value_rules.hpp>
#include <twinsite/base/vm_conventions.hpp>
#include <twinsite/grant/domain.hpp>
#include <twinsite/hypervisor/migration_tuning.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <span>

namespace twinsite::vm {

namespace {

using hypervisor::ShutdownMode;

Status check_word(std::string_view parameter, std::string_view text, std::string_view also) {
    const bool fine = std::all_of(text.begin(), text.end(), [&](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               also.find(c) != std::string_view::npos;
    });
    if (!fine) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("parameter {}: \"{}\" contains invalid characters", parameter,
                                printable(text)));
    }
    return {};
}

Status check_uri(std::string_view parameter, std::string_view text) {
    return check_word(parameter, text, "%+-._:/?=&@[],~");
}

Status in_parameter(std::string_view parameter, const Status& rule) {
    return rule ? rule : fail(rule.error().in(fmt::format("parameter {}", parameter)));
}

Status check_paths(std::string_view parameter, std::span<const std::string> paths) {
    for (const std::string& path : paths) {
        TRY(in_parameter(parameter, value_rules::absolute_path(path)));
    }
    return {};
}

Status check_printable(std::string_view parameter, const std::string& text) {
    if (printable(text) != text) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("parameter {}: \"{}\" contains non-printable characters", parameter,
                                printable(text)));
    }
    return {};
}

/// Unset, or with what makes it one; libvirt says the rest.
Status check_has(std::string_view parameter, const std::string& text, std::string_view mark) {
    if (!text.empty() && text.find(mark) == std::string::npos) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("parameter {}: \"{}\" is not a URI: \"{}\" is missing", parameter,
                                printable(text), mark));
    }
    return {};
}

std::vector<std::string> as_list(const std::string& path) {
    return path.empty() ? std::vector<std::string>{} : std::vector<std::string>{path};
}

/// https://libvirt.org/drivers.html
constexpr auto drivers = std::to_array<std::string_view>(
    {"parallels", "qemu", "xen", "lxc", "ch", "test", "vbox", "openvz", "vz", "bhyve",
     "vmwareplayer", "vmwarews", "vmwarefusion", "esx", "gsx", "vpx", "hyperv"});

/// qemu guests are most of all, and a daemon of another name would be asked in vain.
Status check_hypervisor(const std::string& uri) {
    const std::string_view whole = std::string_view(uri).substr(0, uri.find('?'));
    if (whole.find(":/") == std::string_view::npos) {
        return fail(
            ErrorKind::invalid_config,
            fmt::format("parameter hypervisor: \"{}\" is not a libvirt URI", printable(uri)));
    }
    if (!names_driver(uri)) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("parameter hypervisor: \"{}\" does not name a libvirt driver",
                                printable(uri)));
    }
    const std::string_view path = whole.substr(whole.rfind('/'));
    if (uri.starts_with("qemu") && path != "/system" && path != "/session" && path != "/embed") {
        return fail(
            ErrorKind::invalid_config,
            fmt::format("parameter hypervisor: \"{}\" must end in /system, /session or /embed",
                        printable(uri)));
    }
    return {};
}

Status check(const Settings& settings) {
    TRY(in_parameter("config", value_rules::absolute_path(settings.config)));
    TRY(check_hypervisor(settings.hypervisor));
    if (!settings.state_folder.empty() && settings.force_stop) {
        return fail(ErrorKind::invalid_config,
                    "parameters snapshot and force_stop are mutually exclusive");
    }
    const MigrationSettings& migration = settings.migration;
    const std::vector<std::string> folder = as_list(settings.state_folder);
    const std::span<const std::string> command(settings.guest_check);
    const std::array<Status, 16> checks{
        grant::parse_targets(settings.grant_targets)
            .map([](const grant::Targets&) {})
            .map_error([](const Error& error) { return error.in("parameter grant_targets"); }),
        check_paths("grant_key_file", as_list(settings.grant_key_file)),
        check_paths("monitor_scripts", settings.monitor_scripts),
        command.empty() ? Status{}
                        : in_parameter("guest_check", value_rules::guest_program(command[0])),
        check_paths("snapshot", folder),
        check_printable("revert_to", settings.revert_to),
        check_word("utilization_cpu_key", settings.utilization.cpu_key, "-._"),
        check_word("utilization_memory_key", settings.utilization.memory_key, "-._"),

        check_uri("hypervisor", settings.hypervisor),
        check_word("migration_transport", migration.transport, ""),
        in_parameter("migration_user", value_rules::uri_component(migration.user)),
        in_parameter("migration_network_suffix",
                     value_rules::uri_component(migration.network_suffix)),
        check_uri("remoteuri", migration.daemon_uri),
        check_uri("migrateuri", migration.memory_uri),
        check_has("remoteuri", migration.daemon_uri, "://"),
        check_has("migrateuri", migration.memory_uri, ":")};
    for (const Status& one : checks) {
        if (!one) {
            return one;
        }
    }
    return {};
}

/// A parallel connection avoids a crash in GnuTLS's TLS 1.3 rekeying. Only qemu supports one, and
/// not with post-copy, with every compression method or with a very low bandwidth limit.
/// With two, qemu 7.2 can stay in "cancelling" for good after an abort: when one fails, the other
/// exits without waking the migration thread (migration/multifd.c, multifd_send_thread).
bool wants_separate_stream(const Settings& settings) {
    const MigrationSettings& migration = settings.migration;
    return migration.tls && !migration.post_copy && migration.compression.empty() &&
           settings.hypervisor.starts_with("qemu") &&
           (migration.bandwidth_mib == 0 ||
            migration.bandwidth_mib >= hypervisor::parallel_bandwidth_step);
}

/// Not an error for other actions: the guest runs well until it is migrated.
Status validate_for_xen(const MigrationSettings& migration) {
    for (const auto& [name, used] : {std::pair{"migration_speed", migration.bandwidth_mib > 0},
                                     {"migration_downtime", migration.downtime_ms > 0},
                                     {"migration_max_downtime", migration.max_downtime_ms > 0},
                                     {"migration_connections", migration.connections > 1},
                                     {"migration_compression", !migration.compression.empty()},
                                     {"migration_tls", migration.tls},
                                     {"migration_auto_converge", migration.auto_converge},
                                     {"migration_postcopy", migration.post_copy},
                                     {"migration_unsafe", migration.unsafe}}) {
        if (used) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("parameter {} is not supported by libvirt's Xen driver", name));
        }
    }
    return {};
}

MigrationRoute route_of(const MigrationSettings& migration) {
    return {migration.transport, migration.user, migration.network_suffix};
}

std::string fill_in(std::string text, std::string_view node) {
    for (auto at = text.find("%n"); at != std::string::npos; at = text.find("%n", at)) {
        text.replace(at, 2, node);
        at += node.size();
    }
    return text;
}

} // namespace

Result<std::vector<ShutdownMode>> parse_shutdown_modes(std::string_view text) {
    std::vector<ShutdownMode> modes;
    for (const std::string& word : split(text, ", \t")) {
        bool known = false;
        for (const auto mode : {ShutdownMode::agent, ShutdownMode::acpi, ShutdownMode::initctl,
                                ShutdownMode::signal, ShutdownMode::paravirt}) {
            if (word == hypervisor::to_string(mode)) {
                known = true;
                if (std::find(modes.begin(), modes.end(), mode) == modes.end()) {
                    modes.push_back(mode);
                }
            }
        }
        if (!known) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("parameter shutdown_mode: \"{}\" is not one of agent, acpi, "
                                    "initctl, signal, paravirt",
                                    printable(word)));
        }
    }
    return modes;
}

Result<Settings> read_settings(const ocf::Request& request) {
    const ocf::Values& values = request.values;
    Settings settings = settings_as_given(values);
    settings.save_config |= settings.sync_config;
    if (settings.migration.compression == "none") {
        settings.migration.compression.clear();
    }
    if (!values.is_set("migration_connections")) {
        settings.migration.connections = 1;
        settings.migration.separate_stream = wants_separate_stream(settings);
    }
    if (!values.boolean("autoset_utilization_cpu")) {
        settings.utilization.cpu_key.clear();
    }
    if (!values.boolean("autoset_utilization_memory")) {
        settings.utilization.memory_key.clear();
    }
    settings.shutdown_modes = {ShutdownMode::agent, ShutdownMode::acpi};
    const bool lenient = request.action == "stop";
    const auto modes = parse_shutdown_modes(values.text("shutdown_mode"));
    if (modes) {
        settings.shutdown_modes = *modes;
    } else if (!lenient) {
        return fail(modes.error());
    } else {
        log::warning("{}; continuing with agent,acpi", modes.error().message);
    }
    if (settings.hypervisor.starts_with("xen")) {
        // Xen has no guest agent, and reports success for the power button that a PVH guest lacks.
        std::ranges::replace(settings.shutdown_modes, ShutdownMode::agent, ShutdownMode::automatic);
    }
    if (auto checked = check(settings); !checked && !lenient) {
        return fail(checked.error());
    }
    if (request.action == "validate-all" && settings.hypervisor.starts_with("xen")) {
        TRY(validate_for_xen(settings.migration));
    }
    return settings;
}

Result<std::string> daemon_uri_for(const Settings& settings, std::string_view node) {
    const MigrationSettings& migration = settings.migration;
    if (!migration.daemon_uri.empty()) {
        return fill_in(migration.daemon_uri, node);
    }
    const auto scheme_end = settings.hypervisor.find("://");
    if (scheme_end == std::string::npos) {
        return fail(ErrorKind::invalid_config,
                    "parameter remoteuri is needed for a hypervisor URI of this form");
    }
    const std::string scheme =
        settings.hypervisor.substr(0, settings.hypervisor.find_first_of("+:"));
    const auto path =
        std::min(settings.hypervisor.find('/', scheme_end + 3), settings.hypervisor.size());
    return route_of(migration).uri(scheme, node, settings.hypervisor.substr(path));
}

std::string memory_uri_for(const Settings& settings, std::string_view node) {
    const MigrationSettings& migration = settings.migration;
    if (!migration.memory_uri.empty()) {
        return fill_in(migration.memory_uri, node);
    }
    if (migration.network_suffix.empty() && migration.port == 0) {
        return {};
    }
    const std::string host = route_of(migration).host(node);
    return migration.port == 0 ? "tcp://" + host : fmt::format("tcp://{}:{}", host, migration.port);
}

bool names_driver(std::string_view uri) {
    const auto scheme = uri.substr(0, uri.find_first_of("+:"));
    return std::find(drivers.begin(), drivers.end(), scheme) != drivers.end();
}

} // namespace twinsite::vm
