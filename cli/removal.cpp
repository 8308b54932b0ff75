#include "cli/removal.hpp"

#include "cli/disks/unused.hpp"
#include "cli/edited_topology.hpp"
#include "cli/machines.hpp"
#include "cli/prediction.hpp"

#include <twinsite/config/topology_file.hpp>
#include <twinsite/deploy/volumes.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace twinsite::cli {

namespace {

constexpr unsigned settle_s = 300;

Result<std::string> without(std::string text, const Removal& removal) {
    if (removal.prepare) {
        text = TRY(removal.prepare(std::move(text)));
    }
    for (const std::string& name : removal.names) {
        text = TRY(
            config::remove_member(text, std::array<std::string_view, 2>{removal.section, name}));
    }
    return text;
}

Result<EditedTopology> edited_by(const Options& options, const Removal& removal) {
    return edit_topology(options.topology,
                         [&](const std::string& text) { return without(text, removal); });
}

/// What applying AFTER changes, and BEFORE would change as well, has nothing to do with what
/// leaves.
Status changes_nothing_else(const site::Topology& before, const site::Topology& after) {
    const auto live = TRY(cluster::open_configuration());
    const auto pending = changes_by(*live, before);
    if (!pending) {
        return {}; // an earlier run has taken a node out, which the cluster does not know any more
    }
    const auto wanted = TRY(changes_by(*live, after));
    const auto other =
        std::find_first_of(pending->begin(), pending->end(), wanted.begin(), wanted.end());
    return other == pending->end()
               ? Status()
               : fail(ErrorKind::conflict,
                      fmt::format("the cluster differs from the topology in other respects too "
                                  "({}); review \"twinsite plan\" and run \"twinsite apply\" first",
                                  site::to_text(*other)));
}

Status check_disks_may_leave(const site::Topology& before, const Removal& removal) {
    TRY(removal.disks.empty() ? Status() : prove_unused(before, removal.disks));
    return removal.delete_data ? prove_ours(removal.disks) : Status();
}

std::vector<deploy::Step> data_deletions(const site::Topology& before, const Removal& removal) {
    std::vector<deploy::Step> steps;
    if (removal.delete_data) {
        for (const NamedDisk& disk : removal.disks) {
            std::ranges::copy(deploy::deletion_steps(before, *disk.volume),
                              std::back_inserter(steps));
        }
    }
    return steps;
}

Status finish_removal(const Options& options, const site::Topology& before,
                      const Removal& removal) {
    TRY(removal.clean_up ? removal.clean_up() : Status());
    if (!removal.delete_data) {
        return {};
    }
    TRY(check_disks_may_leave(before, removal)); // minutes may have passed
    return Machines(options, before).take(data_deletions(before, removal));
}

} // namespace

Status try_removal(const Options& options, const site::Topology& before, const Removal& removal) {
    return changes_nothing_else(before, TRY(edited_by(options, removal)).topology);
}

Exit take_away(const Options& options, const site::Topology& before, const Removal& removal,
               bool yes) {
    const auto edited = edited_by(options, removal);
    const auto preview = edited.and_then(
        [&](const EditedTopology& after) { return put_topology(options, after.text, false); });
    if (!preview) {
        return report(options, preview.error(), Exit::findings);
    }
    if (const auto unused = check_disks_may_leave(before, removal); !unused) {
        return report(options, unused.error(), exit_for_error(unused.error()));
    }
    if (!yes) {
        for (const deploy::Step& step : data_deletions(before, removal)) {
            fmt::print(options.json ? stderr : stdout, "{}: would permanently {}\n", step.node,
                       step.what);
        }
        return run_plan(*preview);
    }
    if (const auto alone = changes_nothing_else(before, edited->topology); !alone) {
        return report(options, alone.error(), exit_for_error(alone.error()));
    }
    const Exit applied =
        run_apply(*preview, {.consent = {.yes = true, .allow_restarts = true, .wait_s = settle_s}});
    if (applied != Exit::fine) {
        return applied;
    }
    const auto done = finish_removal(options, before, removal).and_then([&] {
        return put_topology(options, edited->text, true);
    });
    return done ? run_sync(options, true)
                : report(options, done.error().in("not finished, run it again"), Exit::findings);
}

} // namespace twinsite::cli
