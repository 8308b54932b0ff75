#include "cli/commands.hpp"
#include "cli/edited_topology.hpp"
#include "cli/removal.hpp"

#include <fmt/format.h>

namespace twinsite::cli {

Exit run_vm_remove(const Options& options, const RemoveOptions& remove) {
    if (is_unfinished(options)) {
        return run_sync(options, true);
    }
    if (remove.again != remove.name) {
        return report(
            options,
            {ErrorKind::invalid_config,
             fmt::format("--confirm {} does not match the name {}", remove.again, remove.name)},
            Exit::usage);
    }
    const auto loaded = load(options);
    return loaded.topology ? take_away(options, *loaded.topology,
                                       {.section = "vms", .names = {remove.name}}, remove.yes)
                           : loaded.exit;
}

} // namespace twinsite::cli
