// Whether this node could serve a mirror's data to the hosts, and what that means for its score.
#pragma once

#include <twinsite/mirror/decision.hpp>
#include <twinsite/mirror/handover.hpp>

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::mirror {

/// Promotable, but only if no other replica is.
inline constexpr int unfit_score = 1;

// The values of the node attribute mirror-unfit-RESOURCE.
inline constexpr const char* no_carrier = "no-carrier";
inline constexpr const char* no_grants = "no-grants";

/// An address of a local interface, or the interface alone.
struct LocalNetwork {
    std::string interface;
    bool carrier = false;
    std::string address{}; ///< as ip_bytes() returns it
    std::string mask{};
};

/// Empty if the kernel cannot be asked.
std::vector<LocalNetwork> local_networks();

/// Error invalid_config: TEXT is not a list of IP[%INTERFACE].
Status check_service_addresses(std::string_view text);

/// True if NETWORKS has interfaces for ADDRESSES, and none of them has a carrier. Pure.
bool lacks_carrier(std::string_view addresses, const std::vector<LocalNetwork>& networks);
/// The same for the addresses that the agent of RESOURCE has noted in RUN.
bool lacks_carrier_now(const std::filesystem::path& run, std::string_view resource);

/// The target's report that its grant service does not work on this node. It outlasts the target,
/// because the LUN would otherwise return at once.
class GrantFault {
public:
    /// DEVICE_NUMBER: "MAJOR:MINOR" of the grant volume.
    GrantFault(const std::filesystem::path& directory, const std::string& device_number)
        : note_(directory / (device_number + ".no-grants"))
        , suspicion_(directory / (device_number + ".no-grants-once")) {}

    /// Counts from the second consecutive call. KEY_FILE: the unusable key, if that is the cause.
    void report(const std::string& key_file) const;
    void clear() const;
    /// Until the key is repaired or the directory has space again; after other causes, for an hour.
    [[nodiscard]] bool stands() const;

private:
    std::filesystem::path note_;
    std::filesystem::path suspicion_;
};

struct ServiceFacts {
    std::string fault{};     ///< of this node; "": none
    bool peer_is_fit = true; ///< some peer reports no fault
    Handover::State handover = Handover::State::none;
};

/// NOW, with a score that moves the promoted role to a node that can serve. Pure.
Assessment weigh_service(const Observation& seen, Assessment now, const ServiceFacts& facts);

} // namespace twinsite::mirror
