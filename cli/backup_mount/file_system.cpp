#include "cli/backup_mount/file_system.hpp"

#include <twinsite/base/handle.hpp>

#define FUSE_USE_VERSION 31
#include <fuse3/fuse.h>
#include <fuse3/fuse_lowlevel.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <list>

namespace twinsite::backup {

namespace {

constexpr std::size_t cached_blocks = 16;

struct Mount {
    const std::vector<Image>& images;
    const std::function<void(const Error&)>& on_error;
    std::list<std::pair<std::string, std::string>> cache{}; ///< by digest; the most recent first

    [[nodiscard]] const Image* find(const std::string& path) const {
        const auto image = std::ranges::find(images, path.substr(1), file_name_of);
        return image == images.end() ? nullptr : &*image;
    }

    /// Valid until the next call.
    Result<std::string_view> block_of(const Image& image, std::int64_t block) {
        const std::string digest = TRY(image.digest(block));
        const auto known = std::ranges::find(cache, digest, &decltype(cache)::value_type::first);
        if (known != cache.end()) {
            cache.splice(cache.begin(), cache, known);
        } else {
            std::string bytes = TRY(image.checked(block, digest));
            cache.emplace_front(digest, std::move(bytes));
            cache.resize(std::min(cache.size(), cached_blocks));
        }
        if (std::ssize(cache.front().second) != image.bytes_in(block)) {
            return fail(ErrorKind::protocol, "a block of " + image.name + " has the wrong size");
        }
        return cache.front().second;
    }
};

Mount& current_mount() {
    return *static_cast<Mount*>(fuse_get_context()->private_data);
}

int get_attributes(const char* path, struct stat* info, fuse_file_info* /*file*/) {
    const Image* image = current_mount().find(path);
    if (image == nullptr && std::string_view(path) != "/") {
        return -ENOENT;
    }
    *info = {};
    info->st_mode = image == nullptr ? S_IFDIR | 0500 : S_IFREG | 0400;
    info->st_nlink = 1;
    info->st_uid = ::geteuid();
    info->st_size = image == nullptr ? 0 : image->bytes;
    info->st_blocks = info->st_size / 512; // otherwise cp and tar take it for one hole
    return 0;
}

int list_directory(const char* /*path*/, void* buffer, fuse_fill_dir_t fill, off_t /*offset*/,
                   fuse_file_info* /*file*/, fuse_readdir_flags /*flags*/) {
    for (const Image& image : current_mount().images) {
        fill(buffer, file_name_of(image).c_str(), nullptr, 0, fuse_fill_dir_flags{});
    }
    return 0;
}

int read_bytes(const char* path, char* buffer, std::size_t size, off_t offset,
               fuse_file_info* /*file*/) {
    Mount& mount = current_mount();
    const Image* image = mount.find(path);
    std::size_t done = 0;
    while (image != nullptr && done < size && offset < image->bytes) {
        const auto block = mount.block_of(*image, offset / block_size);
        if (!block) {
            mount.on_error(block.error());
            return -EIO;
        }
        const std::size_t copied =
            block->copy(buffer + done, size - done, static_cast<std::size_t>(offset % block_size));
        done += copied;
        offset += static_cast<off_t>(copied);
    }
    return static_cast<int>(done);
}

} // namespace

std::string file_name_of(const Image& image) {
    std::string name = image.name + ".img";
    std::ranges::replace(name, '/', '-');
    return name;
}

Status serve_images(const std::string& directory, const std::vector<Image>& images,
                    const std::function<Status()>& mounted,
                    const std::function<void(const Error&)>& on_error) {
    Mount mount{images, on_error};
    fuse_args arguments{};
    const ScopeExit free_arguments([&] { fuse_opt_free_args(&arguments); });
    fuse_opt_add_arg(&arguments, "twinsite");
    fuse_opt_add_arg(&arguments, "-oro,noexec,default_permissions,kernel_cache");
    fuse_operations operations{};
    operations.getattr = get_attributes;
    operations.readdir = list_directory;
    operations.read = read_bytes;
    const CHandle<fuse, fuse_destroy> session(
        fuse_new(&arguments, &operations, sizeof operations, &mount));
    if (!session || fuse_mount(session.get(), directory.c_str()) != 0) {
        return fail(ErrorKind::not_installed, "cannot mount a FUSE file system on " + directory);
    }
    fuse_set_signal_handlers(fuse_get_session(session.get()));
    const ScopeExit unmount([&] {
        fuse_remove_signal_handlers(fuse_get_session(session.get()));
        fuse_unmount(session.get());
    });
    TRY(mounted());
    const int ended = fuse_loop(session.get()); // positive: by that signal
    return ended < 0 ? fail(error_from_errno(-ended, directory)) : Status();
}

} // namespace twinsite::backup
