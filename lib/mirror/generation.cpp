#include <twinsite/base/text.hpp>
#include <twinsite/mirror/generation.hpp>

#include <fmt/format.h>

#include <charconv>
#include <set>
#include <vector>

namespace twinsite::mirror {

namespace {

constexpr std::uint64_t role_bit = 1;
/// The current generation of metadata that was never used (drbd_int.h, UUID_JUST_CREATED).
constexpr std::uint64_t just_created = 4;

std::uint64_t plain(std::uint64_t generation) {
    return generation & ~role_bit;
}

bool same(std::uint64_t a, std::uint64_t b) {
    return plain(a) != 0 && plain(a) == plain(b);
}

/// OTHER's current generation is one that NEWER has left behind.
bool descends(const Generation& newer, const Generation& other) {
    return same(newer.bitmap, other.current) || same(newer.history[0], other.current) ||
           same(newer.history[1], other.current);
}

} // namespace

Result<Generation> parse_generation(std::string_view text) {
    const auto words = split(trim(text), ":");
    if (words.size() < 4) {
        return fail(ErrorKind::protocol,
                    fmt::format("\"{}\" is not a list of generation identifiers", printable(text)));
    }
    std::array<std::uint64_t, 4> numbers{};
    for (std::size_t i = 0; i < numbers.size(); ++i) {
        const std::string& word = words[i];
        const auto [end, error] =
            std::from_chars(word.data(), word.data() + word.size(), numbers[i], 16);
        if (error != std::errc{} || end != word.data() + word.size()) {
            return fail(ErrorKind::protocol,
                        fmt::format("\"{}\" is not a generation identifier", printable(word)));
        }
    }
    return Generation{numbers[0], numbers[1], {numbers[2], numbers[3]}};
}

std::string to_string(const Generation& generation) {
    return fmt::format("{:016X}:{:016X}:{:016X}:{:016X}", generation.current, generation.bitmap,
                       generation.history[0], generation.history[1]);
}

Relation compare(const Generation& ours, const Generation& peers) {
    if (same(ours.current, peers.current)) {
        return Relation::same;
    }
    const bool we_are_new = plain(ours.current) == just_created || plain(ours.current) == 0;
    const bool peer_is_new = plain(peers.current) == just_created || plain(peers.current) == 0;
    if (we_are_new || peer_is_new) {
        return we_are_new == peer_is_new ? Relation::unrelated
               : peer_is_new             ? Relation::we_are_ahead
                                         : Relation::peer_is_ahead;
    }
    if (descends(ours, peers)) {
        return Relation::we_are_ahead;
    }
    if (descends(peers, ours)) {
        return Relation::peer_is_ahead;
    }
    return common_ancestor(ours, peers) != 0 ? Relation::split_brain : Relation::unrelated;
}

std::uint64_t common_ancestor(const Generation& ours, const Generation& peers) {
    const std::array left{ours.current, ours.bitmap, ours.history[0], ours.history[1]};
    const std::array right{peers.current, peers.bitmap, peers.history[0], peers.history[1]};
    for (const std::uint64_t a : left) {
        for (const std::uint64_t b : right) {
            if (same(a, b)) {
                return plain(a);
            }
        }
    }
    return 0;
}

Result<Generations> parse_generations(std::string_view text) {
    Generations all;
    const auto words = split(trim(text), ",");
    if (words.empty()) {
        return fail(ErrorKind::protocol, "no generation identifiers");
    }
    for (const std::string& word : words) {
        const auto equals = word.find('=');
        const bool plain_form = equals == std::string::npos;
        const auto number =
            plain_form ? Result<std::int64_t>(0) : parse_integer(word.substr(0, equals), 0, 65534);
        if (!number) {
            return fail(ErrorKind::protocol,
                        fmt::format("\"{}\" is not a valid volume generation", printable(word)));
        }
        const auto generation = TRY(parse_generation(plain_form ? word : word.substr(equals + 1)));
        all.emplace(static_cast<int>(*number), generation);
    }
    return all;
}

std::string to_string(const Generations& generations) {
    if (generations.size() == 1 && generations.contains(0)) {
        return to_string(generations.at(0));
    }
    std::vector<std::string> words;
    words.reserve(generations.size());
    for (const auto& [volume, generation] : generations) {
        words.push_back(fmt::format("{}={}", volume, to_string(generation)));
    }
    return join(words, ",");
}

Relation compare(const Generations& ours, const Generations& peers) {
    std::set<Relation> found;
    for (const auto& [volume, generation] : ours) {
        if (const auto other = peers.find(volume); other != peers.end()) {
            found.insert(compare(generation, other->second));
        }
    }
    const bool ahead = found.contains(Relation::we_are_ahead);
    const bool behind = found.contains(Relation::peer_is_ahead);
    return found.contains(Relation::split_brain) || (ahead && behind) ? Relation::split_brain
           : found.empty() || found.contains(Relation::unrelated)     ? Relation::unrelated
           : ahead                                                    ? Relation::we_are_ahead
           : behind                                                   ? Relation::peer_is_ahead
                                                                      : Relation::same;
}

std::uint64_t common_ancestor(const Generations& ours, const Generations& peers) {
    for (const auto& [volume, generation] : ours) {
        const auto other = peers.find(volume);
        if (other != peers.end() && other->second != generation) {
            return common_ancestor(generation, other->second);
        }
    }
    return 0;
}

} // namespace twinsite::mirror
