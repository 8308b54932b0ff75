// What the kernel tells of guests' processes, targets and mirrors, and in its log. Each source has
// a descriptor that is readable when it has news, and hands out a bounded amount without blocking.
#pragma once

#include "twinsited/watchlist.hpp"

#include <twinsite/base/handle.hpp>

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::daemon {

class ProcessExits {
public:
    struct Exit {
        std::string resource;
        pid_t process;
    };

    ProcessExits();
    [[nodiscard]] int descriptor() const { return poll_.get(); }

    /// In place of the one that RESOURCE had. Error not_found: it has ended already.
    Status watch(const std::string& resource, pid_t process);
    void keep_only(const Watchlist::Entries& entries);
    /// Each once.
    [[nodiscard]] std::vector<Exit> take();

private:
    struct Watched {
        pid_t process;
        FileDescriptor handle;
    };
    void drop(const std::string& resource);

    FileDescriptor poll_;
    std::map<std::string, Watched> watched_;
};

/// Changes of LIO's targets, which are folders in configfs.
class TargetChanges {
public:
    TargetChanges();
    [[nodiscard]] int descriptor() const { return notify_.get(); }

    /// Until it is removed. Nothing happens for a target that is not LIO's.
    void watch(const std::string& iqn);
    [[nodiscard]] std::vector<Topic> take();

private:
    FileDescriptor notify_;
    std::map<int, Topic> topics_;
};

/// The mirror of which a line of "drbdsetup events2" says that it has lost a disk, or is gone.
[[nodiscard]] std::optional<Topic> troubled_mirror(std::string_view line);

/// What records of /dev/kmsg have said. Pure.
class KernelNews {
public:
    void take(std::string_view record);

    /// Lately, for lack of memory.
    [[nodiscard]] bool has_killed(pid_t process) const;
    [[nodiscard]] std::uint64_t machine_checks() const { return machine_checks_; }

private:
    std::deque<pid_t> killed_;
    std::uint64_t machine_checks_ = 0;
};

class KernelLog {
public:
    /// From now on. Where the log may not be read, descriptor() is -1 and there is never any news.
    KernelLog();
    [[nodiscard]] int descriptor() const { return log_.get(); }

    const KernelNews& read();

private:
    FileDescriptor log_;
    KernelNews news_;
};

} // namespace twinsite::daemon
