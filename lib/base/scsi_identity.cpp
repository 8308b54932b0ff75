#include <twinsite/base/scsi_identity.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <uuid/uuid.h>

#include <array>

namespace twinsite::scsi {

std::string derived_serial(std::string_view iqn, std::uint64_t lun) {
    const std::string name = fmt::format("{},{}", iqn, lun);
    std::array<unsigned char, 16> uuid{};
    ::uuid_generate_sha1(uuid.data(), *::uuid_get_template("url"), name.c_str(), name.size());
    std::array<char, UUID_STR_LEN> text{};
    ::uuid_unparse_lower(uuid.data(), text.data());
    return text.data();
}

std::string naa_of_serial(std::string_view serial) {
    constexpr std::size_t naa_digits = 25;
    std::string digits;
    for (const char c : to_lower(serial)) {
        if (((c >= '0' && c <= '9') || (c >= 'a' && c <= 'f')) && digits.size() < naa_digits) {
            digits += c;
        }
    }
    digits.append(naa_digits - digits.size(), '0');
    return "6001405" + digits;
}

} // namespace twinsite::scsi
