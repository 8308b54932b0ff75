#include "agents/mirror/fence_review.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/fence.hpp>
#include <twinsite/mirror/peers.hpp>
#include <twinsite/mirror/run_state.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::mirror {

namespace {

/// As the kernel does when a peer is lost. drbdadm knows the handler, and passes on what the kernel
/// of DRBD 9 says of the peer: by hand somebody has to say it.
process::Command question_about(const Peer& peer, std::string_view resource) {
    process::Command command{.argv = {"drbdadm", "fence-peer", std::string(resource)},
                             .input = {},
                             .environment = {{review_variable, "1"},
                                             {"DRBD_DONT_WARN_ON_VERSION_MISMATCH", "1"},
                                             {"LC_ALL", "C"}}};
    if (peer.node_id >= 0) {
        command.environment.emplace_back("DRBD_PEER_NODE_ID", std::to_string(peer.node_id));
    }
    return command;
}

bool is_split_off(const Peer& peer) {
    return peer.connection == Connection::stand_alone;
}

Status ask_handler(const Observation& seen, std::string_view resource,
                   process::CommandRunner& runner, const Deadline& deadline) {
    for (const Peer& peer : lost_peers(seen)) {
        if (waits_for_fencing(seen) || !is_split_off(peer)) {
            TRY(runner.run(question_about(peer, resource), deadline));
        }
    }
    return {};
}

bool stands_alone(const Observation& seen) {
    const auto lost = lost_peers(seen);
    return !lost.empty() && std::all_of(lost.begin(), lost.end(), is_split_off);
}

} // namespace

Result<FenceWord> read_fence_word(const Folders& folders, std::string_view resource) {
    const auto text = TRY(read_file(RunState(folders.run, resource).fence(), 4096));
    const auto all = lines(text);
    const auto numbers = all.empty() ? std::vector<std::string>{} : split(all[0]);
    if (all.size() < 2 || numbers.size() != 2) {
        return fail(ErrorKind::protocol, "the stored result of the fence handler is damaged");
    }
    const auto asked = parse_integer(numbers[0], 0, INT64_MAX);
    const auto answer = parse_integer(numbers[1], 0, 255);
    if (!asked || !answer) {
        return fail(ErrorKind::protocol, "the stored result of the fence handler is damaged");
    }
    return FenceWord{*asked, static_cast<int>(*answer), printable(all[1], 200)};
}

Status write_fence_word(const Folders& folders, std::string_view resource, const FenceWord& word) {
    std::error_code ignored;
    std::filesystem::create_directories(folders.run, ignored);
    return replace_file(RunState(folders.run, resource).fence(),
                        fmt::format("{} {}\n{}\n", word.asked, word.answer, word.reason), 0600);
}

bool review_is_due(const Observation& seen, UnixTime asked, UnixTime now) {
    if (seen.role != Role::primary || is_connected(seen) || !seen.detour.empty()) {
        return false;
    }
    const bool lately = now >= asked && now - asked < review_interval;
    return waits_for_fencing(seen) || (!stands_alone(seen) && !lately);
}

std::string review_fencing(const Observation& seen, std::string_view resource,
                           const Folders& folders, process::CommandRunner& runner, UnixTime now,
                           const Deadline& deadline) {
    if (seen.role != Role::primary || (is_connected(seen) && seen.suspended.empty())) {
        return {};
    }
    auto word = read_fence_word(folders, resource);
    if (!word || !review_is_due(seen, word->asked, now)) {
        return standing_io(seen, word ? word->reason : "");
    }
    const auto asked = ask_handler(seen, resource, runner, deadline);
    if (!asked) {
        log::warning("{}: the fence handler failed: {}", resource, asked.error().message);
        return standing_io(seen, word->reason);
    }
    word = read_fence_word(folders, resource);
    const bool released = word && proves(seen, static_cast<FenceAnswer>(word->answer));
    return released && waits_for_fencing(seen) ? "" : standing_io(seen, word ? word->reason : "");
}

Status fence_outdated_peers(const Observation& seen, std::string_view resource,
                            const Folders& folders, process::CommandRunner& runner,
                            const Deadline& deadline) {
    for (const Peer& peer : lost_peers(seen)) {
        if (!is_outdated(peer)) {
            continue;
        }
        const auto said = TRY(runner.run(question_about(peer, resource), deadline));
        if (!proves(seen, static_cast<FenceAnswer>(said.exit_code))) {
            const auto word = read_fence_word(folders, resource);
            return fail(ErrorKind::conflict,
                        fmt::format("{}: {}", peer.name,
                                    word ? word->reason : "the fence handler returned no result"));
        }
    }
    return {};
}

} // namespace twinsite::mirror
