// Alerts that do not originate in Pacemaker, and their recipients.
#pragma once

#include <twinsite/base/result.hpp>

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::alerts {

/// CRM_alert_kind of twinsited's alerts. CRM_alert_task is the state of the VM's instance.
inline constexpr const char* instance_kind = "twinsite-instance";
/// With this argument, the agent sends a test message. It reads its environment from standard
/// input, as NUL-terminated NAME=VALUE entries, because a proxy's URL can contain a password.
inline constexpr const char* test_argument = "--test";
/// In that environment: the text to send instead.
inline constexpr const char* sentence_variable = "twinsite_sentence";

/// One sentence about an instance of VM on NODE; "" for an unknown STATE.
[[nodiscard]] std::string describe_instance(std::string_view state, std::string_view vm,
                                            std::string_view node);

struct Recipient {
    std::string alert_id{};
    std::string agent{}; ///< its path
    std::string value{};
    std::map<std::string, std::string> environment{}; ///< includes CRM_alert_recipient
};

/// TEXT is the <alerts> section of a CIB. Other alert agents are skipped.
Result<std::vector<Recipient>> parse_recipients(std::string_view text);

} // namespace twinsite::alerts
