#include "cli/command_lock.hpp"

#include "cli/fleet.hpp"
#include "cli/local_node.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/config/topology_file.hpp>

#include <fmt/format.h>

namespace twinsite::cli {

namespace {

constexpr std::string_view busy = "busy\n";
constexpr Milliseconds to_answer{30000};

Result<FileDescriptor> lock_beside(const Options& options) {
    return try_lock_file(options.topology + ".lock");
}

bool is_held(const Result<FileDescriptor>& lock) {
    return !lock && lock.error().kind == ErrorKind::conflict;
}

Error busy_on(const std::string& node) {
    return {ErrorKind::conflict,
            fmt::format("another twinsite command is changing the cluster: wait until it has ended "
                        "(\"pgrep -a twinsite\" on {})",
                        node)};
}

Status ask_others(const site::Topology& topology) {
    std::map<std::string, deploy::Errand> errands;
    for (const site::Node& node : topology.nodes) {
        errands[node.name].run = {.argv = {"twinsite", "busy"}, .input = {}};
    }
    errands.erase(own_name());
    for (const auto& [node, answer] : ask_each(errands, to_answer)) {
        if (answer && answer->output.out == busy) {
            return fail(busy_on(node));
        }
    }
    return {};
}

} // namespace

Result<FileDescriptor> lock_cluster(const Options& options) {
    const auto loaded = config::load_topology(options.topology);
    const bool on_a_node =
        loaded && loaded->topology && loaded->topology->node(own_name()) != nullptr;
    auto lock = lock_beside(on_a_node ? Options() : options); // where the others look
    if (is_held(lock)) {
        return fail(busy_on(own_name()));
    }
    if (on_a_node) {
        TRY(ask_others(*loaded->topology));
    }
    // Where no lock can be made no file can be changed either, and the command says so.
    return lock ? std::move(*lock) : FileDescriptor();
}

Exit run_busy() {
    fmt::print("{}", is_held(lock_beside(Options())) ? busy : "");
    return Exit::fine;
}

} // namespace twinsite::cli
