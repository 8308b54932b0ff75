// Listens to every guest's serial port on every node, with the time of arrival.
#pragma once

#include "lab/scenario/acknowledged_writes.hpp"

#include <filesystem>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

namespace twinsite::lab {

class Recorder {
public:
    /// Follows FOLDER/NODE/GUEST.log for all pairs, from now until it is destroyed.
    Recorder(const std::filesystem::path& folder, const std::vector<std::string>& nodes,
             const std::vector<std::string>& guests);
    Recorder(const Recorder&) = delete;
    Recorder& operator=(const Recorder&) = delete;
    Recorder(Recorder&&) = delete;
    Recorder& operator=(Recorder&&) = delete;
    ~Recorder() = default;

    [[nodiscard]] GuestHistory history(const std::string& guest) const;

    /// The last that was heard of a guest; its node is empty before the first line.
    struct Latest {
        std::string node;
        TimePoint acknowledged; ///< of its last write, the epoch without one
        std::uint64_t number = 0;
    };
    [[nodiscard]] Latest latest(const std::string& guest) const;

private:
    struct Follower {
        std::filesystem::path path;
        std::string node;
        std::string guest;
        std::uintmax_t position = 0;
        std::string rest;
    };

    void follow(const std::stop_token& stop);
    void inherit_rest(Follower& follower);
    void take(Follower& follower, TimePoint now);

    mutable std::mutex mutex_;
    std::map<std::string, GuestHistory> histories_;
    std::map<std::string, Latest> latest_;
    std::vector<Follower> followers_;
    std::jthread thread_;
};

} // namespace twinsite::lab
