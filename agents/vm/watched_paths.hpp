// twinsited never touches a guest's files and block devices, because they may hang. So a full
// monitor lists them, and the front end reads them before it accepts the daemon's answer.
#pragma once

#include "ocf/request.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/probe/path.hpp>

#include <algorithm>

namespace twinsite::vm {

[[nodiscard]] inline std::filesystem::path note_directory(const ocf::Environment& environment) {
    const auto given = environment.find("HA_RSCTMP");
    return given == environment.end() ? "/run/twinsite" : given->second;
}

class WatchedPaths {
public:
    explicit WatchedPaths(const ocf::Environment& environment)
        : file_(note_directory(environment) /
                ("vm-" + ocf::value_in(environment, "OCF_RESOURCE_INSTANCE") + ".paths")) {}

    [[nodiscard]] Status write(const std::vector<std::string>& paths) const {
        if (paths.empty()) {
            remove_file(file_);
            return {};
        }
        TRY(make_state_folder(file_.parent_path()));
        return replace_file(file_, "version 1\n" + join(paths, separator), 0600);
    }

    [[nodiscard]] bool respond() const {
        const auto text = read_file(file_);
        if (!text) {
            return text.error().kind == ErrorKind::not_found;
        }
        const SystemClock clock;
        const Deadline deadline = Deadline::after(clock, timeout);
        const auto list = skip_version_line(*text, file_.string());
        return list && std::ranges::all_of(split(*list, separator), [&](const std::string& path) {
                   return probe::check_responsive(path, deadline.left(clock)).has_value();
               });
    }

private:
    static constexpr std::string_view separator{"\0", 1};
    /// Short, because the full monitor that follows a failure counts its time from its own start.
    static constexpr Milliseconds timeout{500};

    std::filesystem::path file_;
};

} // namespace twinsite::vm
