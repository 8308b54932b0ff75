// Serves blocks of devices and files of backups on the machine that has them.
#include <twinsite/backup/store.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/generations.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <limits>

namespace twinsite::backup {

namespace {

namespace fs = std::filesystem;
using deploy::Message;

struct alignas(4096) DirectBuffer {
    std::array<char, block_size> bytes;
};

Status check_transferred(ssize_t moved, std::size_t size, const std::string& path) {
    if (moved < 0) {
        return fail(error_from_errno(errno, path));
    }
    return static_cast<std::size_t>(moved) == size
               ? Status()
               : fail(ErrorKind::conflict, path + " is shorter than expected");
}

bool is_all_zeros(std::string_view bytes) {
    return bytes.front() == '\0' && bytes.substr(1) == bytes.substr(0, bytes.size() - 1);
}

std::string block_digest(std::string_view bytes) {
    return std::ssize(bytes) == block_size && is_all_zeros(bytes) ? zero_block_digest()
                                                                  : digest_of(bytes);
}

Status sync_parent_of(const fs::path& path) {
    const FileDescriptor parent(::open(path.parent_path().c_str(), O_RDONLY | O_CLOEXEC));
    return parent.valid() && (::fsync(parent.get()) == 0 || errno == EINVAL)
               ? Status()
               : fail(error_from_errno(errno, path.string()));
}

/// Not its parents: where they are missing, something is not mounted.
Status make_store_directory(const fs::path& path) {
    if (::mkdir(path.c_str(), 0700) != 0) {
        return errno == EEXIST ? Status()
                               : fail(error_from_errno(errno, path.parent_path().string()));
    }
    return sync_parent_of(path);
}

/// Bypasses the page cache where the file system allows it. Several processes may store one block.
/// Its name is durable only after a "sync" request.
Status store_block_file(const std::string& path, std::string_view bytes) {
    if (::mkdir(fs::path(path).parent_path().c_str(), 0700) != 0 && errno != EEXIST) {
        return fail(error_from_errno(errno, path));
    }
    std::string draft = path + ".newXXXXXX";
    const FileDescriptor file(::mkostemp(draft.data(), O_CLOEXEC));
    if (!file.valid()) {
        return fail(error_from_errno(errno, path));
    }
    for (int flags = O_DIRECT; !bytes.empty(); flags = 0) {
        ::fcntl(file.get(), F_SETFL, flags);
        const ssize_t written = ::write(file.get(), bytes.data(), bytes.size());
        if (written > 0) {
            bytes.remove_prefix(static_cast<std::size_t>(written));
        } else if (flags == 0 || errno != EINVAL) {
            break;
        }
    }
    if (!bytes.empty() || ::fsync(file.get()) != 0 || ::rename(draft.c_str(), path.c_str()) != 0) {
        const Error error = error_from_errno(errno, path);
        ::unlink(draft.c_str());
        return fail(error);
    }
    return {};
}

Result<Message> copy_to_store(std::string_view bytes, const std::string& directory, bool rewrite) {
    const std::string digest = block_digest(bytes);
    const std::string path = block_file(directory, digest);
    std::error_code absent;
    if (digest != zero_block_digest() && (rewrite || fs::file_size(path, absent) != bytes.size())) {
        TRY(store_block_file(path, bytes));
    }
    return Message{digest};
}

Result<Message> map_zero_chunks(std::string_view bytes, const std::string& chunk_bytes) {
    const auto chunk = static_cast<std::size_t>(TRY(parse_integer(chunk_bytes, 1, block_size)));
    std::string map;
    for (; bytes.size() >= chunk; bytes.remove_prefix(chunk)) {
        map += is_all_zeros(bytes.substr(0, chunk)) ? '0' : '1';
    }
    return Message{map};
}

/// read PATH OFFSET SIZE                       the bytes
/// digest PATH OFFSET SIZE                     their digest
/// write PATH OFFSET BYTES                     the digest of what is there afterwards
/// copy PATH OFFSET SIZE DIRECTORY all|missing the digest; stores the block unless it is all zeros
/// zeros PATH OFFSET SIZE CHUNK                "0" or "1" for each whole chunk
/// discard PATH OFFSET SIZE -                  earlier releases take any four parts for "digest"
Result<Message> on_device(const Message& request) {
    const std::string& verb = request[0];
    const std::string& path = request[1];
    const bool writes = verb == "write";
    const auto offset = TRY(parse_integer(request[2], 0, std::numeric_limits<off_t>::max()));
    const auto size = static_cast<std::size_t>(
        TRY(parse_integer(writes ? std::to_string(request[3].size()) : request[3], 1, block_size)));
    std::error_code reported_by_open;
    // The target bypasses the page cache, so what that holds may be stale.
    const int direct = fs::is_block_file(path, reported_by_open) ? O_DIRECT : 0;
    const int mode = writes || verb == "discard" ? O_RDWR | O_DSYNC : O_RDONLY;
    const FileDescriptor device(::open(path.c_str(), O_CLOEXEC | direct | mode));
    if (!device.valid()) {
        return fail(error_from_errno(errno, path));
    }
    if (verb == "discard") {
        std::array<std::uint64_t, 2> range{static_cast<std::uint64_t>(offset), size};
        return ::ioctl(device.get(), BLKDISCARD, range.data()) == 0
                   ? Result<Message>()
                   : fail(error_from_errno(errno, path));
    }
    thread_local const auto buffer = std::make_unique<DirectBuffer>();
    char* const bytes = buffer->bytes.data();
    if (writes) {
        std::ranges::copy(request[3], bytes);
        TRY(check_transferred(::pwrite(device.get(), bytes, size, offset), size, path));
    }
    TRY(check_transferred(::pread(device.get(), bytes, size, offset), size, path));
    if (verb == "copy" && request.size() == 6) {
        return copy_to_store({bytes, size}, request[4], request[5] == "all");
    }
    if (verb == "zeros" && request.size() == 5) {
        return map_zero_chunks({bytes, size}, request[4]);
    }
    if (verb != "read" && verb != "digest" && !writes) {
        return fail(ErrorKind::protocol, "unknown request " + printable(verb));
    }
    Message result;
    result.push_back(verb == "read" ? std::string(bytes, size) : block_digest({bytes, size}));
    return result;
}

Result<Message> on_file(const Message& request) {
    const std::string& verb = request[0];
    const fs::path path = request[1];
    std::error_code error;
    Message result;
    if (verb == "get") {
        result.push_back(TRY(read_file(path, process::largest_message)));
    } else if (verb == "put" && request.size() == 3) {
        TRY(make_store_directory(path.parent_path()));
        TRY(replace_file(path, request[2], 0600));
    } else if (verb == "rewrite" && request.size() == 3) {
        TRY(deploy::rewrite_with_generation(path, request[2]));
    } else if (verb == "folder") {
        TRY(make_store_directory(path));
    } else if (verb == "sync") {
        TRY(sync_parent_of(path / ""));
    } else if (verb == "remove") {
        fs::remove(path, error);
    } else if (verb == "list") {
        for (fs::directory_iterator at(path, error), end; !error && at != end;
             at.increment(error)) {
            result.push_back(at->path().filename());
        }
    } else {
        return fail(ErrorKind::protocol, "unknown request " + printable(verb));
    }
    if (error) {
        return fail(error_from_errno(error.value(), path.string()));
    }
    return result;
}

} // namespace

Result<Message> answer(const Message& request) {
    if (request.size() < 2) {
        return fail(ErrorKind::protocol, "a request without a path");
    }
    if (request == Message{"supports", "bulk"}) {
        return Message();
    }
    return request.size() >= 4 ? on_device(request) : on_file(request);
}

} // namespace twinsite::backup
