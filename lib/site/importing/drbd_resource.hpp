// One resource of DRBD's own configuration.
#pragma once

#include <twinsite/site/import.hpp>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site::importing {

struct DrbdVolume {
    std::string device;
    std::string alias; ///< another name that the file gives the device
    std::string disk;  ///< "none" for a member without a copy
    std::string metadata;

    friend bool operator==(const DrbdVolume&, const DrbdVolume&) = default;
};

struct DrbdHost {
    static constexpr std::int64_t no_id = -1;

    std::string name; ///< as DRBD calls it
    std::int64_t node_id = no_id;
    std::map<std::int64_t, DrbdVolume> volumes;
    std::string address;
    std::int64_t port = 0;

    [[nodiscard]] bool has_copy() const {
        return std::any_of(volumes.begin(), volumes.end(),
                           [](const auto& volume) { return volume.second.disk != "none"; });
    }
    friend bool operator==(const DrbdHost&, const DrbdHost&) = default;
};

using Options = std::map<std::string, std::string, std::less<>>; ///< "net protocol" to "C"

struct DrbdResource {
    std::string name;
    std::vector<DrbdHost> hosts;
    Options options;                  ///< its own
    Options common;                   ///< of the section common
    std::vector<std::string> follows; ///< the other resources in its "resync-after" options
    bool by_linstor = false;
    bool of_nine = false; ///< it has words that only DRBD 9 knows
    std::string fault;    ///< why no LUN can be made of it, "" for none
    bool used = false;

    [[nodiscard]] std::string option(std::string_view which) const {
        const auto own = options.find(which);
        const auto shared = common.find(which);
        return own != options.end()     ? own->second
               : shared != common.end() ? shared->second
                                        : std::string{};
    }
    /// The version of DRBD that it is written for; "" where several read it.
    [[nodiscard]] std::string version() const {
        const bool nine = of_nine || !option("net fencing").empty() ||
                          !option("net transport").empty() || !option("options quorum").empty();
        return nine ? "9" : !option("disk fencing").empty() ? "8.4" : "";
    }
    /// Others than the volume 0 that every resource has.
    [[nodiscard]] bool has_volumes() const {
        return std::any_of(hosts.begin(), hosts.end(), [](const DrbdHost& host) {
            return host.volumes.size() != 1 || !host.volumes.contains(0);
        });
    }
    /// By its number, the name that the file gives it, or the link that udev makes for its disk.
    [[nodiscard]] bool is_device(std::string_view path) const {
        return volume_at(path).has_value();
    }
    /// The number of the volume whose device that is.
    [[nodiscard]] std::optional<std::int64_t> volume_at(std::string_view path) const {
        const std::string by_name = "/dev/drbd/by-res/" + name;
        constexpr std::string_view by_disk = "/dev/drbd/by-disk/";
        constexpr std::string_view devices = "/dev/";
        for (const DrbdHost& host : hosts) {
            for (const auto& [number, volume] : host.volumes) {
                const std::string_view disk = volume.disk;
                if (path == by_name + "/" + std::to_string(number) ||
                    (path == by_name && host.volumes.size() == 1)) {
                    return number;
                }
                if (!path.empty() &&
                    (volume.device == path || volume.alias == path ||
                     (path.starts_with(by_disk) && disk.starts_with(devices) &&
                      path.substr(by_disk.size()) == disk.substr(devices.size())))) {
                    return number;
                }
            }
        }
        return std::nullopt;
    }
};

} // namespace twinsite::site::importing
