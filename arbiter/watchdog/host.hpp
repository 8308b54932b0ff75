// The kernel interfaces that self-fencing uses.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/result.hpp>

#include <filesystem>
#include <optional>
#include <string>
#include <utility>

namespace twinsite::arbiter {

/// Stays armed when it is destroyed, unless disarm() was called.
class WatchdogDevice {
public:
    /// Fails unless the device accepts exactly TIMEOUT_S, and no pretimeout.
    static Result<WatchdogDevice> arm(const std::string& path, int timeout_s);
    /// For another daemon that opens PATH next. Fails only if the device keeps its pretimeout.
    static Status prepare(const std::string& path);
    [[nodiscard]] Status feed() const;
    /// Also closes the device, because its timer runs until then.
    [[nodiscard]] Status disarm();

private:
    explicit WatchdogDevice(FileDescriptor device)
        : device_(std::move(device)) {}

    static Result<WatchdogDevice> open(const std::string& path);
    [[nodiscard]] Status clear_pretimeout(const std::string& path) const;
    [[nodiscard]] Status check_action(const std::string& path) const;

    FileDescriptor device_;
};

/// A process of root with a given name.
class NamedProcess {
public:
    explicit NamedProcess(std::string name)
        : name_(std::move(name)) {}
    bool runs();

private:
    [[nodiscard]] bool is_at(const std::filesystem::path& directory) const;

    std::string name_;
    std::filesystem::path last_seen_{};
};

/// Resets the host after DELAY, even if this process is then blocked in a library call. Replaces
/// the previous timer; no value cancels it.
void reset_host_after(std::optional<Milliseconds> delay);

/// Locks this process in memory and gives it real-time priority, where that is permitted.
void become_real_time();

} // namespace twinsite::arbiter
