// The texts that an iSCSI target is specified with. What was accepted is written into LIO's tree
// and into tgt's requests, where a slash, a comma or a blank would be something else.
#include "lib/target/lio/inventory.hpp"
#include "tests/fuzz/input.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/target/specification.hpp>

#include <algorithm>

using namespace twinsite;
using namespace twinsite::target;

namespace {

bool is_one_word(std::string_view text) {
    return !text.empty() && std::all_of(text.begin(), text.end(),
                                        [](char c) { return c > 0x20 && c < 0x7f && c != '/'; });
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    fuzz::Input input(data, size);
    const unsigned which = input.choice(5);
    const std::string text = input.text();
    if (const auto luns = parse_luns(text); which == 0 && luns) {
        Specification made{.iqn = "iqn.x:a", .luns = *luns, .portals = {}, .initiators = {}};
        fuzz::survive(complete_identities(made, text, "", ""));
        fuzz::require(luns->back().path.find(',') == std::string::npos);
    }
    if (const auto portals = parse_portals(text); which == 1 && portals) {
        for (const Portal& portal : *portals) {
            const auto again = parse_portals(portal.text());
            fuzz::require(again && again->front() == portal);
        }
    }
    if (const auto initiators = parse_initiators(text); which == 2 && initiators) {
        for (const Initiator& each : *initiators) {
            fuzz::require(is_one_word(lio::acl_name(each.name)));
        }
    }
    if (which == 3 && check_iscsi_name(text)) {
        fuzz::require(is_one_word(text));
        fuzz::require(lio::is_backstore_of(lio::backstore_name(text, 7), text));
    }
    std::vector<Initiator> known{{.name = "iqn.x:a"}};
    if (which == 4 && parse_initiator_credentials(text, known) && !known.front().incoming.empty()) {
        fuzz::require(text.find(known.front().incoming.password) != std::string::npos);
    }
    return 0;
}
