#include "lab/rehearsal/guest_image.hpp"

#include <fmt/format.h>

#include <fstream>
#include <set>

namespace twinsite::lab {

namespace {

Status check_boot_sector(const std::filesystem::path& file) {
    std::string sector(512, '\0');
    std::ifstream(file, std::ios::binary).read(sector.data(), std::ssize(sector));
    // A disk for UEFI alone has the signature too, but no code before its partition table.
    if (sector.ends_with("\x55\xaa") && sector.find_first_not_of('\0') < 440) {
        return {};
    }
    return fail(ErrorKind::invalid_config,
                fmt::format(fmt::runtime(sector.starts_with("QFI\xfb")
                                             ? "{0} is qcow2: qemu-img convert -O raw {0} guest.raw"
                                             : "{0} is not a BIOS-bootable raw disk image"),
                            file.string()));
}

} // namespace

std::vector<std::string> GuestImage::lab_options() const {
    std::vector<std::string> words{"--guest-image=" + file.string(),
                                   fmt::format("--guest-mib={}", memory_mib)};
    for (const std::string& vm : vms) {
        words.push_back("--guest-vm=" + vm);
    }
    return words;
}

Result<std::optional<GuestImage>> guest_image(const cli::RehearseOptions& options,
                                              const site::Topology& topology) {
    if (options.guest_image.empty()) {
        return std::nullopt;
    }
    std::error_code error;
    const auto bytes = std::filesystem::file_size(options.guest_image, error);
    if (error) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("{}: {}", options.guest_image, error.message()));
    }
    TRY(check_boot_sector(options.guest_image));
    std::set<std::string> vms(options.guest_vms.begin(), options.guest_vms.end());
    if (vms.empty()) {
        for (const site::Vm& vm : topology.vms) {
            vms.insert(vm.name);
        }
    }
    return GuestImage{.file = std::filesystem::absolute(options.guest_image),
                      .size_mib = static_cast<std::int64_t>((bytes + (1U << 20U) - 1) >> 20U),
                      .memory_mib = options.guest_mib,
                      .vms = {vms.begin(), vms.end()}};
}

} // namespace twinsite::lab
