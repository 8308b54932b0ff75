// The disks of a backup as read-only files, through FUSE.
#pragma once

#include <twinsite/backup/blocks.hpp>

#include <memory>
#include <vector>

namespace twinsite::backup {

/// "vda.img", "red-data.img".
std::string file_name_of(const Image& image);

/// Serves them until DIRECTORY is unmounted or a signal ends it. Every block is verified; a read of
/// a damaged one fails, and is passed to ON_ERROR.
Status serve_images(const std::string& directory, const std::vector<Image>& images,
                    const std::function<Status()>& mounted,
                    const std::function<void(const Error&)>& on_error);

/// The same on a thread of its own, for every user who can reach DIRECTORY, while the result
/// exists.
Result<std::shared_ptr<void>> share_images(const std::string& directory,
                                           const std::vector<Image>& images);

} // namespace twinsite::backup
