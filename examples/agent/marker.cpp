// ocf:example:marker keeps a file on the node where it runs. Copy it to begin an agent of your own.
#include "ocf/agent.hpp"

#include <twinsite/base/file.hpp>

#include <system_error>

namespace {

using namespace twinsite;
using ocf::ExitCode;
using ocf::Outcome;

/// Yields the metadata, the defaults, and the validation of every parameter.
const ocf::Description description{
    .name = "marker",
    .shortdesc = "Keeps a file on the active node",
    .longdesc = "Creates a file on start and removes it on stop, so that scripts can tell which "
                "node is active. A file with other content is left alone.",
    .parameters = {{.name = "path",
                    .shortdesc = "Path of the file",
                    .longdesc = "Absolute path of the file. Its directory must exist.",
                    .required = true,
                    .unique_group = "file",
                    .identity = true}},
    .actions = {{.name = "start", .timeout = 20},
                {.name = "stop", .timeout = 20},
                {.name = "monitor", .timeout = 20, .interval = 10},
                {.name = "validate-all", .timeout = 20}}};

struct Marker {
    std::filesystem::path path;
    std::string content;

    [[nodiscard]] Status validate() const {
        return path.is_absolute() ? Status()
                                  : fail(ErrorKind::invalid_config, "path must be absolute");
    }

    /// An unreadable file is an error, and never "not running".
    [[nodiscard]] Result<bool> is_running() const {
        const auto found = read_file(path);
        if (!found && found.error().kind != ErrorKind::not_found) {
            return fail(found.error());
        }
        return found == content;
    }

    [[nodiscard]] Status start() const {
        TRY(validate());
        std::error_code ignored;
        if (TRY(is_running())) {
            return {};
        }
        return std::filesystem::exists(path, ignored)
                   ? fail(ErrorKind::conflict, path.string() + " exists with other content")
                   : replace_file(path, content);
    }

    [[nodiscard]] Status stop() const {
        if (TRY(is_running())) {
            remove_file(path);
        }
        const bool remains = TRY(is_running());
        return remains ? fail(ErrorKind::conflict, "cannot remove " + path.string()) : Status();
    }

    [[nodiscard]] Outcome monitor() const {
        const auto running = is_running();
        return !running ? Outcome::of(running.error())
                        : Outcome::of(*running ? ExitCode::success : ExitCode::not_running);
    }
};

ocf::ActionTable actions(const ocf::Request& request) {
    const Marker marker{request.values.text("path"), std::string(request.resource()) + "\n"};
    return {{"start", [=] { return ocf::outcome_of(marker.start()); }},
            {"stop", [=] { return ocf::outcome_of(marker.stop()); }},
            {"monitor", [=] { return marker.monitor(); }},
            {"validate-all", [=] { return ocf::outcome_of(marker.validate()); }}};
}

} // namespace

int main(int argc, char** argv) {
    return ocf::run(description, argc, argv, actions);
}
