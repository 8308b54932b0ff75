// What agents and the node daemon, twinsited, tell each other: one datagram a message, at a socket
// that only root can write to. No agent depends on it (docs/dev/decisions/0092).
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::daemon {

inline constexpr const char* socket_file = "/run/twinsite/twinsited";
/// Bytes.
inline constexpr std::size_t longest_message = 128UL * 1024UL;
/// After that an agent looks by itself.
inline constexpr Milliseconds answer_timeout{100};

/// As Pacemaker's executor takes them: the agent's environment without "OCF_RESKEY_".
using Parameters = std::map<std::string, std::string, std::less<>>;

/// The daemon has the executor run two things. One is a monitor with this parameter, whose result
/// Pacemaker does not learn.
inline constexpr const char* check_parameter = "CRM_meta_twinsite_check";
/// The other has the name of what "crm_resource --fail" records, and ends as its parameters say.
inline constexpr const char* failure_action = "asyncmon";
inline constexpr const char* exit_code_parameter = "CRM_meta_twinsite_exit_code";
inline constexpr const char* reason_parameter = "CRM_meta_twinsite_reason";

/// Whether an agent announces ACTION.
[[nodiscard]] inline bool changes_resource(std::string_view action) {
    return action != "monitor" && action != "notify" && action != "validate-all";
}

/// A text that changes when FILE is written or replaced; "" when it cannot be looked at.
[[nodiscard]] std::string stamp_of(const std::filesystem::path& file);

/// What a monitor's success rests on. While all of it holds, another look would find the same.
struct Proof {
    std::map<std::string, std::string> stamps; ///< by path; taken before the look
    std::vector<std::uint16_t> iscsi_ports;    ///< one for each connection that the guest needs
    Milliseconds longest_silence{};            ///< on any of them

    friend bool operator==(const Proof&, const Proof&) = default;
};

/// The guest that a monitor saw running.
struct Guest {
    std::string uri;
    std::string uuid;
    pid_t process = -1;        ///< -1 where guests are no processes
    std::string status_file{}; ///< libvirt's; "" where it has none
    std::optional<Proof> proof{};

    friend bool operator==(const Guest&, const Guest&) = default;
};

struct Message {
    enum class Kind {
        begin,    ///< of an action that changes the resource; TIME is its timeout
        end,      ///< of any action; TIME is what it took
        question, ///< is this monitor's last result still true? The answer is a proof, or empty
        status,   ///< an admin asks what the daemon knows
    };

    Kind kind = Kind::status;
    TimePoint sent{};
    std::string agent{};
    std::string resource{}; ///< as the executor calls it
    std::string action{};
    Milliseconds time{};
    int exit_code = 0;
    Parameters parameters{}; ///< only of Pacemaker's recurring monitors of depth 0
    std::optional<Guest> guest{};

    friend bool operator==(const Message&, const Message&) = default;
};

[[nodiscard]] std::string to_datagram(const Message& message);
/// Error protocol, also for another version's. Fields that it does not know are skipped.
Result<Message> parse_message(std::string_view datagram);

/// Waits TIMEOUT at most, for room in the daemon's queue. Errors: not_found and unreachable when
/// there is no daemon; permission for a socket that is not root's; timeout.
Status tell(const Message& message, Milliseconds timeout,
            const std::filesystem::path& socket = socket_file);
/// The same, and its answer within TIMEOUT.
Result<std::string> ask(const Message& message, Milliseconds timeout,
                        const std::filesystem::path& socket = socket_file);

} // namespace twinsite::daemon
