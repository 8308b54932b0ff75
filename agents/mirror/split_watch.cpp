#include "agents/mirror/split_watch.hpp"

#include "agents/mirror/caretaker.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/drbd.hpp>
#include <twinsite/mirror/peers.hpp>
#include <twinsite/mirror/run_state.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <system_error>

namespace twinsite::mirror {

namespace {

constexpr Milliseconds timeout{3000};
constexpr std::size_t largest_note = 65536; // some dozens of volumes

/// While this is the same the generations are: the kernel begins a new one with the first write to
/// a volume that the peer misses.
std::string key_of(const Observation& seen) {
    std::string key(to_string(seen.role));
    for (const Volume& volume : seen.volumes) {
        key += fmt::format("/{}", to_string(volume.disk));
    }
    for (const Peer& peer : seen.peers) {
        key += fmt::format("/{}", to_string(peer.connection));
        for (const PeerVolume& volume : peer.volumes) {
            key += volume.out_of_sync_kib > 0 ? fmt::format("+{}", volume.volume) : "";
        }
    }
    return key;
}

bool stands_alone(const Observation& seen) {
    return std::any_of(seen.peers.begin(), seen.peers.end(),
                       [](const Peer& peer) { return peer.connection == Connection::stand_alone; });
}

} // namespace

std::string generation_attribute(std::string_view resource) {
    return fmt::format("mirror-generation-{}", resource);
}

/// Lines with value="...". Not by "attrd_updater --all": in an agent's environment
/// (CRM_meta_on_node) Pacemaker 2.1 answers about this node alone.
Result<std::vector<Generations>> shown_generations(std::string_view resource,
                                                   process::CommandRunner& runner,
                                                   const Deadline& deadline) {
    const auto all = TRY(runner.run(
        {.argv = {"cibadmin", "--query", "--xpath",
                  fmt::format("//transient_attributes//nvpair[@name='{}' or @name='{}']",
                              split_attribute(resource), generation_attribute(resource))},
         .input = {},
         .environment = {}},
        deadline));
    std::vector<Generations> shown;
    for (const std::string_view line : lines(all.out)) {
        for (const std::string& word : split(quoted_value(line, "value"))) {
            if (const auto generation = parse_generations(word)) {
                shown.push_back(*generation);
                break;
            }
        }
    }
    return shown;
}

std::string find_ancestor(const Generations& ours, const std::vector<Generations>& shown) {
    for (const Generations& theirs : shown) {
        if (theirs != ours) {
            const std::uint64_t common = common_ancestor(ours, theirs);
            return common == 0 ? "none" : fmt::format("{:016X}", common);
        }
    }
    return {};
}

std::string pair_name(std::string_view resource, int one, int other) {
    return fmt::format("{}.pair-{}-{}", resource, std::min(one, other), std::max(one, other));
}

SplitWatch::SplitWatch(std::string resource, const Folders& folders, process::CommandRunner& runner,
                       Clock& clock)
    : resource_(std::move(resource))
    , folder_(folders.run)
    , runner_(runner)
    , clock_(clock) {}

std::filesystem::path SplitWatch::file_of(const std::string& name) const {
    return RunState(folder_, name).apart();
}

SplitWatch::Note SplitWatch::read(const std::string& name) const {
    const auto words = split(read_file(file_of(name), largest_note).value_or(""));
    if (words.size() != 4) {
        return {};
    }
    return {words[0], parse_integer(words[1], 0, INT64_MAX).value_or(0),
            parse_integer(words[2], 0, INT64_MAX).value_or(0), words[3]};
}

void SplitWatch::tell(const std::string& name, Note& note, const std::string& generation,
                      UnixTime now, const Deadline& deadline) {
    const UnixTime age = now - note.told;
    if (generation == note.generation && age >= 0 && age < tell_interval) {
        return;
    }
    const auto told = attrd::NodeAttribute(generation_attribute(name), runner_)
                          .set(generation, deadline.within(clock_, timeout));
    if (!told) {
        log::info("{}", told.error().message);
    }
    note.told = told ? now : 0;
    note.generation = generation;
}

SplitWatch::Finding SplitWatch::look(const Observation& seen, UnixTime now,
                                     const Deadline& deadline, bool publishes) {
    if (!has_several_peers(seen)) {
        return look_at_pair(resource_, seen, now, deadline, publishes);
    }
    Finding all;
    for (const Peer& peer : seen.peers) {
        const std::string name = pair_name(resource_, seen.node_id, peer.node_id);
        if (peer.connection == Connection::connected) {
            withdraw_pair(name, deadline);
            continue;
        }
        const Finding one =
            look_at_pair(name, pair_with(seen, peer.name), now, deadline, publishes);
        all.peer_is_ahead = all.peer_is_ahead || one.peer_is_ahead;
        if (one.split_brain) {
            all.split_brain = one.split_brain;
        }
    }
    return all;
}

SplitWatch::Finding SplitWatch::look_at_pair(const std::string& name, const Observation& seen,
                                             UnixTime now, const Deadline& deadline,
                                             bool publishes) {
    const bool has_disk =
        std::any_of(seen.volumes.begin(), seen.volumes.end(),
                    [](const Volume& volume) { return volume.disk > Disk::failed; });
    if (!has_disk || !seen.detour.empty()) { // nothing to ask, or nobody who answers
        return {};
    }
    Note note = read(name);
    const std::string key = key_of(seen) + (publishes ? "" : "/unpublished");
    const UnixTime age = now - note.looked;
    if (key == note.key && age >= 0 && age < look_interval) {
        return {};
    }
    const auto generation =
        Drbd(resource_, runner_).generation(seen, deadline.within(clock_, timeout));
    const auto ours = generation ? parse_generations(*generation) : fail(generation.error());
    if (!ours) {
        log::info("{}: {}", resource_, ours.error().message);
        return {};
    }
    if (publishes) {
        tell(name, note, *generation, now, deadline);
    } else {
        note.told = 0;
        note.generation = *generation;
    }
    const auto shown = shown_generations(name, runner_, deadline.within(clock_, timeout));
    note.key = key;
    note.looked = now;
    std::error_code failed;
    std::filesystem::create_directories(folder_, failed);
    if (const auto noted =
            replace_file(file_of(name), fmt::format("{} {} {} {}\n", note.key, note.looked,
                                                    note.told, note.generation));
        !noted) {
        log::warning("{}", noted.error().message);
    }
    const bool apart =
        shown && std::any_of(shown->begin(), shown->end(), [&](const Generations& each) {
            const Relation relation = compare(*ours, each);
            // What the other side shows may be old. Generations without anything in common count
            // only where the kernel has refused to connect.
            return relation == Relation::split_brain ||
                   (relation == Relation::unrelated && stands_alone(seen));
        });
    if (!apart) {
        const bool ahead = shown && seen.role != Role::primary &&
                           std::any_of(shown->begin(), shown->end(), [&](const Generations& each) {
                               return compare(*ours, each) == Relation::peer_is_ahead;
                           });
        return {.peer_is_ahead = ahead};
    }
    SplitBrain split{.detected = now,
                     .generation = *generation,
                     .role = seen.role,
                     .ancestor = find_ancestor(*ours, *shown)};
    split.out_of_sync_kib = out_of_sync_kib(seen);
    return {.split_brain = std::move(split)};
}

void SplitWatch::withdraw(const Deadline& deadline) {
    std::vector<std::string> names{resource_};
    std::error_code ignored;
    for (const auto& file : std::filesystem::directory_iterator(folder_, ignored)) {
        const std::string name = file.path().stem();
        if (file.path().extension() == ".apart" && name.starts_with(resource_ + ".pair-")) {
            names.push_back(name);
        }
    }
    for (const std::string& name : names) {
        withdraw_pair(name, deadline);
    }
}

void SplitWatch::withdraw_pair(const std::string& name, const Deadline& deadline) {
    std::error_code ignored;
    if (!std::filesystem::exists(file_of(name), ignored)) {
        return;
    }
    const auto gone = attrd::NodeAttribute(generation_attribute(name), runner_)
                          .remove(deadline.within(clock_, timeout));
    if (!gone) {
        log::info("{}", gone.error().message); // the next monitor tries again
        return;
    }
    std::filesystem::remove(file_of(name), ignored);
}

} // namespace twinsite::mirror
