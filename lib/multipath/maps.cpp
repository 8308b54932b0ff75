#include "lib/multipath/maps.hpp"

#include "lib/multipath/files.hpp"

#include <twinsite/multipath/configuration.hpp>

#include <fmt/format.h>

namespace twinsite::multipath {

namespace {

constexpr Milliseconds map_command_timeout{5000};

Result<std::string> run_map_command(const Host& host, std::vector<std::string> argv,
                                    const Deadline& deadline) {
    return host.runner.run_ok({std::move(argv), {}, {}},
                              deadline.within(host.clock, map_command_timeout));
}

/// Its exit code is 0 also for replies such as "timeout" and "blacklisted".
Status tell_multipathd(const Host& host, std::vector<std::string> argv, const Deadline& deadline,
                       std::string_view expected = "ok") {
    argv.insert(argv.begin(), "multipathd");
    const std::string reply = TRY(run_map_command(host, argv, deadline));
    if (!reply.starts_with(expected)) {
        return fail(ErrorKind::unreachable,
                    fmt::format("{}: {}", join(argv, " "), printable(trim(reply))));
    }
    return {};
}

/// Leaves time for dmsetup if multipathd hangs.
Deadline first_half(const Host& host, const Deadline& deadline) {
    return deadline.within(host.clock, deadline.left(host.clock) / 2);
}

} // namespace

Result<std::optional<Map>> map_of(const Host& host, const std::string& wwid) {
    const Paths devices = TRY(entries_in(host.root / "sys/block", "dm-"));
    for (const auto& device : devices) {
        const auto is_wanted = [&] {
            return attribute_text(device / "dm/uuid") == "mpath-" + wwid;
        };
        if (is_wanted()) {
            Map map{device.filename(), attribute_text(device / "dm/name"),
                    attribute_number(device / "size"), drops_flushes(device)};
            if (is_wanted()) { // otherwise the name may be another map's
                return map;
            }
        }
    }
    return std::nullopt;
}

bool is_open(const Host& host, const Map& map, const Deadline& deadline) {
    const auto count = run_map_command(
        host, {"dmsetup", "info", "--columns", "--noheadings", "--options=open", map.name},
        deadline);
    return !count || trim(*count) != "0";
}

Status check_queueing(const Host& host, const Map& map, const Deadline& deadline) {
    const std::string table = TRY(run_map_command(host, {"dmsetup", "table", map.name}, deadline));
    if (table.find("queue_if_no_path") == std::string::npos) {
        return fail(ErrorKind::not_installed,
                    fmt::format("multipathd does not queue I/O: check {}", daemon_file));
    }
    return {};
}

Status disable_queueing(const Host& host, const Map& map, const Deadline& deadline) {
    // Unless it is told, multipathd enables queueing again within a second.
    static_cast<void>(
        tell_multipathd(host, {"disablequeueing", "map", map.name}, first_half(host, deadline)));
    return run_map_command(host, {"dmsetup", "message", map.name, "0", "fail_if_no_path"}, deadline)
        .map([](const std::string&) {});
}

void try_to_remove(const Host& host, const Map& map, const Deadline& deadline) {
    if (!tell_multipathd(host, {"del", "map", map.name}, first_half(host, deadline))) {
        static_cast<void>(
            run_map_command(host, {"dmsetup", "remove", "--noudevsync", map.name}, deadline));
    }
}

Status permit_map(const Host& host, const std::string& wwid, const Deadline& deadline) {
    return run_map_command(host, {"multipath", "-a", wwid}, deadline).map([](const std::string&) {
    });
}

Status add_path(const Host& host, const std::string& disk, const Deadline& deadline) {
    return tell_multipathd(host, {"add", "path", disk}, deadline);
}

Status reload_map(const Host& host, const Map& map, const Deadline& deadline) {
    return tell_multipathd(host, {"reload", "map", map.name}, deadline);
}

Status resize_map(const Host& host, const Map& map, const Deadline& deadline) {
    return tell_multipathd(host, {"resize", "map", map.name}, deadline);
}

Status check_multipathd(const Host& host, const Deadline& deadline) {
    return tell_multipathd(host, {"show", "daemon"}, deadline, "pid ")
        .map_error([](const Error& error) { return error.in("multipathd is unavailable"); });
}

} // namespace twinsite::multipath
