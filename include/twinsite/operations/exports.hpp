// Volumes for initiators that the cluster does not manage, each with its own CHAP login.
#pragma once

#include <twinsite/operations/plan.hpp>

namespace twinsite::operations {

/// Of the anti-affinity rules that exports maintain. They remain with a single VM.
inline constexpr std::string_view sharing_rule_prefix = "shared-";

/// Reports the client's settings, also if the volume is already exported to it.
struct ExportVolumeRequest {
    std::string name; ///< LUN/VOLUME
    std::string initiator;
    std::string client = "linux";   ///< or esxi, or windows
    std::string chap_user{};        ///< "": as before, or else the initiator name
    std::string chap_secret_file{}; ///< "": as before, or else a generated password
    std::string vm{};               ///< in which the initiator runs
    bool reservations = false;
};
Result<Plan> plan(Environment& env, const ExportVolumeRequest& request);

struct UnexportVolumeRequest {
    std::string name;
    std::string initiator;
};
Result<Plan> plan(Environment& env, const UnexportVolumeRequest& request);

} // namespace twinsite::operations
