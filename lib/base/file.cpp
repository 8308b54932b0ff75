#include <twinsite/base/file.hpp>
#include <twinsite/base/input_text.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>

namespace twinsite {

namespace {

Result<FileDescriptor> open_file(const std::filesystem::path& path, int flags, unsigned mode = 0) {
    FileDescriptor file(::open(path.c_str(), flags | O_CLOEXEC, mode));
    if (!file.valid()) {
        return fail(error_from_errno(errno, path.string()));
    }
    return file;
}

/// O_NONBLOCK at open: a FIFO given for a file must not hang the action.
Result<FileDescriptor> open_regular(const std::filesystem::path& path, struct stat& info) {
    auto file = open_file(path, O_RDONLY | O_NONBLOCK | O_NOCTTY);
    if (!file) {
        return file;
    }
    if (::fstat(file->get(), &info) != 0) {
        return fail(error_from_errno(errno, path.string()));
    }
    if (!S_ISREG(info.st_mode)) {
        return fail(ErrorKind::conflict, fmt::format("{} is not a regular file", path.string()));
    }
    return file;
}

Result<std::string> read_all(const FileDescriptor& file, const std::filesystem::path& path,
                             std::size_t limit) {
    std::string content;
    std::array<char, 16384> buffer{};
    for (;;) {
        const ssize_t got = ::read(file.get(), buffer.data(), buffer.size());
        if (got < 0 && errno == EINTR) {
            continue;
        }
        if (got < 0) {
            return fail(error_from_errno(errno, path.string()));
        }
        if (got == 0) {
            return content;
        }
        content.append(buffer.data(), static_cast<std::size_t>(got));
        if (content.size() > limit) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} is larger than {} bytes", path.string(), limit));
        }
    }
}

Status write_all(const FileDescriptor& file, const std::filesystem::path& path,
                 std::string_view content) {
    while (!content.empty()) {
        const ssize_t put = ::write(file.get(), content.data(), content.size());
        if (put < 0 && errno == EINTR) {
            continue;
        }
        if (put < 0) {
            return fail(error_from_errno(errno, path.string()));
        }
        content.remove_prefix(static_cast<std::size_t>(put));
    }
    return {};
}

} // namespace

Result<std::string> read_file(const std::filesystem::path& path, std::size_t limit) {
    struct stat info {};
    return open_regular(path, info).and_then([&](const FileDescriptor& file) {
        return read_all(file, path, limit);
    });
}

Result<std::string> read_input(const std::filesystem::path& path, std::size_t limit) {
    if (path != "-") {
        return read_all(TRY(open_file(path, O_RDONLY | O_NOCTTY)), path, limit);
    }
    const FileDescriptor input(::fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0));
    return input.valid() ? read_all(input, "standard input", limit)
                         : fail(error_from_errno(errno, "standard input"));
}

Status write_attribute(const std::filesystem::path& path, std::string_view value) {
    const auto file = TRY(open_file(path, O_WRONLY | O_NONBLOCK));
    const ssize_t put = ::write(file.get(), value.data(), value.size());
    if (put < 0) {
        return fail(error_from_errno(errno, path.string()));
    }
    if (static_cast<std::size_t>(put) != value.size()) {
        return fail(ErrorKind::internal, fmt::format("{}: short write", path.string()));
    }
    return {};
}

namespace {

bool is_ours(const struct stat& info) {
    return info.st_uid == 0 || info.st_uid == ::geteuid();
}

/// The file under NAME when it is OPENED, a regular one of ours and nobody else's by a second name.
bool is_still(const std::string& name, const FileDescriptor& opened) {
    struct stat here {};
    struct stat there {};
    return ::fstat(opened.get(), &here) == 0 && ::lstat(name.c_str(), &there) == 0 &&
           here.st_dev == there.st_dev && here.st_ino == there.st_ino && S_ISREG(here.st_mode) &&
           here.st_nlink == 1 && is_ours(here);
}

/// A new file beside PATH, and its NAME: always the same one, so that killed writers do not pile
/// up. Who finds another writer at work there takes a name of his own.
FileDescriptor open_draft(const std::filesystem::path& path, std::string& name) {
    name = path.string() + ".new";
    for (int tries = 0; tries < 3; ++tries) {
        FileDescriptor file(
            ::open(name.c_str(), O_RDWR | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0600));
        if (file.valid() && ::flock(file.get(), LOCK_EX | LOCK_NB) != 0) {
            break;
        }
        if (file.valid() && is_still(name, file)) {
            return ::ftruncate(file.get(), 0) == 0 ? std::move(file) : FileDescriptor();
        }
        if (file.valid() || errno == ELOOP) {
            ::unlink(name.c_str()); // a link, or renamed by its writer meanwhile
        }
    }
    name = path.string() + ".XXXXXX";
    return FileDescriptor(::mkostemp(name.data(), O_CLOEXEC));
}

/// PREPARE gives the new file owner and mode; 0 when it worked.
template <typename Prepare>
Status replace(const std::filesystem::path& path, std::string_view content,
               const Prepare& prepare) {
    std::string name;
    const FileDescriptor file = open_draft(path, name);
    if (!file.valid()) {
        return fail(error_from_errno(errno, path.string()));
    }
    const auto give_up = [&](Error error) {
        ::unlink(name.c_str());
        return fail(std::move(error));
    };
    if (auto written = write_all(file, path, content); !written) {
        return give_up(written.error());
    }
    if (prepare(file.get()) != 0 || ::fsync(file.get()) != 0 ||
        ::rename(name.c_str(), path.c_str()) != 0) {
        return give_up(error_from_errno(errno, path.string()));
    }
    // The rename itself must survive a power cut too.
    const auto folder = path.has_parent_path() ? path.parent_path() : std::filesystem::path(".");
    if (const auto directory = open_file(folder, O_RDONLY | O_DIRECTORY); directory) {
        ::fsync(directory->get());
    }
    return {};
}

} // namespace

