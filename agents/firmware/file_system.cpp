#include "agents/firmware/file_system.hpp"

#include <twinsite/base/firmware_state.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/log/log.hpp>

#define FUSE_USE_VERSION 31
#include <twinsite/base/file.hpp>
#include <twinsite/xml/document.hpp>

#include <fuse3/fuse.h>
#include <fuse3/fuse_lowlevel.h>

#include <cerrno>
#include <csignal>
#include <map>
#include <optional>

namespace twinsite::firmware {

namespace {

constexpr std::size_t most_files = 32;

struct File {
    mode_t mode = 0;
    uid_t owner = 0;
    gid_t group = 0;
    std::string content{};
};

struct Tree {
    Writer& writer;
    std::string status_file;
    std::map<std::string, File, std::less<>> files{};
    FlashWrites flash{};
    std::mutex mutex{}; ///< never held while waiting for storage
};

Tree& tree() {
    return *static_cast<Tree*>(fuse_get_context()->private_data);
}

std::string parent_of(const std::string& path) {
    return std::filesystem::path(path).parent_path();
}

std::optional<Part> part_at(std::string_view path) {
    if (path == firmware_state::tpm_file) {
        return Part::tpm;
    }
    return path == firmware_state::variables_file ? std::optional(Part::variables) : std::nullopt;
}

/// PATH is null for a file that is open but removed.
int with_file(const char* path, const std::function<int(File&)>& action) {
    const std::scoped_lock lock(tree().mutex);
    const auto found = tree().files.find(path == nullptr ? "" : path);
    return found == tree().files.end() ? -ENOENT : action(found->second);
}

/// "STATE/REASON", or "" if libvirt has no such domain.
std::string domain_state(const std::string& status_file) {
    const auto document = xml::parse(read_file(status_file).value_or(""));
    const xml::Element status = document ? xml::root_of(*document) : xml::Element();
    return status ? status.attribute("state") + "/" + status.attribute("reason") : "";
}

/// While the guest is paused for a migration, swtpm writes only for its own sake: as it receives
/// the state, or as it exits.
bool postpone_tpm_state(const char* path) {
    const std::string& status_file = tree().status_file;
    const std::string state = status_file.empty() ? "" : domain_state(status_file);
    if (state != "paused/migration" && !state.starts_with("paused/post-copy")) {
        return false;
    }
    return with_file(path, [&](const File& file) {
               tree().writer.postpone(file.content, [status_file] {
                   return domain_state(status_file).starts_with("running/");
               });
               return 0;
           }) == 0;
}

int make_durable(const char* path) {
    const auto part = part_at(path == nullptr ? "" : path);
    if (!part || (part == Part::tpm && postpone_tpm_state(path))) {
        return 0;
    }
    const Part which = *part;
    const int error = with_file(path, [which](const File& file) {
        tree().writer.submit(which, file.content);
        return 0;
    });
    // Even SIGKILL does not end a process until its request has been answered.
    const auto cancelled = [] {
        return fuse_interrupted() != 0 ||
               fuse_session_exited(fuse_get_session(fuse_get_context()->fuse)) != 0;
    };
    return error != 0 || tree().writer.wait(which, cancelled) ? error : -EINTR;
}

int get_attributes(const char* path, struct stat* status, fuse_file_info*) {
    return with_file(path, [&](const File& file) {
        *status = {};
        status->st_mode = file.mode;
        status->st_nlink = 1;
        status->st_uid = file.owner;
        status->st_gid = file.group;
        status->st_size = std::ssize(file.content);
        status->st_blocks = (status->st_size + 511) / 512;
        return 0;
    });
}

int list_directory(const char* path, void* buffer, fuse_fill_dir_t add, off_t, fuse_file_info*,
                   fuse_readdir_flags) {
    return with_file(path, [&](const File&) {
        for (const auto& [name, file] : tree().files) {
            if (name != "/" && parent_of(name) == path) {
                add(buffer, name.substr(name.rfind('/') + 1).c_str(), nullptr, 0, {});
            }
        }
        return 0;
    });
}

int add_entry(const char* path, mode_t mode) {
    const std::scoped_lock lock(tree().mutex);
    if (tree().files.size() >= most_files) {
        return -ENOSPC;
    }
    const File file{mode, fuse_get_context()->uid, fuse_get_context()->gid};
    return tree().files.emplace(path, file).second ? 0 : -EEXIST;
}

/// libvirt deletes the TPM of a transient domain, and would create a new one in its place.
int remove_entry(const char* path) {
    return with_file(path, [&](const File&) {
        for (const auto& [name, file] : tree().files) {
            if (parent_of(name) == path) {
                return -ENOTEMPTY;
            }
        }
        if (part_at(path)) {
            return -EPERM;
        }
        tree().files.erase(path);
        return 0;
    });
}

/// This is how swtpm saves its state.
int rename_file(const char* from, const char* to, unsigned flags) {
    const int error = with_file(from, [&](File& file) {
        if (flags != 0 || S_ISDIR(file.mode) || part_at(from) ||
            (part_at(to) && file.content.empty())) {
            return -EPERM;
        }
        tree().files[to] = std::move(file);
        tree().files.erase(from);
        return 0;
    });
    return error != 0 ? error : make_durable(to);
}

int resize_file(const char* path, off_t size, fuse_file_info*) {
    return with_file(path, [&](File& file) {
        if (part_at(path) || static_cast<std::size_t>(size) > largest_part) {
            return -EPERM;
        }
        file.content.resize(static_cast<std::size_t>(size));
        return 0;
    });
}

int read_bytes(const char* path, char* buffer, std::size_t size, off_t offset, fuse_file_info*) {
    return with_file(path, [&](const File& file) {
        const auto start = std::min(static_cast<std::size_t>(offset), file.content.size());
        return static_cast<int>(file.content.copy(buffer, size, start));
    });
}

/// qemu writes a sector for each byte of flash that the guest programs, and does not flush.
int write_bytes(const char* path, const char* data, std::size_t size, off_t offset,
                fuse_file_info*) {
    const auto start = static_cast<std::size_t>(offset);
    bool deferred = false;
    int error = with_file(path, [&](File& file) {
        if (start + size > largest_part) {
            return -EFBIG;
        }
        file.content.resize(std::max(file.content.size(), start));
        deferred = part_at(path) == Part::variables &&
                   tree().flash.can_defer(start, std::string_view(file.content).substr(start, size),
                                          {data, size});
        file.content.replace(start, size, data, size);
        return 0;
    });
    if (error == 0 && !deferred) {
        error = make_durable(path);
    }
    return error != 0 ? error : static_cast<int>(size);
}

int change_mode(const char* path, mode_t mode, fuse_file_info*) {
    return with_file(path, [&](File& file) {
        file.mode = (file.mode & S_IFMT) | (mode & ACCESSPERMS);
        return 0;
    });
}

int change_owner(const char* path, uid_t owner, gid_t group, fuse_file_info*) {
    return with_file(path, [&](File& file) {
        file.owner = owner == static_cast<uid_t>(-1) ? file.owner : owner;
        file.group = group == static_cast<gid_t>(-1) ? file.group : group;
        return 0;
    });
}

int set_attribute(const char*, const char* name, const char* value, std::size_t size, int) {
    if (std::string_view(name) != switch_attribute) {
        return -ENOTSUP;
    }
    const Status switched = parse_attachment({value, size}).and_then([](const Attachment& next) {
        return tree().writer.switch_to(destination_of(next));
    });
    if (!switched) {
        log::error("cannot switch the firmware volume: {}", switched.error().message);
    }
    return switched ? 0 : -EIO;
}

fuse_operations file_operations() {
    fuse_operations all{};
    all.init = [](fuse_conn_info*, fuse_config* config) -> void* {
        config->direct_io = 1;
        config->hard_remove = 1;
        // Without this, fuse_interrupted() of libfuse 3.17 is never true. The signal is not needed.
        config->intr = 1;
        config->intr_signal = SIGUSR1;
        std::signal(SIGUSR1, SIG_IGN);
        return &tree();
    };
    all.getattr = get_attributes;
    all.readdir = list_directory;
    all.mkdir = [](const char* path, mode_t mode) { return add_entry(path, mode | S_IFDIR); };
    all.create = [](const char* path, mode_t mode, fuse_file_info*) {
        return add_entry(path, mode);
    };
    all.open = [](const char* path, fuse_file_info* file) {
        return (file->flags & O_TRUNC) == 0 ? 0 : resize_file(path, 0, file);
    };
    all.unlink = remove_entry;
    all.rmdir = remove_entry;
    all.rename = rename_file;
    all.truncate = resize_file;
    all.read = read_bytes;
    all.write = write_bytes;
    all.fsync = [](const char* path, int, fuse_file_info*) { return make_durable(path); };
    all.chmod = change_mode;
    all.chown = change_owner;
    all.setxattr = set_attribute;
    return all;
}

/// libvirt creates what is missing, and sets the owner of the TPM's files.
void populate(Tree& mounted, const State& state) {
    const auto& [variables, tpm] = state;
    struct stat qemu {};
    static_cast<void>(::stat("/var/lib/libvirt/qemu/nvram", &qemu));
    mounted.files["/"] = {S_IFDIR | 0711};
    mounted.files[parent_of(firmware_state::variables_file)] = {S_IFDIR | 0711};
    if (!variables.empty()) {
        mounted.files[firmware_state::variables_file] = {S_IFREG | 0600, qemu.st_uid, qemu.st_gid,
                                                         variables};
    }
    if (!tpm.empty()) {
        mounted.files[parent_of(firmware_state::tpm_file)] = {S_IFDIR | 0700};
        mounted.files[firmware_state::tpm_file] = {S_IFREG | 0600, 0, 0, tpm};
    }
}

} // namespace

Status serve_files(const std::string& directory, const State& state, Writer& writer,
                   const std::string& status_file, const std::function<void()>& mounted) {
    Tree files{writer, status_file};
    populate(files, state);
    fuse_args arguments{};
    const ScopeExit free_arguments([&] { fuse_opt_free_args(&arguments); });
    fuse_opt_add_arg(&arguments, firmware_state::program);
    fuse_opt_add_arg(&arguments, "-oallow_other,default_permissions,noexec");
    const fuse_operations operations = file_operations();
    const CHandle<fuse, fuse_destroy> session(
        fuse_new(&arguments, &operations, sizeof operations, &files));
    if (!session || fuse_mount(session.get(), directory.c_str()) != 0) {
        return fail(ErrorKind::not_installed, "cannot mount a FUSE file system on " + directory);
    }
    mounted();
    const int ended = fuse_loop_mt(session.get(), 0);
    return ended < 0 ? fail(error_from_errno(-ended, directory)) : Status();
}

} // namespace twinsite::firmware
