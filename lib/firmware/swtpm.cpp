#include <twinsite/base/text.hpp>
#include <twinsite/firmware/swtpm.hpp>

#include <fmt/format.h>

#include <string_view>

namespace twinsite::firmware {

Status check_swtpm_version(std::string_view printed) {
    if (printed.starts_with("TPM emulator version 0.7.")) {
        return {};
    }
    return fail(ErrorKind::conflict,
                fmt::format("the TPM requires swtpm 0.7, but \"swtpm --version\" reports \"{}\"",
                            one_line(printed.substr(0, printed.find_first_of(",\n")))));
}

} // namespace twinsite::firmware
