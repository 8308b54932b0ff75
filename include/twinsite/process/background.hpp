// Work that goes on after this process has ended.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/result.hpp>

#include <sys/types.h>

#include <filesystem>
#include <functional>
#include <optional>
#include <set>

namespace twinsite::process {

// A background process that is found, and ended, through a lock on a file: who wants to know
// whether it is alive needs no process list and cannot hit a stranger.

/// It holds the lock on FILE for as long as it lives, and the file has its process id.
class LockedBackground {
public:
    /// CLOCK outlives this object.
    LockedBackground(std::filesystem::path file, Clock& clock);

    [[nodiscard]] bool alive() const;
    /// Its process id while it is alive.
    [[nodiscard]] std::optional<pid_t> id() const;
    /// Runs WORK as run_in_background() does. Error conflict when there is one already.
    Status begin(const std::function<void()>& work) const;
    /// Waits TIMEOUT for it to end by itself, then kills it, and removes the file. Success when
    /// there is none. Error timeout when it does not go.
    Status end(const Deadline& deadline, Milliseconds timeout) const;

    /// Its process id if it runs another program file than the caller, as it does after a package
    /// upgrade. None if that is unknown, or if the caller's own program has been replaced.
    [[nodiscard]] std::optional<pid_t> outdated() const;
    /// Kills PREDECESSOR and makes the caller the holder for as long as it keeps the result. A
    /// successor from run_in_background() calls this once it is ready, so the work has no gap.
    /// Error conflict: PREDECESSOR is no longer the holder, or the lock was not free by DEADLINE.
    [[nodiscard]] Result<FileDescriptor> take_over(pid_t predecessor,
                                                   const Deadline& deadline) const;

private:
    std::filesystem::path file_;
    Clock& clock_;
};

/// Runs WORK in a process of its own: a new session, standard streams on /dev/null, root directory,
/// signals at their defaults, and of the open files only KEPT. It starts no program. Not for a
/// process with threads.
Status run_in_background(const FileDescriptor& kept, const std::function<void()>& work);
/// The same with several open files. Returns the process id.
Result<pid_t> fork_background(const std::set<int>& kept, const std::function<void()>& work);

} // namespace twinsite::process
