// The identifiers by which initiators recognize a LUN.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace twinsite::scsi {

/// The default serial number: a UUID that depends only on the target name and LUN number.
std::string derived_serial(std::string_view iqn, std::uint64_t lun);

/// The NAA identifier that LIO derives from a serial number, as 32 hexadecimal digits.
std::string naa_of_serial(std::string_view serial);

} // namespace twinsite::scsi
