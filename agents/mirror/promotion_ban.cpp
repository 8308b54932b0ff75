#include "agents/mirror/promotion_ban.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <random>

namespace twinsite::mirror {

namespace {

constexpr int no_such_object = 105; // CRM_EX_NOSUCH, crm/common/results.h

/// The value of NAME in the first element of XML with our id.
std::string attribute(std::string_view xml, std::string_view name) {
    const std::string key = fmt::format(" {}=\"", name);
    const auto begin = xml.find(key);
    const auto end = begin == std::string_view::npos ? begin : xml.find('"', begin + key.size());
    return end == std::string_view::npos
               ? std::string()
               : std::string(xml.substr(begin + key.size(), end - begin - key.size()));
}

} // namespace

std::string ban_key(std::string_view resource, std::string_view node) {
    return fmt::format("{}-on-{}", resource, node);
}

std::string ban_id(std::string_view resource) {
    return fmt::format("twinsite-mirror-fence-{}", resource);
}

bool plain_name(std::string_view text) {
    return !text.empty() && std::all_of(text.begin(), text.end(), [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               c == '_' || c == '-' || c == '.';
    });
}

Ban new_ban(std::string node) {
    std::random_device source;
    std::uniform_int_distribution<int> below_infinity(1'000'001, 2'000'000'000);
    return {std::move(node), fmt::format("-{}", below_infinity(source))};
}

Status place_ban(std::string_view resource, std::string_view clone, const Ban& ban,
                 process::CommandRunner& runner, const Deadline& deadline) {
    if (!plain_name(resource) || !plain_name(clone) || !plain_name(ban.node)) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("cannot create a constraint for \"{}\" and \"{}\"",
                                printable(clone), printable(ban.node)));
    }
    std::string xml =
        fmt::format(R"(<rsc_location id="{}" rsc="{}" node="{}" role="Promoted" score="{}"/>)",
                    ban_id(resource), clone, ban.node, ban.score);
    return runner
        .run_ok({{"cibadmin", "--create", "--scope=constraints", "--xml-pipe"}, std::move(xml), {}},
                deadline)
        .map([](const std::string&) {});
}

Status renew_ban(std::string_view resource, const Ban& ban, process::CommandRunner& runner,
                 const Deadline& deadline) {
    if (!plain_name(resource)) {
        return fail(ErrorKind::invalid_config, "the mirror name is invalid");
    }
    std::string xml =
        fmt::format(R"(<rsc_location id="{}" score="{}"/>)", ban_id(resource), ban.score);
    return runner
        .run_ok({{"cibadmin", "--modify", "--scope=constraints", "--xml-pipe"}, std::move(xml), {}},
                deadline)
        .map([](const std::string&) {});
}

Status lift_ban(std::string_view resource, const Ban& ban, process::CommandRunner& runner,
                const Deadline& deadline) {
    if (!plain_name(resource) || !plain_name(ban.node) || !plain_name(ban.score)) {
        return fail(ErrorKind::invalid_config,
                    "the name of the mirror or the banned node is invalid");
    }
    // Deleting what is not there succeeds.
    return runner
        .run_ok({{"cibadmin", "--delete", "--xpath",
                  fmt::format("//rsc_location[@id='{}' and @node='{}' and @score='{}']",
                              ban_id(resource), ban.node, ban.score)},
                 {},
                 {}},
                deadline)
        .map([](const std::string&) {});
}

Result<std::optional<Ban>> read_ban(std::string_view resource, std::string_view node,
                                    process::CommandRunner& runner, const Deadline& deadline,
                                    const std::function<bool()>& in_vain) {
    if (!plain_name(resource) || (!node.empty() && !plain_name(node))) {
        return fail(ErrorKind::invalid_config, "the mirror name or node name is invalid");
    }
    std::vector<std::string> argv{"cibadmin", "--query", "--timeout=3"};
    if (!node.empty()) {
        argv.push_back(fmt::format("--node={}", node));
    }
    argv.insert(argv.end(), {"--xpath", fmt::format("//rsc_location[@id='{}']", ban_id(resource))});
    const auto said = runner.run(
        {.argv = std::move(argv), .input = {}, .environment = {}, .in_vain = in_vain}, deadline);
    if (said && said->exit_code == no_such_object) {
        return std::optional<Ban>();
    }
    if (!said || !said->ok()) {
        return fail(ErrorKind::unreachable, said ? said->error_text() : said.error().message);
    }
    Ban ban{attribute(said->out, "node"), attribute(said->out, "score")};
    if (!plain_name(ban.node) || !plain_name(ban.score)) {
        return fail(ErrorKind::protocol,
                    fmt::format("{} was modified outside twinsite", ban_id(resource)));
    }
    return std::optional(std::move(ban));
}

bool has_resyncs_ahead(const Observation& seen) {
    const auto several = [](const auto& volumes) {
        return std::ranges::count_if(
                   volumes, [](const auto& each) { return each.disk == Disk::inconsistent; }) > 1;
    };
    return several(seen.volumes) || (seen.peers.size() == 1 && several(seen.peers.front().volumes));
}

Result<bool> lift_ban_when_whole(std::string_view resource, const std::string& node,
                                 LocalReplica& mirror, process::CommandRunner& runner, Clock& clock,
                                 const Deadline& deadline) {
    const auto ban = TRY(read_ban(resource, "", runner, deadline));
    if (!ban || ban->node != node) {
        return false;
    }
    // The kernel calls its handler a moment before it shows the new state.
    bool whole = false;
    poll_until(clock, deadline.within(clock, Milliseconds(3000)), Milliseconds(100), [&] {
        const auto seen = mirror.observe(deadline);
        whole = seen && vouches_for(*seen, node);
        return whole || (seen && has_resyncs_ahead(*seen));
    });
    if (!whole) {
        return fail(ErrorKind::conflict, "the mirror is not in sync");
    }
    return lift_ban(resource, *ban, runner, deadline).map([] { return true; });
}

} // namespace twinsite::mirror
