// One truth on all nodes: files that differ are replaced, and what reads them is told.
#include "cli/command.hpp"
#include "cli/commands.hpp"
#include "cli/machines.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/deploy/sync.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::cli {

namespace {

/// By itself a file always seems to differ: drbdadm drops a resync-after that names another's.
deploy::Step among_the_others(const deploy::Step& alone) {
    deploy::Step step = deploy::ask_for_differences(alone.node);
    step.program.argv.back() = alone.program.argv.back();
    return step;
}

class Sync {
public:
    Sync(const Options& options, const site::Topology& topology)
        : options_(options)
        , topology_(topology)
        , machines_(options, topology) {}

    Exit run(bool yes) {
        if (const auto collected = machines_.collect_files(); !collected) {
            return report(options_, collected.error(), Exit::usage);
        }
        machines_.look(Machines::Scope::storage);
        const bool all_same = show_differences();
        for (const auto& [node, why] : machines_.silent()) {
            fmt::print(stderr, "{}: {}\n", node, why);
        }
        if (const auto harmless = plan(); !harmless) {
            return report(options_, harmless.error(), Exit::findings);
        }
        if (all_same && steps_.empty()) {
            machines_.progress().end("All reachable nodes have the same files.");
            return machines_.silent().empty() ? Exit::fine : Exit::findings;
        }
        for (const deploy::Step& step : steps_) {
            machines_.progress().would(step.node, join(step.program.argv, " "));
        }
        if (!yes) {
            machines_.progress().end("This is what would be done. Add --yes to do it.");
            return Exit::findings;
        }
        const auto done = machines_.write_files().and_then([&] { return machines_.take(steps_); });
        if (!done) {
            return report(options_, done.error().in("not finished, run it again"), Exit::findings);
        }
        return machines_.silent().empty() ? Exit::fine : Exit::findings;
    }

private:
    bool show_differences() const {
        bool all_same = true;
        for (const auto& [node, said] : machines_.reports()) {
            for (const std::string& path : said.differing) {
                machines_.progress().would(node, "write " + path);
                all_same = false;
            }
        }
        return all_same;
    }

    /// What has to be run for the files to count, also those that an interrupted run has written.
    /// Error: something would be interrupted.
    Status plan() {
        for (const auto& [node, said] : machines_.reports()) {
            if (const auto ours = deploy::check_membership(topology_, said); !ours) {
                return fail(ours.error().in(node));
            }
        }
        TRY(deploy::check_third_copies(topology_, machines_.reports()));
        for (const auto& [node, said] : machines_.reports()) {
            if (said.mirrors.empty()) {
                continue;
            }
            const auto differences = TRY(machines_.run(deploy::ask_for_differences(node)));
            const auto wanted = [this, &name = node](const auto& path) {
                return machines_.file(name, path);
            };
            for (const deploy::Rehearsal& each :
                 deploy::rehearsals(said, node, !trim(differences.out).empty(), wanted)) {
                const auto output =
                    TRY(machines_.run(each.is_new ? each.look : among_the_others(each.look)));
                TRY(deploy::judge_rehearsal(each, output, steps_));
            }
        }
        return plan_corosync();
    }

    /// Whether a node's Corosync has another file, or runs with other values than its file's.
    Result<bool> corosync_changes() {
        const auto* wanted = machines_.file(own_name(), deploy::corosync_file);
        for (const auto& [node, said] : machines_.reports()) {
            if (!said.cluster_runs) {
                continue;
            }
            if (machines_.differs(node, deploy::corosync_file)) {
                return true;
            }
            const auto in_force =
                TRY(machines_.run({.node = node,
                                   .what = "read Corosync's running configuration",
                                   .program = {.argv = {"corosync-cmapctl"}, .input = {}}}));
            if (in_force.ok() && !deploy::is_in_force(in_force.out, wanted->content)) {
                return true;
            }
        }
        return false;
    }

    /// It is told once, when all nodes have the new file, and tells the others.
    Status plan_corosync() {
        if (!TRY(corosync_changes())) {
            return {};
        }
        if (!machines_.silent().empty()) {
            return fail(ErrorKind::unreachable,
                        fmt::format("corosync.conf has changed, but {} is unreachable: all nodes "
                                    "must have the new file before Corosync reloads it",
                                    machines_.silent().begin()->first));
        }
        const auto old = read_file(deploy::corosync_file);
        const auto* wanted = machines_.file(own_name(), deploy::corosync_file);
        const std::string reason = deploy::why_not_reloadable(old ? *old : "", wanted->content);
        if (!reason.empty()) {
            return fail(ErrorKind::conflict, reason);
        }
        steps_.push_back({.node = own_name(),
                          .what = "reload Corosync's configuration",
                          .program = {.argv = {"corosync-cfgtool", "-R"}, .input = {}}});
        return {};
    }

    const Options& options_;
    const site::Topology& topology_;
    Machines machines_;
    std::vector<deploy::Step> steps_;
};

} // namespace

Exit run_sync(const Options& options, bool yes) {
    const auto loaded = load(options);
    return loaded.topology ? Sync(options, *loaded.topology).run(yes) : loaded.exit;
}

} // namespace twinsite::cli
