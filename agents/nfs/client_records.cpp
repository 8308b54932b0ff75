#include "agents/nfs/server.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/datastore_layout.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string_view>

namespace twinsite::nfs {

namespace {

/// nfs-mount sends a request every 3 s.
constexpr std::int64_t overdue_seconds = 8;
constexpr std::int64_t idle_seconds = 20;

struct NfsClient {
    std::filesystem::path directory;
    std::string host;
    std::int64_t silent_seconds = 0;

    [[nodiscard]] bool is_overdue() const { return silent_seconds >= overdue_seconds; }
    /// A list that cannot be read may contain some.
    [[nodiscard]] bool has_locks() const {
        const auto states = read_file(directory / "states", 16 * default_file_limit);
        return !states || states->find("type: lock") != std::string::npos;
    }
    /// Either name may have a domain.
    [[nodiscard]] bool is_node(const std::string& node) const {
        const std::string name = to_lower(node) + ".";
        return (host + ".").starts_with(name) || name.starts_with(host + ".");
    }
};

/// CONDITION is a further XPath predicate.
Result<std::vector<std::string>> lost_hosts(const Host& host, const std::string& condition = {}) {
    // in_ccm is a boolean before Pacemaker 2.1.7, and a time since.
    auto argv =
        cibadmin::query("/cib/status/node_state[@in_ccm='false' or @in_ccm='0']" + condition);
    argv.emplace_back("--no-children");
    const auto output = TRY(host.runner.run({argv, {}, {}}, host.deadline));
    if (!output.ok() && output.exit_code != cibadmin::no_such_object) {
        return fail(ErrorKind::unreachable, output.error_text());
    }
    std::vector<std::string> names;
    for (const std::string_view line : lines(output.out)) {
        std::string name = to_lower(quoted_value(line, "uname"));
        if (!name.empty() && name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-") ==
                                 std::string::npos) {
            names.push_back(std::move(name));
        }
    }
    return names;
}

std::string_view client_field(std::string_view info, std::string_view label) {
    for (const std::string_view line : lines(info)) {
        if (line.starts_with(label)) {
            return trim(line.substr(label.size()));
        }
    }
    return {};
}

std::vector<NfsClient> read_clients(const std::filesystem::path& clients) {
    std::vector<NfsClient> all;
    for (const std::filesystem::path& client : directory_entries(clients)) {
        const std::string info = read_file(client / "info").value_or("");
        const auto words = split(to_lower(client_field(info, "name:")), " /\"");
        const auto silence =
            parse_integer(client_field(info, "seconds from last renew:"), 0, INT64_MAX);
        if (!words.empty() && silence) {
            all.push_back({client, words.back(), *silence});
        }
    }
    return all;
}

Status expire_client(const NfsClient& client, std::string_view why) {
    TRY(write_attribute(client.directory / "ctl", "expire\n"));
    if (!why.empty()) {
        log::notice("released the locks of {}, which {}", client.host, why);
    }
    return {};
}

} // namespace

Status expire_silent_hosts(const std::string& name, const std::filesystem::path& clients,
                           const Host& host) {
    const auto all = read_clients(clients);
    std::vector<NfsClient> holders;
    for (const NfsClient& client : all) {
        if (client.is_overdue() && client.has_locks()) {
            holders.push_back(client);
        } else if (client.silent_seconds >= idle_seconds) {
            TRY(expire_client(client, "")); // a grace period would wait for it
        }
    }
    if (holders.empty()) {
        return {};
    }
    // A new DC also expects the nodes that it has never seen to be down. Only fencing erases their
    // resource history.
    const auto fenced =
        lost_hosts(host, "[@expected='down' or @node_fenced > 0][not(lrm/*/lrm_resource)]");
    // If no host reaches the server, nobody needs the locks, and the other guests are better off.
    const attrd::Values reports =
        std::ranges::all_of(all, &NfsClient::is_overdue)
            ? attrd::Values()
            : attrd::values_of(datastore::stale_locks_attribute(name), host.runner, host.deadline)
                  .value_or(attrd::Values());
    for (const NfsClient& client : holders) {
        const auto report = std::ranges::find_if(
            reports, [&](const auto& each) { return client.is_node(each.first); });
        if (fenced && std::ranges::any_of(*fenced, std::bind_front(&NfsClient::is_node, client))) {
            TRY(expire_client(client, "is down"));
        } else if (report != reports.end()) {
            TRY(expire_client(client, "has given up a guest"));
            TRY(clear_stale_lock_report(name, report->first, host));
        }
    }
    return fenced.map([](const auto&) {});
}

Result<std::vector<std::string>> hosts_with_stale_locks(const std::string& name,
                                                        const std::filesystem::path& clients,
                                                        const Host& host) {
    const auto reports =
        TRY(attrd::values_of(datastore::stale_locks_attribute(name), host.runner, host.deadline));
    auto holders = reports.empty() ? std::vector<NfsClient>() : read_clients(clients);
    std::erase_if(holders, [](const NfsClient& client) { return !client.has_locks(); });
    std::vector<std::string> nodes;
    for (const auto& report : reports) {
        if (std::ranges::any_of(
                holders, [&](const NfsClient& client) { return client.is_node(report.first); })) {
            nodes.push_back(report.first);
        } else {
            TRY(clear_stale_lock_report(name, report.first, host));
        }
    }
    return std::ranges::any_of(holders, &NfsClient::is_overdue) ? std::vector<std::string>()
                                                                : nodes;
}

Status clear_stale_lock_report(const std::string& name, const std::string& node, const Host& host) {
    return attrd::PrivateAttribute{datastore::stale_locks_attribute(name), host.runner}.remove(
        node, host.deadline);
}

Status forget_lost_hosts(const std::filesystem::path& database, const Host& host) {
    const auto names = TRY(lost_hosts(host));
    if (names.empty()) {
        return {};
    }
    const std::vector<std::string> sqlite{"sqlite3", "-bail", "-init", "/dev/null", database};
    // An unfinished grace period starts again with the same clients.
    const std::string answer =
        TRY(host.output_of(sqlite, "SELECT iif(recovery = 0, current, recovery) FROM grace;\n"));
    const std::int64_t epoch = TRY(parse_integer(trim(answer), 1, INT64_MAX));
    std::string statements = "BEGIN;\n";
    for (const std::string& name : names) {
        // A Linux client calls itself "Linux NFSv4.2 [UNIQUIFIER/]HOSTNAME[.DOMAIN]".
        statements += fmt::format(
            "DELETE FROM \"rec-{:016x}\" WHERE lower(CAST(id AS TEXT)) || '.' GLOB '*[ /]{}.*';\n",
            epoch, name);
    }
    return host.run(sqlite, statements + "COMMIT;\n");
}

} // namespace twinsite::nfs
