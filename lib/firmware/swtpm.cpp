#include <twinsite/base/text.hpp>
#include <twinsite/firmware/swtpm.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>

namespace twinsite::firmware {

Status check_swtpm_version(std::string_view printed) {
    if (std::ranges::any_of(std::array{7, 8, 9, 10}, [&](int minor) {
            return printed.starts_with(fmt::format("TPM emulator version 0.{}.", minor));
        })) {
        return {};
    }
    return fail(
        ErrorKind::conflict,
        fmt::format("the TPM requires swtpm 0.7 to 0.10, but \"swtpm --version\" reports \"{}\"",
                    one_line(printed.substr(0, printed.find_first_of(",\n")))));
}

bool saves_state_on_exit(std::string_view printed) {
    return !printed.starts_with("TPM emulator version 0.7.");
}

} // namespace twinsite::firmware
