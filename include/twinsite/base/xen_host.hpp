// Recognizes a Xen host.
#pragma once

#include <twinsite/base/file.hpp>

#include <charconv>
#include <cstdint>
#include <filesystem>
#include <string>

namespace twinsite {

/// Whether this system is dom0. False for a guest of Xen, and after a boot without the hypervisor.
/// ROOT is "/" except in tests.
inline Result<bool> is_xen_control_domain(const std::filesystem::path& root = "/") {
    const std::filesystem::path file = root / "sys/hypervisor/properties/features";
    const auto text = read_file(file);
    if (!text) {
        return text.error().kind == ErrorKind::not_found ? Result<bool>(false) : fail(text.error());
    }
    std::uint64_t features = 0;
    if (std::from_chars(text->data(), text->data() + text->size(), features, 16).ec !=
        std::errc()) {
        return fail(ErrorKind::protocol, file.string() + " cannot be parsed");
    }
    constexpr unsigned dom0_bit = 11; // XENFEAT_dom0
    return ((features >> dom0_bit) & 1U) != 0;
}

} // namespace twinsite
