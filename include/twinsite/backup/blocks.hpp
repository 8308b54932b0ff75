// Disks on any node, read and written block by block through a session.
#pragma once

#include <twinsite/deploy/session.hpp>

#include <cstdint>
#include <functional>
#include <string>

namespace twinsite::backup {

using deploy::Session;

/// In bytes; part of the format of a backup. A disk's last block may be shorter.
inline constexpr std::int64_t block_size = std::int64_t{4} << 20;

/// SHA-256, in hexadecimal.
std::string digest_of(std::string_view bytes);
/// Of a whole block of zeros.
const std::string& zero_block_digest();

/// What a disk held at one moment: a snapshot, or a backup. Blocks are counted from 0.
struct Image {
    std::string name; ///< "vda" of a VM, "red/data" of a LUN
    std::int64_t bytes = 0;
    std::function<Result<std::string>(std::int64_t block)> digest{};
    std::function<Result<std::string>(std::int64_t block)> read{};

    [[nodiscard]] std::int64_t blocks() const { return (bytes + block_size - 1) / block_size; }
    [[nodiscard]] std::int64_t bytes_in(std::int64_t block) const;
    /// Error protocol: the block does not have the digest EXPECTED.
    [[nodiscard]] Result<std::string> checked(std::int64_t block,
                                              const std::string& expected) const;
};

/// A device from OFFSET on. It is open only while a block is read or written, so that it can be
/// demoted or removed at any time.
struct Device {
    Session* session = nullptr; ///< outlives what is made of this
    std::string path;
    std::int64_t offset = 0;
};

Image image_of(const Device& device, std::string name, std::int64_t bytes);

/// Writes the blocks that differ, and reads each back. Returns how many bytes that were.
Result<std::int64_t> write_image(const Image& image, const Device& to);

/// Whether the far end knows the requests "copy", "zeros" and "discard".
bool has_bulk_requests(Session& session);

/// The far end of this, and of a Store.
Result<deploy::Message> answer(const deploy::Message& request);

} // namespace twinsite::backup
