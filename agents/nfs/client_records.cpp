#include "agents/nfs/server.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>

#include <fmt/format.h>

namespace twinsite::nfs {

namespace {

Result<std::vector<std::string>> lost_hosts(const Host& host) {
    // in_ccm is a boolean before Pacemaker 2.1.7, and a time since.
    auto argv = cibadmin::query("/cib/status/node_state[@in_ccm='false' or @in_ccm='0']");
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

} // namespace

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
