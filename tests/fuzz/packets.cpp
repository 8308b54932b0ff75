// ARP and neighbour discovery: whoever is on the segment sends them.
#include "lib/network/packets.hpp"

#include "tests/fuzz/input.hpp"

#include <array>

using namespace twinsite::network;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::span<const std::uint8_t> packet(data, size);
    const std::array own{LinkAddress(std::array<std::uint8_t, 6>{0x52, 0x54, 0, 0, 0, 1})};
    const LinkAddress from(packet.first(std::min<std::size_t>(size, 40)));
    for (const char* text : {"192.0.2.7", "2001:db8::7"}) {
        const IpAddress address = parse_ip_address(text).value();
        for (const bool to_many : {false, true}) {
            const auto claim = claim_in(packet, from, address, own, to_many);
            if (claim) {
                twinsite::fuzz::require(claim->address == address && claim->by != own.front());
                twinsite::fuzz::survive(claim->by.text());
            }
        }
        twinsite::fuzz::survive(is_answer(packet, address));
    }
    // What we send ourselves is read as what was meant.
    if (const auto arp = decode_arp(packet); arp && !arp->sender_link.empty()) {
        const auto again = decode_arp(encode(*arp, 1));
        twinsite::fuzz::require(again && again->sender == arp->sender &&
                                again->sender_link == arp->sender_link);
    }
    return 0;
}
