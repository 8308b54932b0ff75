// A change to the topology file, checked before anything comes of it.
#pragma once

#include "cli/command.hpp"
#include "cli/setup/stages.hpp"

#include <twinsite/base/result.hpp>

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::cli {

struct EditedTopology {
    std::string text;
    site::Topology topology;
};

using Edit = std::function<Result<std::string>(const std::string&)>;

/// The entry NAME of SECTION ("luns", "vms") becomes JSON.
Edit setting(std::string_view section, const std::string& name, const std::string& json);

/// What EDIT makes of the file. Errors: EDIT's; invalid_config when the result would be no usable
/// topology, or have an error that it did not have before.
Result<EditedTopology> edit_topology(const std::string& file, const Edit& edit);

/// The new file in its own place, or, to show what would be done, in a place that nobody reads.
/// Returns OPTIONS for the command that goes on from there.
Result<Options> put_topology(const Options& options, const std::string& text, bool for_good);

/// TEXT in a file that ends with this process. Returns its path.
Result<std::string> put_preview(const std::string& name, const std::string& text);

/// EDIT, and then a deployment of what is new; without YES both are only shown. The file stays as
/// it is when the machines are not fit for it. USE_DISKS: as DeployOptions'.
Exit add_and_deploy(const Options& options, const Edit& edit, bool yes,
                    std::vector<std::string> use_disks = {},
                    DeployUntil stage = DeployUntil::running);
/// The rest of one that is_unfinished().
Exit finish_addition(const Options& options, std::vector<std::string> use_disks = {});

/// This very command has changed the file, and then failed or was killed. It goes on from there,
/// instead of finding that what it adds exists, or that what it removes does not.
bool is_unfinished(const Options& options);
void mark_finished(const Options& options);
/// Error protocol: a newer release has recorded an unfinished command. That record is never
/// changed.
Status check_journal_version(const Options& options);

} // namespace twinsite::cli
