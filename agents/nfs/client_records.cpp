#include "agents/nfs/server.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

namespace twinsite::nfs {

namespace {

/// An idle client renews its lease after two thirds of it.
constexpr std::int64_t overdue_seconds = lease_time.count() * 2 / 3 + 2;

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

} // namespace

Status expire_fenced_hosts(const std::filesystem::path& clients, const Host& host) {
    std::optional<std::vector<std::string>> fenced;
    for (const std::filesystem::path& client : directory_entries(clients)) {
        const std::string info = read_file(client / "info").value_or("");
        const auto words = split(to_lower(client_field(info, "name:")), " /\"");
        if (words.empty() || !parse_integer(client_field(info, "seconds from last renew:"),
                                            overdue_seconds, INT64_MAX)) {
            continue;
        }
        if (!fenced) {
            fenced = TRY(lost_hosts(host, "[@expected='down']"));
        }
        const std::string name = words.back() + ".";
        if (std::ranges::any_of(
                *fenced, [&](const std::string& node) { return name.starts_with(node + "."); })) {
            TRY(write_attribute(client / "ctl", "expire\n"));
            log::notice("released the locks of {}, which is down", words.back());
        }
    }
    return {};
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
