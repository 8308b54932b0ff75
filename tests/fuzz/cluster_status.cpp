// crm_mon's XML as DRBD's fence handler reads it, and the marker of a split brain from a node
// attribute.
#include "agents/mirror/handler/handler.hpp"
#include "tests/fuzz/input.hpp"

#include <twinsite/site/marks.hpp>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string text = twinsite::fuzz::Input(data, size).text();
    const auto view = twinsite::mirror::parse_cluster_status(
        text, {.resource = "red", .mirror = "mirror_red", .peer = "rz2-a", .own_node = "rz1-a"});
    if (view) {
        // With an answer that lacks the peer nothing is proven about it.
        const bool named = text.find("rz2-a") != std::string::npos;
        twinsite::fuzz::require(named || view->node == twinsite::mirror::PeerNode::unknown);
    }
    twinsite::fuzz::survive(twinsite::site::parse_split_marker(text));
    return 0;
}
