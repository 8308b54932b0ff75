// What a witness answers that somebody else has written to, and what stands at an arbiter's socket.
#include "lib/witness/messages.hpp"
#include "tests/fuzz/input.hpp"

#include <twinsite/arbiter/client.hpp>
#include <twinsite/arbiter/fencing.hpp>
#include <twinsite/arbiter/solo.hpp>
#include <twinsite/arbiter/vote.hpp>

using namespace twinsite;
using namespace twinsite::arbiter;

namespace {

/// Whatever stands there, rz1-a decides something, and nothing kills a host that is here.
void decide(const WitnessState& seen) {
    const Hosts hosts{{{"rz1", {"rz1-a", "rz1-b"}}, {"rz2", {"rz2-a", "rz2-b"}}}};
    const Standing here{.host = "rz1-a",
                        .ring = "1.4",
                        .members = {"rz1-a", "rz1-b"},
                        .ring_age = Milliseconds(5'000),
                        .quorate = true,
                        .was_quorate = true};
    const Judgement judgement = judge(hosts, here, seen);
    fuzz::require(!judgement.claim || !judgement.claim->hosts.empty());
    fuzz::require(may_fence(hosts, here, seen, "rz1-b").proof == Proof::refused);
    fuzz::survive(is_contained(hosts, here, seen, "rz2-a"),
                  is_dead_by_time(hosts, here, seen, "rz2-a", {}, {}),
                  may_promote(hosts, here, {"1.4", Vote::yes, {}}, seen, {"red", "rz1", "rz2-a"},
                              Milliseconds(0)));
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    fuzz::Input input(data, size);
    const unsigned which = input.choice(4);
    const std::string text = input.text();
    switch (which) {
    case 0:
        if (const auto answer = witness::read_answer(text, "twinsite/metro/")) {
            decide(answer->state);
        }
        break;
    case 1:
        decide(read_entries({{"present/rz2-a", text, 1},
                             {"lead/rz1", text, 2},
                             {"solo/red", text, 3},
                             {text, "rz1", 4}}));
        break;
    case 2:
        fuzz::survive(witness::read_lease(text), parse_reply(text));
        break;
    default:
        fuzz::require(witness::from_base64(witness::to_base64(text)) == text);
        fuzz::survive(witness::from_base64(text));
    }
    return 0;
}
