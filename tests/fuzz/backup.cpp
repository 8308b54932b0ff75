// What somebody with write access to a backup store may put there.
#include "tests/fuzz/input.hpp"

#include <twinsite/backup/blocks.hpp>
#include <twinsite/backup/provenance.hpp>
#include <twinsite/backup/store.hpp>

#include <string>

using namespace twinsite;
using namespace twinsite::backup;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    fuzz::Input input(data, size);
    const unsigned which = input.choice(3);
    const std::string text = input.text();
    if (which == 2) {
        if (const auto provenance = parse_provenance(text)) {
            fuzz::require(parse_provenance(to_text(*provenance)) == *provenance);
        }
        return 0;
    }
    // The checksum is no signature, so an attacker supplies a valid one.
    const auto manifest =
        parse_manifest(which == 0 ? text : text + "end " + digest_of(text) + "\n");
    if (manifest) {
        const std::string written = to_text(*manifest);
        const auto again = parse_manifest(written);
        fuzz::require(again && to_text(*again) == written);
        fuzz::survive(describe_blocks(*manifest, {zero_block_digest()}));
    }
    return 0;
}
