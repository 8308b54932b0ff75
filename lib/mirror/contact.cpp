#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/mirror/contact.hpp>
#include <twinsite/mirror/observation.hpp>
#include <twinsite/mirror/peers.hpp>
#include <twinsite/mirror/run_state.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <limits>

namespace twinsite::mirror {

namespace {

constexpr std::string_view last_line = "end\n";
constexpr std::string_view never_seen = "contact -";

Error damaged() {
    return {ErrorKind::protocol, "the peer record is damaged"};
}

/// "contact SEEN AT ROLE DISK"
Result<std::optional<Contact>> contact_of(std::string_view line) {
    const auto words = split(line);
    if (line == never_seen) {
        return std::optional<Contact>();
    }
    if (words.size() != 5 || words[0] != "contact") {
        return fail(damaged());
    }
    const auto seen =
        parse_integer(words[1], 0, std::numeric_limits<std::int64_t>::max() / 2'000'000);
    const auto at = parse_integer(words[2], 0, std::numeric_limits<std::int64_t>::max());
    if (!seen || !at) {
        return fail(damaged());
    }
    return std::optional(Contact{.seen = TimePoint(Milliseconds(*seen)),
                                 .at = *at,
                                 .peer = role_of(words[3]),
                                 .disk = peer_disk_of(words[4])});
}

std::string line_of(const Contact& contact) {
    const auto seen = std::chrono::duration_cast<Milliseconds>(contact.seen.time_since_epoch());
    return fmt::format("contact {} {} {} {}", seen.count(), contact.at, to_string(contact.peer),
                       to_string(contact.disk));
}

/// Takes the lines "peer NAME contact ..." off the front of TEXT.
Status take_contacts(std::string_view& text, PeerRecord& record) {
    constexpr std::string_view key = "peer ";
    while (text.starts_with(key)) {
        const auto end = text.find('\n');
        const auto blank = text.find(' ', key.size());
        if (end == std::string_view::npos || blank > end) {
            return fail(damaged());
        }
        const auto contact = TRY(contact_of(text.substr(blank + 1, end - blank - 1)));
        if (contact) {
            record.contacts.emplace(text.substr(key.size(), blank - key.size()), *contact);
        }
        text.remove_prefix(end + 1);
    }
    return {};
}

} // namespace

std::optional<Contact> last_contact(const PeerRecord& record, const Observation& seen,
                                    std::string_view peer) {
    const auto lost = lost_peers(seen);
    if (!has_several_peers(seen)) {
        // The metadata say so once this replica has taken over: the peer has not written since.
        const bool superseded =
            !lost.empty() && !lost.front().volumes.empty() &&
            std::ranges::all_of(lost.front().volumes,
                                [](const PeerVolume& each) { return each.disk == Disk::outdated; });
        auto contact = record.contact;
        if (contact && superseded) {
            contact->peer = Role::secondary;
        }
        return contact;
    }
    const auto found = record.contacts.find(peer);
    if (found == record.contacts.end()) {
        // The copy that wrote last, alone, knows that from its metadata.
        const bool last_writer =
            lost.size() == seen.peers.size() && std::all_of(lost.begin(), lost.end(), is_outdated);
        return last_writer ? std::optional(Contact{.peer = Role::secondary}) : std::nullopt;
    }
    // A promoted peer without good data of its own writes on to the third copy and fences nobody
    // (conn_try_outdate_peer() in drbd_nl.c).
    const Contact& contact = found->second;
    const bool third_may_be_ahead =
        contact.peer != Role::secondary && contact.disk <= Disk::outdated &&
        std::any_of(lost.begin(), lost.end(), [&](const Peer& each) { return each.name != peer; });
    return third_may_be_ahead ? std::nullopt : std::optional(contact);
}

std::string text_of(const PeerRecord& record) {
    std::string text = record.contact ? line_of(*record.contact) : std::string(never_seen);
    text += "\n";
    for (const auto& [name, contact] : record.contacts) {
        text += fmt::format("peer {} {}\n", name, line_of(contact));
    }
    text += record.members.text(record_size - text.size() - last_line.size());
    text += last_line;
    return text;
}

Result<PeerRecord> parse_record(std::string_view text) {
    text = TRY(skip_version_line(text, "the peer record"));
    const auto first = text.find('\n');
    const auto last = text.find("\nend\n");
    if (first == std::string_view::npos || last == std::string_view::npos || last < first) {
        return fail(damaged());
    }
    PeerRecord record;
    record.contact = TRY(contact_of(text.substr(0, first)));
    std::string_view rest = text.substr(first + 1, last - first);
    TRY(take_contacts(rest, record));
    record.members = TRY(quorum::History::parse(rest));
    return record;
}

Result<PeerRecord> read_record(const std::filesystem::path& folder, std::string_view resource) {
    const auto file = RunState(folder, resource).peer();
    const std::string text = TRY(read_file(file)); // a newer format may exceed record_size
    return parse_record(text).map_error(
        [&](const Error& error) { return error.in(file.string()); });
}

Result<Contact> read_contact(const std::filesystem::path& folder, std::string_view resource) {
    const auto record = TRY(read_record(folder, resource));
    return record.contact
               ? Result<Contact>(*record.contact)
               : fail(ErrorKind::not_found, "the peer has not been seen since this node started");
}

} // namespace twinsite::mirror
