#include <twinsite/base/text.hpp>
#include <twinsite/quorum/history.hpp>

#include <algorithm>

namespace twinsite::quorum {

namespace {

constexpr std::int64_t most_votes = 100'000;

unsigned number(std::string_view text) {
    return static_cast<unsigned>(parse_integer(text, 0, most_votes).value_or(0));
}

void take_flags(Ring& ring, std::string_view flags) {
    for (const std::string& flag : split(flags)) {
        if (flag == "2Node" || flag == "AutoTieBreaker" || flag == "LastManStanding" ||
            flag == "AllowDownscale") {
            ring.majority_rules = false;
        }
    }
}

/// "         1          1    A,V,NMW rz1-a (local)"; the witness is node 0, named Qdevice, with
/// "(votes 1)" behind it while it does not vote here.
void take_member(Ring& ring, const std::vector<std::string>& words) {
    const auto id = parse_integer(words[0], 0, UINT32_MAX);
    const auto votes = parse_integer(words[1], 0, most_votes);
    if (!id || !votes) {
        return;
    }
    if (*id != 0) {
        ring.members.push_back({static_cast<std::uint32_t>(*id), static_cast<unsigned>(*votes)});
        return;
    }
    ring.witness = static_cast<unsigned>(*votes);
    ring.witness_here = *votes > 0;
    const auto word = std::find(words.begin(), words.end(), "(votes");
    if (word != words.end() && word + 1 != words.end()) {
        ring.witness = number(std::string_view(word[1]).substr(0, word[1].find(')')));
    }
}

} // namespace

Result<Ring> parse_quorumtool(std::string_view text) {
    Ring ring;
    bool flags = false;
    for (const std::string_view line : lines(text)) {
        const auto colon = line.find(':');
        const std::string_view key = trim(line.substr(0, colon));
        const auto words = split(line);
        if (key == "Expected votes" || key == "Highest expected") {
            ring.expected = std::max(ring.expected, number(trim(line.substr(colon + 1))));
        } else if (key == "Flags") {
            flags = true;
            take_flags(ring, line.substr(colon + 1));
        } else if (colon == std::string_view::npos && words.size() >= 3) {
            take_member(ring, words);
        }
    }
    if (!flags || ring.expected == 0 || ring.members.empty()) {
        return fail(ErrorKind::protocol,
                    "the output of corosync-quorumtool lists no votes or no members");
    }
    return ring;
}

} // namespace twinsite::quorum
