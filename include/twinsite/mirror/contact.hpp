// What a side of a mirror knows of its peer while there is no connection: when it last saw it, as
// what, and who has been with it in the cluster since. The agent's link watcher writes it.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/mirror/memory.hpp>
#include <twinsite/mirror/observation.hpp>
#include <twinsite/mirror/run_state.hpp>
#include <twinsite/quorum/history.hpp>

#include <cstddef>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace twinsite::mirror {

/// The last moment at which the peer was connected, and this copy had all that the peer had.
struct Contact {
    TimePoint seen{}; ///< on this node's steady clock: no wall clock is proof of anything
    UnixTime at = 0;  ///< the same for people
    Role peer = Role::unknown;
    Disk disk = Disk::unknown; ///< the peer's

    friend bool operator==(const Contact&, const Contact&) = default;
};

struct PeerRecord {
    std::optional<Contact> contact{}; ///< none: never since this node started
    quorum::History members{};
    /// Three copies: the contact with each peer since the mirror was started. CONTACT is then the
    /// last one with all of them.
    std::map<std::string, Contact, std::less<>> contacts{};
};

/// The contact that the rule of isolation counts from for the lost PEER of SEEN; none when it is
/// not known what that may have written. Pure.
std::optional<Contact> last_contact(const PeerRecord& record, const Observation& seen,
                                    std::string_view peer);

/// The size of a record's file, which never changes: once it is there, a full disk cannot stop it.
inline constexpr std::size_t record_size = 4096;

std::string text_of(const PeerRecord& record);
/// Error: protocol, also for a record that is cut off.
Result<PeerRecord> parse_record(std::string_view text);
/// Errors: not_found where nobody has watched since this node started; protocol.
Result<PeerRecord> read_record(const std::filesystem::path& folder, std::string_view resource);
/// Error not_found also where there was no contact.
Result<Contact> read_contact(const std::filesystem::path& folder, std::string_view resource);

} // namespace twinsite::mirror
