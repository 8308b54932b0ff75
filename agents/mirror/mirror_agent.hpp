// The actions of ocf:twinsite:mirror. Each one observes, decides, acts and looks again.
#pragma once

#include "agents/mirror/attributes.hpp"
#include "agents/mirror/caretaker.hpp"
#include "agents/mirror/link_watcher.hpp"
#include "agents/mirror/settings.hpp"
#include "ocf/agent.hpp"

#include <twinsite/base/deadline.hpp>
#include <twinsite/mirror/decision.hpp>
#include <twinsite/mirror/drbd.hpp>

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::mirror {

class MirrorAgent {
public:
    /// Who keeps volume MINOR open; called only to explain a demotion that was refused.
    using FindHolders = std::function<std::vector<std::string>(int minor)>;
    /// Takes away what lies on volume MINOR and nobody uses.
    using ClearDevice = std::function<void(int minor, const Deadline& deadline)>;

    struct Adapters {
        LocalReplica& mirror;
        PromotionScore& score;
        Caretaker& caretaker;
        LinkWatcher& watcher;
        Clock& clock;
        FindHolders holders;
        ClearDevice clear = [](int, const Deadline&) {};
        /// See free_busy_disk().
        std::function<bool(Error&, const Deadline&)> free_disk = [](Error&, const Deadline&) {
            return false;
        };
        /// What a recurring monitor reports if it runs out of time.
        std::function<void(ocf::ExitCode)> fall_back_on = [](ocf::ExitCode) {};
    };

    MirrorAgent(Settings settings, Adapters adapters, Deadline deadline);

    ocf::Outcome start();
    ocf::Outcome stop();
    ocf::Outcome promote();
    ocf::Outcome demote();
    /// RECURRING: Pacemaker repeats it. It then never calls a promoted copy degraded because its
    /// peer is away (decision 0084).
    ocf::Outcome monitor(bool recurring = false, bool recorded = true);
    /// TYPE pre or post, OPERATION start, stop, promote or demote: what happened to some replica.
    ocf::Outcome notify(std::string_view type, std::string_view operation);
    ocf::Outcome reload();
    /// LEVEL 0 looks at the parameters only, 10 also at DRBD's configuration on this node.
    ocf::Outcome validate(unsigned level);

    [[nodiscard]] ocf::ActionTable actions(const ocf::Request& request);

private:
    /// A change of the kernel's state that something may refuse for a moment.
    struct Change {
        Status (LocalReplica::*attempt)(const Deadline& deadline);
        bool (*reached)(const Observation& seen);
        std::string_view name; ///< "demoted"
    };
    static const Change demotion;
    static const Change removal;

    /// Tries until it is reached or DEADLINE has passed. conflict names who holds the mirror.
    Status insist(const Change& change, const Deadline& deadline);
    Status order_promotion(const Observation& seen, bool of_stale_data);
    /// While the node boots its volumes appear one by one.
    Status bring_up_when_disk_is_there();
    void wait_until_settled();
    void watch_link();
    /// What is seen, and what only this side's memory knows.
    Assessment judge(const Observation& seen);
    void publish(const Assessment& assessment);
    void publish_now();
    void publish_before_takeover(const Observation& seen, const Assessment& now);
    /// The peer has stopped, and the same transition promotes this replica.
    ocf::Outcome notify_before_takeover();
    /// What is seen, after a moment where the kernel is still making up its mind.
    Result<Observation> look();
    /// Waits for at most a quarter of the action's timeout.
    Result<Observation> look_once_membership_is_known();
    [[nodiscard]] Error explain_refusal(const Error& error, const Observation& seen,
                                        const Change& change) const;

    Settings settings_;
    Adapters adapters_;
    Deadline deadline_;
};

} // namespace twinsite::mirror
