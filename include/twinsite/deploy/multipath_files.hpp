// The multipath and udev configuration of a VM host, next to the administrator's own. Pure.
#pragma once

#include <twinsite/deploy/preflight.hpp>

#include <map>
#include <set>
#include <string>
#include <vector>

namespace twinsite::deploy {

inline constexpr const char* multipath_main_file = "/etc/multipath.conf";
inline constexpr const char* multipath_directory = "/etc/multipath/conf.d/";

NodeFile multipath_daemon_file();
NodeFile multipath_udev_file();

struct MultipathHost {
    std::string node{};
    std::map<std::string, std::string> files{}; ///< the contents, by path
    bool daemon_runs = false;

    [[nodiscard]] bool has(const NodeFile& file) const {
        return files.contains(file.path) && files.at(file.path) == file.content;
    }
};

/// Names each foreign file. It is an error if the files above would replace it, override one of
/// its settings or be overridden by it, or if it excludes one of the volumes WWIDS.
std::vector<Check> check_multipath_files(const MultipathHost& host,
                                         const std::set<std::string>& wwids);

} // namespace twinsite::deploy
