#include "cli/backup_mount/file_system.hpp"

#include <twinsite/base/handle.hpp>

#define FUSE_USE_VERSION 31
#include <fuse3/fuse.h>
#include <fuse3/fuse_lowlevel.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <list>
#include <thread>

namespace twinsite::backup {

namespace {

constexpr std::size_t cached_blocks = 16;

struct Mount {
    std::vector<Image> images;
    std::function<void(const Error&)> on_error;
    bool shared = false;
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
    info->st_mode = image == nullptr ? S_IFDIR | 0555 : S_IFREG | 0444;
    info->st_mode &= current_mount().shared ? ~0U : ~077U;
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

class FileSystem {
public:
    explicit FileSystem(Mount mount)
        : mount_(std::move(mount)) {}
    FileSystem(const FileSystem&) = delete;
    FileSystem& operator=(const FileSystem&) = delete;
    ~FileSystem() {
        thread_ = {};
        if (mounted_) {
            fuse_unmount(handle_.get());
        }
    }

    Status mount(const std::string& directory) {
        fuse_args arguments{};
        const ScopeExit free_arguments([&] { fuse_opt_free_args(&arguments); });
        fuse_opt_add_arg(&arguments, "twinsite");
        fuse_opt_add_arg(&arguments, "-oro,noexec,default_permissions,kernel_cache");
        if (mount_.shared) {
            fuse_opt_add_arg(&arguments, "-oallow_other");
        }
        fuse_operations operations{};
        operations.getattr = get_attributes;
        operations.readdir = list_directory;
        operations.read = read_bytes;
        handle_.reset(fuse_new(&arguments, &operations, sizeof operations, &mount_));
        mounted_ = handle_ && fuse_mount(handle_.get(), directory.c_str()) == 0;
        return mounted_ ? Status()
                        : fail(ErrorKind::not_installed,
                               "cannot mount a FUSE file system on " + directory);
    }

    [[nodiscard]] fuse* handle() const { return handle_.get(); }

    /// fuse_loop() would not end while a file is open.
    void serve_in_background() {
        thread_ = std::jthread([session = fuse_get_session(handle())](const std::stop_token& stop) {
            fuse_buf buffer{};
            while (!stop.stop_requested() && fuse_session_exited(session) == 0) {
                pollfd waiting{fuse_session_fd(session), POLLIN, 0};
                if (::poll(&waiting, 1, 200) > 0 &&
                    fuse_session_receive_buf(session, &buffer) > 0) {
                    fuse_session_process_buf(session, &buffer);
                }
            }
            std::free(buffer.mem); // NOLINT(*-no-malloc,*-owning-memory): libfuse allocates it
        });
    }

private:
    Mount mount_;
    CHandle<fuse, fuse_destroy> handle_;
    bool mounted_ = false;
    std::jthread thread_;
};

} // namespace

std::string file_name_of(const Image& image) {
    std::string name = image.name + ".img";
    std::ranges::replace(name, '/', '-');
    return name;
}

Status serve_images(const std::string& directory, const std::vector<Image>& images,
                    const std::function<Status()>& mounted,
                    const std::function<void(const Error&)>& on_error) {
    FileSystem files({images, on_error});
    TRY(files.mount(directory));
    fuse_set_signal_handlers(fuse_get_session(files.handle()));
    const ScopeExit restore([&] { fuse_remove_signal_handlers(fuse_get_session(files.handle())); });
    TRY(mounted());
    const int ended = fuse_loop(files.handle()); // positive: by that signal
    return ended < 0 ? fail(error_from_errno(-ended, directory)) : Status();
}

Result<std::shared_ptr<void>> share_images(const std::string& directory,
                                           const std::vector<Image>& images) {
    auto files = std::make_shared<FileSystem>(Mount{images, [](const Error&) {}, true});
    TRY(files->mount(directory));
    files->serve_in_background();
    return files;
}

} // namespace twinsite::backup
