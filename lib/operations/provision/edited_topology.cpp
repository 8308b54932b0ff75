
#include <twinsite/base/file.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/edited_topology.hpp>
#include <twinsite/operations/kept_hosts.hpp>
#include <twinsite/operations/machines.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/move.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

std::vector<site::Finding> topology_errors(const site::Topology& topology) {
    auto findings = site::check(topology);
    std::erase_if(findings, [](const site::Finding& finding) {
        return finding.severity != site::Severity::error;
    });
    return findings;
}

} // namespace

Edit setting(const std::vector<std::string>& path, const std::string& json) {
    return [=](const std::string& text) {
        return config::set_member(text, std::vector<std::string_view>(path.begin(), path.end()),
                                  json);
    };
}

Edit removing(const std::vector<std::string>& path) {
    return [=](const std::string& text) {
        return config::remove_member(text, std::vector<std::string_view>(path.begin(), path.end()));
    };
}

Edit in_sequence(std::vector<Edit> edits) {
    return [edits = std::move(edits)](std::string text) -> Result<std::string> {
        for (const Edit& edit : edits) {
            text = TRY(edit(text));
        }
        return text;
    };
}

Edit keeping_hosts(Environment& env, Edit edit) {
    const auto reported = std::make_shared<bool>(false);
    return
        [&env, edit = std::move(edit), reported](const std::string& text) -> Result<std::string> {
            std::string edited = TRY(edit(text));
            const auto before = TRY(config::parse_topology(text)).topology;
            const auto after = TRY(config::parse_topology(edited)).topology;
            if (!before || !after) {
                return edited;
            }
            const site::Topology kept = site::with_hosts_kept(*before, *after);
            std::vector<config::MemberEdit> hosts;
            for (std::size_t i = 0; i < kept.vms.size(); ++i) {
                if (const site::Vm& vm = kept.vms[i]; vm.host != after->vms[i].host) {
                    hosts.push_back({{"vms", vm.name, "host"}, fmt::format("\"{}\"", vm.host)});
                }
            }
            const std::size_t errors = hosts.empty() ? 0 : topology_errors(kept).size();
            if (hosts.empty() || (errors > 0 && errors > topology_errors(*after).size())) {
                return edited;
            }
            if (!std::exchange(*reported, true)) {
                env.reporter.note(fmt::format(
                    "To avoid needless migrations, this sets \"host\" for {} VM{} in the topology.",
                    hosts.size(), hosts.size() == 1 ? "" : "s"));
            }
            return config::edit_members(edited, hosts);
        };
}

Result<EditedTopology> edit_topology(const Environment& env, const Edit& edit) {
    const std::string before = TRY(read_topology_text(env));
    std::string after = TRY(edit(before));
    auto loaded = TRY(config::parse_topology(after));
    if (!loaded.topology) {
        const site::Finding& first = loaded.findings.front();
        return fail(ErrorKind::invalid_config, fmt::format("{}: {}", first.where, first.problem));
    }
    const auto errors = topology_errors(*loaded.topology);
    const auto old = errors.empty() ? std::nullopt : TRY(config::parse_topology(before)).topology;
    const auto known = old ? topology_errors(*old) : std::vector<site::Finding>();
    for (const site::Finding& finding : errors) {
        if (std::ranges::none_of(known, [&](const site::Finding& each) {
                return each.code == finding.code && each.where == finding.where;
            })) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("{} [{}]", finding.problem, finding.code));
        }
    }
    return EditedTopology{std::move(after), *std::move(loaded.topology)};
}

Step commit_step(Environment& env, std::string name, Edit edit) {
    auto commit = [&env, edit = std::move(edit)]() -> Status {
        const EditedTopology edited = TRY(edit_topology(env, edit));
        // If the file was copied here manually, only the other nodes know its generation.
        const auto records = TRY(compare_topologies(env, edited.topology)).records;
        if (const auto own = records.find(env.node); own != records.end()) {
            TRY(replace_file(env.path(own->second.path), own->second.content, own->second.mode));
        }
        TRY(record_missed(env, edited.topology));
        return commit_topology(env, edited.text);
    };
    return {.node = env.node, .name = std::move(name), .run = std::move(commit)};
}

} // namespace twinsite::operations
