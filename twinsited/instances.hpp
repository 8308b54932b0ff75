// When a running instance of a managed VM counts as stray, and when it is terminated. Pure.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/grant/grant.hpp>

#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace twinsite::daemon {

/// Pacemaker's view of one node.
struct Placement {
    bool online = false;             ///< otherwise ACTIVE means nothing
    bool maintenance = false;        ///< of the node
    std::set<std::string> active{};  ///< resources on the node, including pending and failed ones
    std::set<std::string> managed{}; ///< resources that are neither unmanaged nor in maintenance
};

/// TEXT is the output of "crm_mon --output-as=xml".
Result<Placement> parse_placement(std::string_view text, const std::string& node);

/// TEXT is the <nodes> section of a CIB; crm_mon omits the maintenance of an offline node. If NODE
/// is not listed under that name, any node counts.
Result<bool> is_node_in_maintenance(std::string_view text, const std::string& node);

/// One observation of an instance. An empty value means unknown.
struct Sighting {
    std::optional<bool> expected{}; ///< Pacemaker has the resource on this node
    std::optional<grant::Standing> grant{};
    bool arriving = false; ///< the agent has migrated it here, and Pacemaker may not know yet
};

/// The observations of one qemu process. A problem must be observed twice to count. An unknown
/// observation neither confirms nor clears it.
class InstanceHistory {
public:
    static constexpr Milliseconds confirmation{3000};
    /// Pacemaker forgets a resource's location from a refresh until it has probed again.
    static constexpr Milliseconds probe_allowance{120'000};

    void take(const Sighting& sighting, TimePoint now);

    /// "revoked", "stray", "missing" (its grant, without a successor), or "" if all is well.
    [[nodiscard]] std::string_view problem() const;
    /// The latest observation confirmed that another instance has its disks.
    [[nodiscard]] bool is_superseded() const { return revoked_.confirmed_now; }
    [[nodiscard]] bool is_suspect() const;

private:
    struct Condition {
        std::optional<TimePoint> since{};
        bool confirmed = false;
        bool confirmed_now = false;

        void take(std::optional<bool> holds, TimePoint now, Milliseconds delay);
    };

    bool was_expected_ = false;
    Condition stray_;
    Condition revoked_;
    Condition missing_;
};

} // namespace twinsite::daemon
