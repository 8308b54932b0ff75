#include <twinsite/base/handle.hpp>
#include <twinsite/base/service_addresses.hpp>
#include <twinsite/base/value_rules.hpp>
#include <twinsite/mirror/peers.hpp>
#include <twinsite/mirror/service.hpp>

#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <ctime>

namespace twinsite::mirror {

namespace {

constexpr std::time_t grant_fault_lasts = 3600;
constexpr std::string_view other_grant_fault = "other";

std::string bytes_of(const sockaddr* address) {
    if (address != nullptr && address->sa_family == AF_INET) {
        const auto& ip = reinterpret_cast<const sockaddr_in*>(address)->sin_addr;
        return {reinterpret_cast<const char*>(&ip), sizeof ip};
    }
    if (address != nullptr && address->sa_family == AF_INET6) {
        const auto& ip = reinterpret_cast<const sockaddr_in6*>(address)->sin6_addr;
        return {reinterpret_cast<const char*>(&ip), sizeof ip};
    }
    return {};
}

bool leads_to(const LocalNetwork& network, std::string_view word) {
    if (const auto named = service_addresses::interface_of(word); !named.empty()) {
        return network.interface == named;
    }
    const std::string ip = ip_bytes(service_addresses::ip_of(word));
    bool inside =
        !ip.empty() && ip.size() == network.address.size() && ip.size() == network.mask.size();
    for (std::size_t i = 0; inside && i < ip.size(); ++i) {
        inside = (static_cast<unsigned char>(ip[i] ^ network.address[i]) &
                  static_cast<unsigned char>(network.mask[i])) == 0;
    }
    return inside;
}

} // namespace

std::vector<LocalNetwork> local_networks() {
    ifaddrs* first = nullptr;
    if (::getifaddrs(&first) != 0) {
        return {};
    }
    const CHandle<ifaddrs, ::freeifaddrs> owner(first);
    constexpr unsigned working = IFF_UP | IFF_RUNNING;
    std::vector<LocalNetwork> networks;
    for (const ifaddrs* each = first; each != nullptr; each = each->ifa_next) {
        networks.push_back({each->ifa_name, (each->ifa_flags & working) == working,
                            bytes_of(each->ifa_addr), bytes_of(each->ifa_netmask)});
    }
    return networks;
}

Status check_service_addresses(std::string_view text) {
    for (const std::string& word : split(text)) {
        TRY(value_rules::unicast_address(service_addresses::ip_of(word)));
        TRY(value_rules::network_name(service_addresses::interface_of(word)));
    }
    return {};
}

bool lacks_carrier(std::string_view addresses, const std::vector<LocalNetwork>& networks) {
    bool found = false;
    for (const std::string& word : split(addresses)) {
        for (const LocalNetwork& network : networks) {
            if (!leads_to(network, word)) {
                continue;
            }
            if (network.carrier) {
                return false;
            }
            found = true;
        }
    }
    return found;
}

bool lacks_carrier_now(const std::filesystem::path& run, std::string_view resource) {
    const auto addresses = read_file(service_addresses::note_of(run, resource));
    return addresses && lacks_carrier(*addresses, local_networks());
}

// Both files can be created on a full file system, where they stay empty.
void GrantFault::report(const std::string& key_file) const {
    std::error_code unknown;
    static_cast<void>(make_state_folder(note_.parent_path()));
    static_cast<void>(std::filesystem::exists(suspicion_, unknown)
                          ? write_note(note_, key_file.empty() ? other_grant_fault : key_file)
                          : write_note(suspicion_, ""));
}

void GrantFault::clear() const {
    remove_file(note_);
    remove_file(suspicion_);
}

bool GrantFault::stands() const {
    struct stat note {};
    if (::stat(note_.c_str(), &note) != 0) {
        return false;
    }
    const std::string cause = read_file(note_).value_or("");
    if (cause.empty()) {
        struct statvfs usage {};
        return ::statvfs(note_.c_str(), &usage) == 0 && usage.f_bavail == 0;
    }
    if (cause == other_grant_fault) {
        return std::time(nullptr) - note.st_mtime < grant_fault_lasts;
    }
    struct stat key {};
    return !read_secret_file(cause) || ::stat(cause.c_str(), &key) != 0 ||
           key.st_ctime < note.st_mtime;
}

Assessment weigh_service(const Observation& seen, Assessment now, const ServiceFacts& facts) {
    const bool promoted = seen.role == Role::primary;
    if (promoted && facts.handover == Handover::State::taken) {
        // Reported as failed, it would be restarted before the peer is promoted.
        return {.state = State::promoted,
                .score = never,
                .degraded = true,
                .reason = "its suspended writes were dropped, and it awaits demotion"};
    }
    const bool yields = promoted ? facts.handover == Handover::State::offered ||
                                       (!facts.fault.empty() && facts.peer_is_fit && is_whole(seen))
                                 : !facts.fault.empty();
    if (yields && now.score > unfit_score) {
        now.score = unfit_score;
        now.reason = "this node cannot serve the LUN: " +
                     (facts.fault.empty() ? std::string(no_carrier) : facts.fault);
    }
    return now;
}

} // namespace twinsite::mirror
