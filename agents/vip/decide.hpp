// What the agent concludes from what it saw. Pure.
#pragma once

#include "agents/vip/record.hpp"
#include "agents/vip/settings.hpp"

#include <twinsite/base/deadline.hpp>
#include <twinsite/network/segment.hpp>

#include <span>
#include <string>
#include <vector>

namespace twinsite::vip {

/// What was seen, before and after an action.
struct Observation {
    /// The interface the addresses belong on, or why there is none.
    Result<network::Interface> interface = fail(ErrorKind::internal, "not checked");
    std::vector<network::Interface> others; ///< those that hold one of the addresses, by index
    std::vector<network::AssignedAddress> addresses; ///< of the node, of the families wanted
    std::vector<network::Route> routes;              ///< asked for only when they matter
    std::string master; ///< of an interface that is a port: its name, which takes every packet
    /// Those on a loopback interface, where LVS keeps them until they are answered for here.
    std::vector<network::AssignedAddress> waiting{};
};

enum class Place {
    absent,       ///< not on this node
    here,         ///< on its interface
    wrong_prefix, ///< on its interface, with another prefix length
    elsewhere,    ///< on another interface of this node
};

struct Finding {
    network::IpAddress address;
    Place place = Place::absent;
    network::AssignedAddress seen; ///< unless absent
};

enum class Standing { running, stopped, faulty };

struct Assessment {
    Standing standing = Standing::stopped;
    std::string reason; ///< of faulty: one sentence
    std::vector<Finding> findings;
};

/// The connected route (no gateway) that ADDRESS lies in: the longest prefix, then the lowest
/// metric, then the lowest interface number. INTERFACE 0: of any but the loopback interfaces'.
const network::Route* connected_route(std::span<const network::Route> routes,
                                      const network::IpAddress& address, unsigned interface);

/// With LVS: an address that is wanted on another interface, and is on a loopback interface with
/// the longest prefix, is not "elsewhere"; it waits.
void set_loopback_aside(Observation& observation, std::span<const WantedAddress> wanted);

/// "" when the interface's own addresses are reached; otherwise what is wrong with their place.
std::string reason_against_place(const Observation& observation);

/// Where each wanted address is.
Assessment assess(std::span<const WantedAddress> wanted, const Observation& observation);

/// The addresses as they have to be added: interface, prefix, label, broadcast.
/// Errors: not_found when no prefix can be told; invalid_config when the label does not fit.
Result<std::vector<network::AssignedAddress>> complete(const Settings& settings,
                                                       const Observation& observation);

/// May a start go on? Errors of kind conflict when an address is already on another interface or
/// has another prefix length, or nobody would reach it on its interface.
Status may_start(const Assessment& assessment, const Observation& observation);

/// Name of the interface with INDEX, for messages.
std::string name_of(const Observation& observation, unsigned index);

// What the background process of an address does next. Pure: time and packets in, duties out.

/// What start wants to go on after it returned.
struct WatchPlan {
    unsigned announcements = 0;     ///< still to be sent
    Milliseconds interval{200};     ///< to the next one; every further wait is twice as long
    bool keep_watching = true;      ///< after the last one, for others that use the address
    std::uint16_t service_port = 0; ///< the first announcement waits for a listener on it
};

class Watchman {
public:
    /// Between two looks at whether the address is still ours.
    static constexpr Milliseconds heartbeat{2000};
    /// Whoever wakes up this much too late was frozen, and the cluster may have moved the address.
    static constexpr Milliseconds frozen_after{4000};
    /// DEFEND_INTERVAL of RFC 5227, 1.1.
    static constexpr Milliseconds defend_interval{10'000};
    static constexpr Milliseconds service_timeout{5000};
    static constexpr Milliseconds service_poll_interval{20};

    struct Duties {
        bool verify = false; ///< before anything else: does somebody else have it by now?
        bool announce = false;
        bool look = false; ///< is the record still there?
        bool end = false;
    };

    struct Answer {
        bool report = false;
        bool defend = false;
    };

    Watchman(const WatchPlan& plan, TimePoint now);

    /// When it wants to be woken if nothing is heard.
    [[nodiscard]] TimePoint next() const;
    [[nodiscard]] bool awaits_service() const { return plan_.service_port != 0; }
    Duties wake(TimePoint now);
    /// LISTENING only matters while awaits_service().
    Duties wake(TimePoint now, bool listening);
    /// Somebody else's packet was heard.
    Answer heard(const network::Claim& claim, TimePoint now);

private:
    WatchPlan plan_;
    TimePoint next_look_;
    TimePoint next_announcement_;
    TimePoint may_defend_;
    TimePoint service_deadline_;
};

} // namespace twinsite::vip
