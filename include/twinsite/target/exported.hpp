// What is exported now, whatever exports it, and how that differs from what should be.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/target/specification.hpp>

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::target {

struct ExportedLun {
    std::uint64_t number = 0;
    std::string path;
    bool active = false;                ///< the backing store is open
    bool same_device = true;            ///< PATH still names the device that was opened
    bool refuses_writes = false;        ///< the device below has become read-only
    std::optional<Identity> identity{}; ///< nothing: it could not be read
    std::optional<bool> read_only{};
    Switches attributes{};    ///< of those the specification names
    std::string alua_state{}; ///< when the specification has one
    /// Initiators registered for persistent reservations (SPC-4, 5.14); nothing: it is not known.
    std::optional<unsigned> registrations{};
};

struct ExportedInitiator {
    std::string name;
    std::set<std::uint64_t> luns{};
    std::set<std::uint64_t> read_only_luns{};
    Credentials incoming{};
    Credentials outgoing{};
    unsigned sessions = 0;
};

enum class Presence {
    absent,   ///< positive evidence: nobody on this node exports a target of this name
    ours,     ///< a target of this name exists and was built by this agent, perhaps added to
    foreign,  ///< a target of this name exists and somebody else built it
    leftover, ///< no target of this name, but a part of one that this agent built
};

struct Exported {
    Presence presence = Presence::absent;
    std::string detail{}; ///< of foreign: how it was told apart; of leftover: what it is
    bool enabled = false;
    bool open_to_all = false; ///< every initiator may log in
    bool authenticated = false;
    bool iser = false; ///< every portal speaks it
    std::vector<ExportedLun> luns{};
    std::vector<std::string> portals{};
    std::vector<ExportedInitiator> initiators{};
    Credentials incoming{}; ///< of an open target
    Credentials outgoing{};
    bool passwords_visible = true; ///< false: only the users were read
    Switches session_parameters{}; ///< of those the specification names
    /// What is wrong whatever is wanted, a sentence each: what somebody else added or turned.
    std::vector<std::string> faults{};
    unsigned sessions = 0;
};

/// One sentence for each difference, the gravest first; none: exported as specified.
/// Only meaningful for Presence::ours.
std::vector<std::string> differences(const Specification& wanted, const Exported& found);

/// WANTED with those of its LUNs only that FOUND lacks.
Specification missing_luns(const Specification& wanted, const Exported& found);
/// Numbers of the LUNs that FOUND has and WANTED has not.
std::vector<std::uint64_t> surplus_luns(const Specification& wanted, const Exported& found);

// What exports targets on this node: LIO in the kernel or tgt's daemon.

/// Called before every step that may hang, with what is about to be done.
using Progress = std::function<void(const std::string& step)>;

class Engine {
public:
    Engine() = default;
    Engine(const Engine&) = delete;
    Engine& operator=(const Engine&) = delete;
    virtual ~Engine() = default;

    [[nodiscard]] virtual std::string_view name() const = 0;

    /// Look, change nothing. An engine that does not run exports nothing: Presence::absent.
    /// Errors: unreachable or protocol when it cannot be known.
    virtual Result<Exported> observe(const Specification& wanted) = 0;

    /// Clear away what is left of earlier runs, build the target, open its portals last.
    /// On an error nothing stays half-built unless the error says what.
    /// Errors: conflict for a foreign target of the same name or a device in use.
    virtual Status start(const Specification& wanted, const Progress& progress) = 0;

    /// While the target serves: the LUNs of WANTED that FOUND lacks come, those that WANTED lacks
    /// go, and all others go on. Nothing else changes. After an error some may have changed.
    virtual Status change_luns(const Specification& wanted, const Exported& found,
                               const Progress& progress) = 0;

    /// Close the portals first, then take everything down that carries IQN's name, also when the
    /// device or the rest of the specification is gone. A foreign target is left alone: success.
    virtual Status stop(std::string_view iqn, const Progress& progress) = 0;
};

} // namespace twinsite::target
