#include "tests/support/in_root.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <unistd.h>

#include <cstdlib>
#include <string_view>
#include <system_error>

namespace twinsite::testing {

std::filesystem::path cached_root() {
    const char* named = std::getenv("TWINSITE_ROOT");
    return named != nullptr && *named != '\0' ? named : "/var/cache/twinsite/root-full";
}

/// capabilities(7), proc(5)
static bool may_mount() {
    constexpr std::string_view effective = "CapEff:";
    constexpr unsigned sys_admin = 21;
    const std::string status = read_file("/proc/self/status").value_or("");
    for (const std::string_view line : lines(status)) {
        if (line.starts_with(effective)) {
            const std::string mask(trim(line.substr(effective.size())));
            return (std::strtoull(mask.c_str(), nullptr, 16) >> sys_admin & 1U) != 0;
        }
    }
    return true;
}

std::optional<std::string> root_is_missing() {
    std::error_code error;
    if (!std::filesystem::exists(cached_root() / "usr/bin/env", error)) {
        return fmt::format("there is no cached root at {} (TWINSITE_ROOT names another one)",
                           cached_root().string());
    }
    if (::geteuid() != 0) {
        return "only root may enter the cached root";
    }
    if (!may_mount()) {
        return "namespaces and mounts are forbidden here, as in an ordinary container: docker run "
               "--cap-add SYS_ADMIN --security-opt apparmor=unconfined allows them";
    }
    return std::nullopt;
}

Result<process::Output> run_in_root(const std::vector<std::string>& argv,
                                    const std::vector<Bind>& binds, Milliseconds timeout) {
    process::Command command{.argv = {TWINSITE_TEST_SUPPORT_DIR "/in-root"},
                             .input = {},
                             .environment = {{"TWINSITE_ROOT", cached_root().string()}}};
    for (const auto& [source, target] : binds) {
        command.argv.emplace_back("--bind");
        command.argv.push_back(source.string() + "=" + target.string());
    }
    command.argv.emplace_back("--");
    command.argv.insert(command.argv.end(), argv.begin(), argv.end());
    return process::SystemCommandRunner().run(command, Deadline::after(SystemClock(), timeout));
}

} // namespace twinsite::testing
