// A firmware volume that is damaged, and contents that a guest has chosen.
#include "tests/fuzz/input.hpp"

#include <twinsite/firmware/record.hpp>

#include <string>

using namespace twinsite;
using namespace twinsite::firmware;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    fuzz::Input input(data, size);
    const unsigned which = input.choice(2);
    const std::string text = input.text().substr(0, largest_part);
    MemoryVolume volume;
    if (which == 0) {
        fuzz::require(store(volume, Part::variables, text) &&
                      load(volume, Part::variables) == text);
        return 0;
    }
    // TEXT overwrites one copy. A newer format is refused; anything else can be replaced.
    fuzz::require(store(volume, Part::tpm, "state").has_value());
    volume.image.replace(slot_bytes, text.size(), text);
    if (load(volume, Part::tpm) && store(volume, Part::tpm, "next")) {
        fuzz::require(load(volume, Part::tpm) == std::string("next"));
    }
    return 0;
}
