// What anybody on the storage network may send to the grant service, and what its volume holds.
#include "lib/grant/channel.hpp"
#include "lib/grant/codec.hpp"
#include "lib/grant/rules.hpp"
#include "tests/fuzz/input.hpp"

#include <string>

using namespace twinsite;
using namespace twinsite::grant;

namespace {

/// Whatever is asked, the result can be stored, and no two owners write to one place.
void decide_request(const Request& request) {
    const Record before{1, {{"rot", {.lun = 1}, std::string(name_prefix) + "rot.0.0", 1}}};
    const bool changes = request.verb == Verb::acquire || request.verb == Verb::extend ||
                         request.verb == Verb::adopt || request.verb == Verb::revoke;
    if (!changes) {
        return;
    }
    const auto change = decide(before, request, {.luns = {1, 2}}, "salt");
    if (!change) {
        return;
    }
    fuzz::require(decode_record(encode_record(change->record)) == change->record);
    for (const Grant& one : change->record.grants) {
        for (const Grant& other : change->record.grants) {
            fuzz::require(one.owner == other.owner || !competes(one, other));
        }
    }
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    fuzz::Input input(data, size);
    const unsigned which = input.choice(4);
    const std::string text = input.text();
    switch (which) {
    case 0:
        if (const auto request = decode_request(text, "iqn.2026-11.com.example:red")) {
            decide_request(*request);
        }
        break;
    case 1:
        if (const auto record = decode_record(text)) {
            fuzz::require(decode_record(encode_record(*record)) == *record);
        }
        break;
    case 2:
        fuzz::survive(encode_reply(decode_reply(text)));
        break;
    default: {
        fuzz::require(!verified_message("key", "greeting", text));
        const std::string line = signed_line("key", "greeting", text);
        fuzz::require(verified_message("key", "greeting", line) == text &&
                      !verified_message("key", "another greeting", line));
    }
    }
    return 0;
}
