#include <twinsite/base/format_version.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/quorum/history.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <limits>
#include <map>

namespace twinsite::quorum {

namespace {

constexpr std::string_view history_keyword = "memberships";
/// Who joined was not always written.
constexpr std::size_t fewest_words = 7;
constexpr std::size_t most_words = 8;

std::int64_t ms(TimePoint at) {
    return std::chrono::duration_cast<Milliseconds>(at.time_since_epoch()).count();
}

bool has(const Ring& ring, std::uint32_t node) {
    return std::any_of(ring.members.begin(), ring.members.end(),
                       [&](const Voter& each) { return each.node == node; });
}

unsigned votes_of(const std::vector<Voter>& members) {
    unsigned sum = 0;
    for (const Voter& each : members) {
        sum += each.votes;
    }
    return sum;
}

bool came(const Ring& ring, std::uint32_t node) {
    return std::find(ring.joined.begin(), ring.joined.end(), node) != ring.joined.end();
}

/// "SINCE EXPECTED WITNESS HERE MAJORITY KNOWN 1=1,2=1", then who joined: "-" nobody, "?" not
/// known.
std::string line_of(std::int64_t since, const Ring& ring) {
    std::vector<std::string> members;
    for (const Voter& each : ring.members) {
        members.push_back(fmt::format("{}={}", each.node, each.votes));
    }
    return fmt::format("{} {} {} {:d} {:d} {:d} {} {}\n", since, ring.expected, ring.witness,
                       ring.witness_here, ring.majority_rules, ring.known,
                       members.empty() ? "-" : join(members, ","),
                       !ring.agreed          ? "?"
                       : ring.joined.empty() ? "-"
                                             : fmt::format("{}", fmt::join(ring.joined, ",")));
}

Result<Ring> ring_of(const std::vector<std::string>& words) {
    const Error damaged{ErrorKind::protocol, "the membership history is damaged"};
    Ring ring;
    std::array<std::int64_t, 5> numbers{};
    for (std::size_t i = 0; i < numbers.size(); ++i) {
        const auto number = parse_integer(words[i + 1], 0, i < 2 ? 1'000'000 : 1);
        if (!number) {
            return fail(damaged);
        }
        numbers[i] = *number;
    }
    ring.expected = static_cast<unsigned>(numbers[0]);
    ring.witness = static_cast<unsigned>(numbers[1]);
    ring.witness_here = numbers[2] == 1;
    ring.majority_rules = numbers[3] == 1;
    ring.known = numbers[4] == 1;
    for (const std::string& member :
         words[6] == "-" ? std::vector<std::string>{} : split(words[6], ",")) {
        const auto parts = split(member, "=");
        const auto id = parts.size() == 2 ? parse_integer(parts[0], 1, UINT32_MAX) : fail(damaged);
        const auto votes = id ? parse_integer(parts[1], 0, 1'000'000) : fail(damaged);
        if (!votes) {
            return fail(damaged);
        }
        ring.members.push_back({static_cast<std::uint32_t>(*id), static_cast<unsigned>(*votes)});
    }
    ring.agreed = words.size() == most_words && words[7] != "?";
    for (const std::string& word :
         !ring.agreed || words[7] == "-" ? std::vector<std::string>{} : split(words[7], ",")) {
        const auto id = parse_integer(word, 1, UINT32_MAX);
        if (!id) {
            return fail(damaged);
        }
        ring.joined.push_back(static_cast<std::uint32_t>(*id));
    }
    return ring;
}

/// Who joined is told once.
bool is_still(Ring before, const Ring& now) {
    if (now.joined.empty()) {
        before.joined.clear();
    }
    return before == now;
}

} // namespace

void History::take(const Ring& ring, TimePoint at, bool unbroken) {
    if (!entries_.empty() && !unbroken && at - seen_ > longest_gap) {
        Ring nobody_looked = entries_.back().ring;
        nobody_looked.known = false;
        entries_.push_back({seen_, std::move(nobody_looked)});
    }
    const bool known = !entries_.empty() && is_still(entries_.back().ring, ring);
    if (!known) {
        entries_.push_back({at, ring});
    }
    if (entries_.size() > remembered) {
        entries_.erase(entries_.begin(), entries_.end() - static_cast<std::ptrdiff_t>(remembered));
    }
    seen_ = at;
}

bool History::fresh(TimePoint now) const {
    return !entries_.empty() && now - seen_ <= longest_gap && now >= seen_;
}

Share History::share(std::uint32_t node, TimePoint since, TimePoint now) const {
    if (entries_.empty()) {
        return {};
    }
    const Ring& present = entries_.back().ring;
    // The last one with NODE that had begun by SINCE.
    auto first = entries_.end();
    for (auto each = entries_.begin(); each != entries_.end(); ++each) {
        if (each->since <= since && (node == 0 || has(each->ring, node))) {
            first = each;
        }
    }
    Share share{.witness = present.witness_here ? present.witness : 0,
                .expected_least = present.expected,
                .expected_most = present.expected,
                .majority_rules = present.majority_rules,
                .gone = node != 0 && present.known && !has(present, node),
                .known = first != entries_.end() && fresh(now),
                .agreed = first != entries_.end() && present.known,
                .settled = std::chrono::duration_cast<Milliseconds>(now - entries_.back().since)};
    struct Member {
        unsigned votes = 0;
        std::ptrdiff_t rings = 0;
    };
    std::map<std::uint32_t, Member> members;
    bool witness_stayed = present.witness_here;
    for (auto each = first; each != entries_.end(); ++each) {
        const Ring& ring = each->ring;
        share.known = share.known && ring.known;
        share.majority_rules = share.majority_rules && ring.majority_rules;
        share.agreed = share.agreed && ring.agreed && (each == first || ring.joined.empty());
        share.expected_least = std::min(share.expected_least, ring.expected);
        share.expected_most = std::max(share.expected_most, ring.expected);
        const TimePoint end = each + 1 == entries_.end() ? now : (each + 1)->since;
        witness_stayed = witness_stayed && (ring.witness_here || end - each->since < moment);
        for (const Voter& voter : ring.members) {
            members[voter.node].votes = std::max(members[voter.node].votes, voter.votes);
            members[voter.node].rings += each == first || !came(ring, voter.node) ? 1 : 0;
        }
    }
    // What is not here may be elsewhere, alive.
    const unsigned here = votes_of(present.members) + share.witness;
    const unsigned elsewhere = share.expected_most > here ? share.expected_most - here : 0;
    if (!share.known) {
        share.lost = elsewhere;
        return share;
    }
    const auto rings = entries_.end() - first;
    share.kept = witness_stayed ? share.witness : 0;
    share.lost = present.witness - share.witness;
    for (const auto& [id, member] : members) {
        (member.rings == rings ? share.kept : share.lost) += member.votes;
    }
    share.lost = std::min(share.lost, elsewhere);
    return share;
}

std::string History::text(std::size_t limit) const {
    std::string all = fmt::format("{} 1 {}\n", history_keyword, ms(seen_));
    std::string rings;
    for (auto each = entries_.rbegin(); each != entries_.rend(); ++each) {
        const std::string line = line_of(ms(each->since), each->ring);
        if (all.size() + rings.size() + line.size() > limit) {
            break;
        }
        rings.insert(0, line);
    }
    return all + rings;
}

Result<History> History::parse(std::string_view text) {
    const Error damaged{ErrorKind::protocol, "the membership history is damaged"};
    const auto all = lines(text);
    const auto heading = split(all.empty() ? "" : all[0]);
    if (heading.size() < 2 || heading[0] != history_keyword) {
        return fail(damaged);
    }
    TRY(check_format_version(heading[1], "the membership history"));
    const auto time = [&](std::string_view word) {
        return parse_integer(word, 0, std::numeric_limits<std::int64_t>::max() / 2'000'000)
            .map([](std::int64_t number) { return TimePoint(Milliseconds(number)); });
    };
    History history;
    const auto seen = heading.size() == 3 ? time(heading[2]) : fail(damaged);
    if (!seen) {
        return fail(damaged);
    }
    history.seen_ = *seen;
    for (std::size_t i = 1; i < all.size(); ++i) {
        const auto words = split(all[i]);
        const bool whole = words.size() == fewest_words || words.size() == most_words;
        const auto since = whole ? time(words[0]) : fail(damaged);
        const auto ring = since ? ring_of(words) : fail(damaged);
        if (!ring) {
            return fail(damaged);
        }
        history.entries_.push_back({*since, *ring});
    }
    return history;
}

} // namespace twinsite::quorum