Status replace_file(const std::filesystem::path& path, std::string_view content, unsigned mode) {
    return replace(path, content, [mode](int file) { return ::fchmod(file, mode); });
}

Status rewrite_file(const std::filesystem::path& path, std::string_view content) {
    std::error_code error;
    const auto target = std::filesystem::canonical(path, error);
    struct stat info {};
    if (error || ::stat(target.c_str(), &info) != 0) {
        return fail(error_from_errno(error ? error.value() : errno, path.string()));
    }
    return replace(target, content, [&info](int file) {
        return ::fchown(file, info.st_uid, info.st_gid) != 0 ? -1
                                                             : ::fchmod(file, info.st_mode & 07777);
    });
}

void remove_file(const std::filesystem::path& path) {
    ::unlink(path.c_str());
    ::unlink((path.string() + ".new").c_str());
}

Status write_note(const std::filesystem::path& path, std::string_view text) {
    const auto file = open_file(path, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_NONBLOCK, 0600);
    return file ? write_all(*file, path, text) : fail(file.error());
}

Status make_state_folder(const std::filesystem::path& folder) {
    constexpr mode_t mode = 0755;
    std::filesystem::path made;
    for (const auto& part : folder) {
        made /= part;
        if (::mkdir(made.c_str(), mode) == 0) {
            ::chmod(made.c_str(), mode); // the umask may have taken something away
        } else if (errno != EEXIST) {
            return fail(error_from_errno(errno, made.string()));
        }
    }
    struct stat info {};
    if (::stat(folder.c_str(), &info) != 0) {
        return fail(error_from_errno(errno, folder.string()));
    }
    const bool others_write =
        (info.st_mode & S_IWOTH) != 0 || ((info.st_mode & S_IWGRP) != 0 && info.st_gid != 0);
    if (!S_ISDIR(info.st_mode) || !is_ours(info) || others_write) {
        return fail(ErrorKind::permission,
                    fmt::format("{} must be a directory that only root can write to: run chown "
                                "root and chmod go-w on it",
                                folder.string()));
    }
    return {};
}

Result<std::string> read_private_file(const std::filesystem::path& path) {
    struct stat info {};
    const auto file = TRY(open_regular(path, info));
    if (!is_ours(info)) {
        return fail(
            ErrorKind::permission,
            fmt::format("{} belongs to user {}: run chown root on it", path.string(), info.st_uid));
    }
    if ((info.st_mode & (S_IRWXG | S_IRWXO)) != 0) {
        return fail(ErrorKind::permission,
                    fmt::format("{} can be read by others: run chmod 600 on it", path.string()));
    }
    return read_all(file, path, 65536);
}

Result<std::string> read_secret_file(const std::filesystem::path& path) {
    auto content = read_private_file(path);
    if (!content) {
        return content;
    }
    const auto text = utf8_text(*content);
    if (!text) {
        return fail(text.error().in(path.string()));
    }
    content->erase(0, content->size() - text->size());
    const bool has_text = content->find_first_not_of("\r\n") != std::string::npos;
    content->resize(std::min(content->find_first_of("\r\n"), content->size()));
    if (content->empty()) {
        return fail(
            ErrorKind::invalid_config,
            fmt::format("{}{} is empty", has_text ? "the first line of " : "", path.string()));
    }
    return content;
}

Result<FileDescriptor> try_lock_file(const std::filesystem::path& path) {
    auto file = open_file(path, O_RDWR | O_CREAT | O_NOFOLLOW, 0600);
    if (!file) {
        return file;
    }
    struct stat info {};
    if (::fstat(file->get(), &info) == 0 && (info.st_mode & (S_IRWXG | S_IRWXO)) != 0 &&
        (!S_ISREG(info.st_mode) || ::fchmod(file->get(), 0600) != 0)) {
        return fail(ErrorKind::permission,
                    fmt::format("{} can be opened and locked by other users", path.string()));
    }
    if (::flock(file->get(), LOCK_EX | LOCK_NB) != 0) {
        if (errno == EWOULDBLOCK) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} is locked by another process", path.string()));
        }
        return fail(error_from_errno(errno, path.string()));
    }
    return file;
}

} // namespace twinsite
