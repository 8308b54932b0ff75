#include "lib/grant/codec.hpp"

#include <twinsite/base/format_version.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/grant/store.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

namespace twinsite::grant {

namespace {

/// A copy is the line "twinsite-grants LENGTH DIGEST", followed by LENGTH bytes of JSON.
constexpr std::string_view record_magic = "twinsite-grants";
/// A larger volume was not created for the record.
constexpr std::uint64_t largest_grant_volume = 256 * copy_bytes;

struct alignas(block_bytes) AlignedBlock {
    std::array<char, block_bytes> bytes{};
};

std::size_t in_whole_blocks(std::size_t bytes) {
    return (bytes + block_bytes - 1) / block_bytes * block_bytes;
}

/// The page cache does not see what DRBD receives from its peer.
Result<FileDescriptor> open_uncached(const std::string& path, int mode) {
    FileDescriptor file(::open(path.c_str(), mode | O_DIRECT | O_CLOEXEC));
    if (!file.valid() && errno == EINVAL) { // a file system without direct I/O
        file = FileDescriptor(::open(path.c_str(), mode | O_CLOEXEC));
    }
    if (!file.valid()) {
        return fail(error_from_errno(errno, path));
    }
    return file;
}

Status check_transfer(ssize_t done, std::size_t length, const std::string& path) {
    if (done != static_cast<ssize_t>(length)) {
        return fail(error_from_errno(done < 0 ? errno : EIO, path));
    }
    return {};
}

Result<Stored> read_copy(Medium& medium, std::uint64_t offset) {
    const std::string head = TRY(medium.read(offset, block_bytes));
    if (!head.starts_with(record_magic)) {
        return Stored{Condition::foreign, "the grant volume contains unknown data"};
    }
    Stored damaged{Condition::damaged, "the grant record is damaged"};
    const std::size_t start = head.find('\n') + 1;
    const auto words = split(std::string_view(head).substr(0, start));
    const auto length = parse_integer(words.size() == 3 ? words[1] : "", 1,
                                      static_cast<std::int64_t>(copy_bytes - start));
    if (!length) {
        return damaged;
    }
    const auto bytes = static_cast<std::size_t>(*length);
    const std::string all = TRY(medium.read(offset, in_whole_blocks(start + bytes)));
    const std::string_view body = std::string_view(all).substr(start, bytes);
    if (keyed_digest(record_magic, body) != words[2]) {
        return damaged;
    }
    auto record = decode_record(body);
    if (!record) {
        return is_newer_format(record.error()) ? Stored{Condition::unusable, record.error().message}
                                               : damaged;
    }
    return Stored{.record = *std::move(record)};
}

/// For a volume without any trace of a record: whether it may become one.
Result<bool> is_blank_volume(Medium& medium, std::uint64_t size) {
    const std::string zeros(copy_bytes, '\0');
    size -= size % block_bytes;
    for (std::uint64_t offset = 0; offset < size; offset += copy_bytes) {
        const std::string data = TRY(medium.read(offset, std::min(copy_bytes, size - offset)));
        if (!zeros.starts_with(data)) {
            return false;
        }
    }
    return true;
}

/// Higher is more authoritative.
std::pair<int, std::uint64_t> rank_of(const Stored& copy) {
    switch (copy.condition) {
    case Condition::unusable:
        return {3, 0};
    case Condition::intact:
        return {2, copy.record.generation};
    case Condition::damaged:
        return {1, 0};
    case Condition::foreign:
        break;
    }
    return {0, 0};
}

} // namespace

Result<std::uint64_t> DeviceMedium::size() {
    const auto file = TRY(open_uncached(path_, O_RDONLY));
    const off_t end = ::lseek(file.get(), 0, SEEK_END);
    if (end < 0) {
        return fail(error_from_errno(errno, path_));
    }
    return static_cast<std::uint64_t>(end);
}

Result<std::string> DeviceMedium::read(std::uint64_t offset, std::size_t length) {
    const auto file = TRY(open_uncached(path_, O_RDONLY));
    std::vector<AlignedBlock> buffer(in_whole_blocks(length) / block_bytes);
    TRY(check_transfer(::pread(file.get(), buffer.data(), length, static_cast<off_t>(offset)),
                       length, path_));
    return std::string(reinterpret_cast<const char*>(buffer.data()), length);
}

Status DeviceMedium::write(std::uint64_t offset, std::string_view data) {
    const auto file = TRY(open_uncached(path_, O_WRONLY | O_DSYNC));
    std::vector<AlignedBlock> buffer(in_whole_blocks(data.size()) / block_bytes);
    data.copy(reinterpret_cast<char*>(buffer.data()), data.size());
    return check_transfer(
        ::pwrite(file.get(), buffer.data(), data.size(), static_cast<off_t>(offset)), data.size(),
        path_);
}

Result<Stored> Store::load() {
    const std::uint64_t size = TRY(medium_.size());
    if (size < 2 * copy_bytes) {
        return Stored{Condition::unusable, "the grant volume is smaller than 2 MiB"};
    }
    const Stored first = TRY(read_copy(medium_, 0));
    const Stored second = TRY(read_copy(medium_, copy_bytes));
    first_copy_ = rank_of(first) > rank_of(second) ? 1 : 0;
    Stored best = first_copy_ == 1 ? first : second;
    if (best.condition == Condition::foreign) {
        // A volume manager may have rounded the size up.
        if (size > 2 * largest_grant_volume) {
            return Stored{Condition::unusable, "the grant volume is larger than 256 MiB"};
        }
        if (TRY(is_blank_volume(medium_, size))) {
            return save({}).map([] { return Stored{}; });
        }
    }
    if (best.condition == Condition::intact && rank_of(first) != rank_of(second)) {
        TRY(save(best.record));
    }
    return best;
}

Status Store::save(const Record& record) {
    const std::string body = encode_record(record);
    std::string data = fmt::format("{} {} {}\n{}", record_magic, body.size(),
                                   keyed_digest(record_magic, body), body);
    if (data.size() > copy_bytes) {
        return fail(ErrorKind::conflict, "the grant record is full");
    }
    data.resize(in_whole_blocks(data.size()));
    for (int written = 0; written < 2; ++written) {
        TRY(medium_.write(first_copy_ * copy_bytes, data));
        first_copy_ = 1 - first_copy_;
    }
    return {};
}

} // namespace twinsite::grant
