// Refuses new logins to a LIO target while DRBD suspends its I/O, so that no write of an abandoned
// session can overtake a newer one (docs/dev/decisions/0122).
#pragma once

#include <twinsite/process/background.hpp>
#include <twinsite/target/config_tree.hpp>
#include <twinsite/target/specification.hpp>

#include <set>
#include <string>

namespace twinsite::iscsi_target {

/// Which DRBD resources are suspended, according to "drbdsetup events2". Pure.
class Suspensions {
public:
    explicit Suspensions(std::set<int> minors)
        : minors_(std::move(minors)) {}

    void take(std::string_view event);
    /// Whether the initial state has been reported.
    [[nodiscard]] bool known() const { return known_; }
    /// Of a resource that has one of the minors.
    [[nodiscard]] bool ours() const;
    [[nodiscard]] bool any() const { return !suspended_.empty(); }

private:
    std::set<int> minors_;
    std::set<std::string> own_resources_;
    std::set<std::string> suspended_;
    bool known_ = false;
};

class LoginGate {
public:
    LoginGate(const std::filesystem::path& run_directory, const std::string& iqn,
              target::ConfigTree& tree, Clock& clock);

    /// Counts closings and openings, so it is odd while the portals may be missing.
    [[nodiscard]] std::int64_t changes() const;
    /// Starts the background process if WANTED needs one. It continues its predecessor's work.
    Status keep_running(const target::Specification& wanted) const;
    /// Before the LUNs change.
    Status interrupt(const Deadline& deadline) const;
    /// Before the target is removed or rebuilt.
    Status stop(const Deadline& deadline) const;

private:
    std::filesystem::path counter_;
    target::ConfigTree& tree_;
    Clock& clock_;
    process::LockedBackground process_;
};

} // namespace twinsite::iscsi_target
