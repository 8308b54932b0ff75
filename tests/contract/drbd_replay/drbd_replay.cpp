// drbd-replay stands in for drbdadm and drbdsetup, and answers with what was recorded on a real
// DRBD 9.3.3. It is a replay, not a model: a story says which state follows which.
//
//   drbd-replay enter STATE     the kernel is in STATE from now on; "down": no resource
//   drbd-replay on VERB STATE   the next VERB of drbdadm or drbdsetup leads to STATE
//   drbd-replay refuse VERB WHY every VERB fails from now on
//   drbd-replay stream FILE     events2 tells these events, at their recorded times
//
// What needs no kernel goes to the real drbdadm, which also calls the handlers.
#include "lib/mirror/reports.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/mirror/fence.hpp>
#include <twinsite/mirror/peers.hpp>
#include <twinsite/process/command.hpp>

#include <fmt/format.h>

#include <cstdio>
#include <fstream>
#include <set>
#include <thread>

using namespace twinsite;

namespace {

using Words = std::vector<std::string>;

const std::filesystem::path folder = "/run/drbd-replay";
constexpr auto longest_story = std::chrono::minutes(3);

std::string text_of(const std::string& file) {
    return read_file(folder / file).value_or("");
}

void append(const std::string& file, const std::string& text) {
    std::ofstream(folder / file, std::ios::app) << text;
}

std::string recorded(const std::string& kind) {
    return text_of(fmt::format("recorded/{}.{}", text_of("state"), kind));
}

int answer(std::string_view text) {
    fmt::print("{}", text);
    std::fflush(stdout);
    return 0;
}

int refuse(std::string_view why, int exit_code = 10) {
    fmt::print(stderr, "{}\n", why);
    return exit_code;
}

int store(const std::string& file, const std::string& text) {
    return replace_file(folder / file, text) ? 0 : refuse("drbd-replay: cannot write " + file);
}

int enter(const std::string& state) {
    store("state", state);
    if (state == "down") {
        append("events", "destroy resource name:red\n");
        return 0;
    }
    const std::string events = recorded("events");
    std::string changes;
    for (const std::string_view line : lines(events)) {
        if (line.starts_with("exists ") && line != "exists -") {
            changes += fmt::format("change{}\n", line.substr(line.find(' ')));
        }
    }
    append("events", changes);
    if (const std::string shown = recorded("show"); !shown.empty()) {
        store("show", shown); // options stay as they are from one state to the next
    }
    return changes.empty() ? refuse("drbd-replay: no recording of " + state) : 0;
}

/// "2026-11-30T21:31:35.358233+00:00 change connection ...", up to the end of the resource.
int stream(const std::string& file) {
    const std::string text = text_of("recorded/" + file);
    std::optional<double> before;
    for (const std::string_view line : lines(text)) {
        const Words time = split(line, "T:+");
        const double at =
            std::stod(time.at(1)) * 3600 + std::stod(time.at(2)) * 60 + std::stod(time.at(3));
        std::this_thread::sleep_for(std::chrono::duration<double>(at - before.value_or(at)));
        before = at;
        const std::string_view event = line.substr(line.find(' ') + 1);
        if (event.starts_with("destroy resource")) {
            return enter("down");
        }
        append("events", fmt::format("{}\n", event));
    }
    return refuse("drbd-replay: the resource never ends in " + file);
}

int follow_events() {
    std::size_t told = text_of("events").size();
    answer(recorded("events"));
    SystemClock clock;
    poll_until(clock, Deadline::after(clock, longest_story), Milliseconds(20), [&] {
        const std::string all = text_of("events");
        answer(all.substr(told));
        told = all.size();
        return false;
    });
    return 0;
}

/// The recording has each question, "$ drbdsetup get-gi red 1 0", and below it the answer.
int generations(const Words& words) {
    const std::string all = recorded("gi");
    const auto at = all.find(join(words, " ") + "\n");
    return at == std::string::npos ? refuse("drbd-replay: no generations were recorded")
                                   : answer(lines(std::string_view(all).substr(at)).at(1));
}

int real_drbdadm(process::Command command) {
    command.argv.front() = (folder / "real/drbdadm").string();
    const auto said =
        process::SystemCommandRunner().run(command, Deadline::after(SystemClock(), longest_story));
    if (!said) {
        return refuse(said.error().message);
    }
    fmt::print(stderr, "{}", said->err);
    answer(said->out);
    return said->exit_code;
}

/// As the kernel does before a promotion.
bool fence_lost_peers() {
    const auto seen = mirror::parse_status(recorded("json"), "red").value();
    bool fenced = true;
    for (const mirror::Peer& peer : mirror::lost_peers(seen)) {
        if (!mirror::is_outdated(peer)) {
            const int code = real_drbdadm({{"drbdadm", "fence-peer", "red"},
                                           {},
                                           {{"DRBD_PEER_NODE_ID", std::to_string(peer.node_id)}}});
            fenced = fenced && mirror::proves(seen, static_cast<mirror::FenceAnswer>(code));
        }
    }
    return fenced;
}

/// Every attempt is noted, and one that the story does not expect fails.
int change(const Words& words) {
    append("changes", join(words, " ") + "\n");
    const std::string next = text_of("on-" + words[1]);
    if (next.empty()) {
        return refuse("drbd-replay: the story has no " + words[1]);
    }
    if (words[1] == "primary" && words.at(2) != "--force" && !fence_lost_peers()) {
        return refuse(
            "red: State change failed: (-7) Refusing to be Primary while peer is not outdated", 11);
    }
    std::filesystem::remove(folder / ("on-" + words[1]));
    return enter(next);
}

int as_tool(const Words& words) {
    static const std::set<std::string> without_kernel{
        "--version", "after-resync-target", "dump",        "fence-peer", "out-of-sync", "sh-dev",
        "sh-minor",  "split-brain",         "unfence-peer"};
    const std::string& verb = words.at(1);
    if (const std::string why = text_of("refuse-" + verb); !why.empty()) {
        return refuse(why);
    }
    if (verb == "status") {
        return answer(text_of("state") == "down" ? "[]\n" : recorded("json"));
    }
    if (verb == "show") {
        return answer(text_of("show"));
    }
    if (verb == "events2") {
        return follow_events();
    }
    if (verb == "get-gi") {
        return generations(words);
    }
    return without_kernel.contains(verb) ? real_drbdadm({words, {}, {}}) : change(words);
}

int as_director(const Words& words) {
    const std::string& verb = words.at(1);
    if (verb == "enter") {
        return enter(words.at(2));
    }
    return verb == "stream" ? stream(words.at(2)) : store(verb + "-" + words.at(2), words.at(3));
}

} // namespace

int main(int argc, char** argv) {
    try {
        Words words(argv, argv + argc);
        words.at(0) = std::filesystem::path(words.at(0)).filename();
        return words[0] == "drbd-replay" ? as_director(words) : as_tool(words);
    } catch (const std::exception& error) {
        return refuse(fmt::format("drbd-replay: {}", error.what()));
    }
}
