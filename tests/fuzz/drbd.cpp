// What DRBD's tools and the kernel print about a mirror, and what its peer makes them print.
#include "agents/mirror/link_history.hpp"
#include "lib/mirror/reports.hpp"
#include "tests/fuzz/input.hpp"

#include <twinsite/mirror/decision.hpp>
#include <twinsite/mirror/generation.hpp>
#include <twinsite/mirror/observation.hpp>

#include <algorithm>

using namespace twinsite::mirror;

namespace {

/// Whatever was seen, a decision follows.
void decide(const twinsite::Result<Observation>& seen) {
    if (seen) {
        twinsite::fuzz::survive(assess(*seen, {}), may_promote(*seen, {}), settled(*seen),
                                in_touch(*seen));
    }
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    twinsite::fuzz::Input input(data, size);
    const unsigned which = input.choice(7);
    const std::string text = input.text();
    switch (which) {
    case 0:
        decide(parse_events(text, "red"));
        break;
    case 1:
        decide(parse_status(text, "red"));
        break;
    case 2:
        decide(parse_proc_drbd(text, {0, 1}));
        break;
    case 3:
        if (const auto generation = parse_generations(text)) {
            // Two copies without any data have nothing in common; the lowest bit is the role.
            const bool empty =
                std::any_of(generation->begin(), generation->end(), [](const auto& volume) {
                    return (volume.second.current & ~std::uint64_t{1}) == 0;
                });
            twinsite::fuzz::require(compare(*generation, *generation) ==
                                    (empty ? Relation::unrelated : Relation::same));
            twinsite::fuzz::survive(common_ancestor(*generation, {}));
        }
        break;
    case 4:
        twinsite::fuzz::survive(queued_bytes(text, 7789));
        break;
    case 5:
        twinsite::fuzz::survive(check_primaries(parse_options(text), 2));
        break;
    default: {
        LinkHistory history("red");
        for (int i = 0; i < 5; ++i) {
            twinsite::fuzz::survive(history.take(text, {}), history.state({}));
        }
    }
    }
    return 0;
}
