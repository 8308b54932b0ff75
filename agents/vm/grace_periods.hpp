// How long a guest may be in trouble before the agent ends it.
#pragma once

#include <twinsite/base/deadline.hpp>

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

namespace twinsite::vm {

// When a guest that fails the checks inside it is taken for dead. Pure, but for the note.

/// Checks that have failed in each look since a moment.
struct FailingChecks {
    TimePoint since{};
    bool starting = true; ///< the guest has not passed them yet since it came to this host

    friend bool operator==(const FailingChecks&, const FailingChecks&) = default;
};

/// Whoever ends a guest that boots, or that freezes its file systems for a backup, costs it more
/// than the outage that he sees.
bool is_overdue(const FailingChecks& failing, TimePoint now);

/// What monitors of one host tell each other about a guest.
class HealthNote {
public:
    HealthNote(const std::filesystem::path& folder, std::string_view resource);

    void passed() const;
    /// They fail at NOW; since when?
    [[nodiscard]] FailingChecks failed(TimePoint now) const;
    /// The guest begins anew.
    void forget() const;

private:
    void write(std::string_view text) const;

    std::filesystem::path file_;
};

// When a guest leaves a host that no longer reaches its disks. Pure, but for the note.

/// What is known of a loss that lasts.
struct StorageLoss {
    TimePoint since{}; ///< the last answer of the disks to this host
    /// Looks in a row in which they opened on another host and, after that, still not here. One is
    /// not enough: a LUN that comes back comes back to one host before the other, and the host that
    /// exports it reaches it also when nobody else does.
    unsigned reached_elsewhere = 0;
    std::string reached_on{}; ///< the host of the last such look; the next one is another's
    TimePoint looked{};       ///< when another host was last asked to look
    bool given_up = false;

    friend bool operator==(const StorageLoss&, const StorageLoss&) = default;
};

enum class LossStep {
    wait,
    look_elsewhere,
    give_up, ///< end it here; it starts on another host
};

/// TIMEOUT zero: never anything but wait.
LossStep next_loss_step(const StorageLoss& loss, TimePoint now, Milliseconds timeout);

/// What monitors of one host tell each other.
class StorageLossNote {
public:
    StorageLossNote(const std::filesystem::path& folder, std::string_view resource);

    [[nodiscard]] std::optional<StorageLoss> read() const;
    void write(const StorageLoss& loss) const;
    void remove() const;

private:
    std::filesystem::path file_;
};

} // namespace twinsite::vm
