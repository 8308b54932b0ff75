// How the VM agent tells the libvirt hook that a start is its own.
#pragma once

#include <twinsite/base/handle.hpp>

#include <filesystem>
#include <string_view>

namespace twinsite::guard {

inline constexpr const char* permit_directory = "/run/twinsite";
/// While this file exists, the hook refuses nothing and twinsited only reports.
inline constexpr const char* override_file = "/run/twinsite-override";

/// A file lock, so that it ends with the agent even if that is killed.
class StartPermit {
public:
    /// Holds nothing unless ACTION is "start". If the lock cannot be taken, the hook's refusal
    /// becomes the error of the start.
    static StartPermit for_action(std::string_view action, std::string_view resource,
                                  const std::filesystem::path& directory = permit_directory);
    [[nodiscard]] static bool is_held(std::string_view resource,
                                      const std::filesystem::path& directory = permit_directory);

    StartPermit(const StartPermit&) = delete;
    StartPermit& operator=(const StartPermit&) = delete;
    ~StartPermit();

private:
    explicit StartPermit(std::filesystem::path file);

    std::filesystem::path file_;
    FileDescriptor lock_;
};

} // namespace twinsite::guard
