#include <twinsite/backup/blocks.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gnutls/crypto.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <limits>
#include <stdexcept>

namespace twinsite::backup {

namespace {

Result<std::string> ask(const Device& device, const char* verb, std::int64_t block,
                        std::string argument) {
    return device.session
        ->ask({verb, device.path, std::to_string(device.offset + block * block_size),
               std::move(argument)})
        .map([](const deploy::Message& parts) { return join(parts, ""); });
}

std::int64_t size_of(std::int64_t block, std::int64_t disk_bytes) {
    return std::min(block_size, disk_bytes - block * block_size);
}

namespace fs = std::filesystem;
using deploy::Message;

struct alignas(4096) Buffer {
    std::array<char, block_size> bytes;
};

Status whole(ssize_t moved, std::size_t size, const std::string& path) {
    if (moved < 0) {
        return fail(error_from_errno(errno, path));
    }
    return static_cast<std::size_t>(moved) == size
               ? Status()
               : fail(ErrorKind::conflict, path + " is shorter than expected");
}

/// "read" and "digest" take PATH OFFSET SIZE. "write" takes PATH OFFSET BYTES, and answers with the
/// digest of what is there afterwards.
Result<Message> on_device(const Message& request) {
    const std::string& path = request[1];
    const bool writes = request[0] == "write";
    const auto offset = TRY(parse_integer(request[2], 0, std::numeric_limits<off_t>::max()));
    const auto size = static_cast<std::size_t>(
        TRY(parse_integer(writes ? std::to_string(request[3].size()) : request[3], 1, block_size)));
    std::error_code seen_below;
    // The target writes past the page cache, so what that holds may be old.
    const int direct = fs::is_block_file(path, seen_below) ? O_DIRECT : 0;
    const FileDescriptor device(
        ::open(path.c_str(), O_CLOEXEC | direct | (writes ? O_RDWR | O_DSYNC : O_RDONLY)));
    if (!device.valid()) {
        return fail(error_from_errno(errno, path));
    }
    static const auto buffer = std::make_unique<Buffer>();
    char* const bytes = buffer->bytes.data();
    if (writes) {
        std::ranges::copy(request[3], bytes);
        TRY(whole(::pwrite(device.get(), bytes, size, offset), size, path));
    }
    TRY(whole(::pread(device.get(), bytes, size, offset), size, path));
    return Message{request[0] == "read" ? std::string(bytes, size) : digest_of({bytes, size})};
}

/// Not its parents: where they are missing, something is not mounted.
Status make_folder(const fs::path& path) {
    if (::mkdir(path.c_str(), 0700) != 0) {
        return errno == EEXIST ? Status()
                               : fail(error_from_errno(errno, path.parent_path().string()));
    }
    const FileDescriptor parent(::open(path.parent_path().c_str(), O_RDONLY | O_CLOEXEC));
    return ::fsync(parent.get()) == 0 ? Status() : fail(error_from_errno(errno, path.string()));
}

Result<Message> on_file(const Message& request) {
    const std::string& verb = request[0];
    const fs::path path = request[1];
    std::error_code error;
    Message result;
    if (verb == "get") {
        result.push_back(TRY(read_file(path, process::largest_message)));
    } else if (verb == "put" && request.size() == 3) {
        TRY(make_folder(path.parent_path()));
        TRY(replace_file(path, request[2], 0600));
    } else if (verb == "folder") {
        TRY(make_folder(path));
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

std::string digest_of(std::string_view bytes) {
    std::array<unsigned char, 32> digest{};
    if (gnutls_hash_fast(GNUTLS_DIG_SHA256, bytes.data(), bytes.size(), digest.data()) != 0) {
        throw std::runtime_error("GnuTLS has no SHA-256");
    }
    return fmt::format("{:02x}", fmt::join(digest, ""));
}

const std::string& zero_block_digest() {
    static const std::string digest = digest_of(std::string(block_size, '\0'));
    return digest;
}

Result<std::string> Image::checked(std::int64_t block, const std::string& expected) const {
    std::string data = TRY(read(block));
    if (std::ssize(data) != size_of(block, bytes) || digest_of(data) != expected) {
        return fail(ErrorKind::protocol, fmt::format("block {} of {} is damaged", block, name));
    }
    return data;
}

Image image_of(const Device& device, std::string name, std::int64_t bytes) {
    const auto by = [&](const char* verb) {
        return [device, verb, bytes](std::int64_t block) {
            return ask(device, verb, block, std::to_string(size_of(block, bytes)));
        };
    };
    return {std::move(name), bytes, by("digest"), by("read")};
}

// Blocks of devices and files of stores, on the machine that has them.

Result<Message> answer(const Message& request) {
    if (request.size() < 2) {
        return fail(ErrorKind::protocol, "a request without a path");
    }
    return request.size() == 4 ? on_device(request) : on_file(request);
}

} // namespace twinsite::backup
