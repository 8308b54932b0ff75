// Imports a disk image into a volume, with qemu-img.
#pragma once

#include <twinsite/operations/environment.hpp>
#include <twinsite/operations/names.hpp>

namespace twinsite::operations {

struct SourceImage {
    std::string path; ///< absolute, or a URL
    std::string format;
    std::int64_t bytes = 0;      ///< as a guest sees it
    std::int64_t data_bytes = 0; ///< without holes
};

/// Error invalid_config: unreadable, empty, damaged, compressed, encrypted or not self-contained.
Result<SourceImage> inspect_image(Environment& env, const std::string& name);

/// Error conflict: IMAGE is larger than the CAPACITY bytes of DISK.
Status check_image_fits(const SourceImage& image, const NamedDisk& disk, std::int64_t capacity);

/// The size in bytes. Logs in as VM would. IS_NEW: wait for the target to export the volume.
Result<std::int64_t> probe_volume(Environment& env, const NamedDisk& disk, const std::string& vm,
                                  bool is_new);

/// IS_ZERO: the volume is known to read as zeros, so the holes of the image are not written.
Status write_image(Environment& env, const SourceImage& image, const NamedDisk& disk,
                   const std::string& vm, bool is_zero);

} // namespace twinsite::operations
