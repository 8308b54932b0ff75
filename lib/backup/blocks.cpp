#include <twinsite/backup/blocks.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gnutls/crypto.h>

#include <algorithm>
#include <array>
#include <stdexcept>

namespace twinsite::backup {

namespace {

Result<std::string> ask(const Device& device, const char* verb, std::int64_t block,
                        std::string argument) {
    return device.session
        ->ask({verb, device.path, std::to_string(device.offset + block * block_size),
               std::move(argument)})
        .map([](deploy::Message parts) { return parts.empty() ? "" : std::move(parts.front()); });
}

std::int64_t size_of(std::int64_t block, std::int64_t disk_bytes) {
    return std::min(block_size, disk_bytes - block * block_size);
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
    // In pieces: faulting in a whole block would cost each process more than hashing it.
    static const std::string digest = [] {
        gnutls_hash_hd_t hash = nullptr;
        if (gnutls_hash_init(&hash, GNUTLS_DIG_SHA256) != 0) {
            throw std::runtime_error("GnuTLS has no SHA-256");
        }
        const std::array<char, 4096> page{};
        for (std::int64_t done = 0; done < block_size; done += std::ssize(page)) {
            gnutls_hash(hash, page.data(), page.size());
        }
        std::array<unsigned char, 32> sum{};
        gnutls_hash_deinit(hash, sum.data());
        return fmt::format("{:02x}", fmt::join(sum, ""));
    }();
    return digest;
}

std::int64_t Image::bytes_in(std::int64_t block) const {
    return size_of(block, bytes);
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

bool has_bulk_requests(Session& session) {
    return session.ask({"supports", "bulk"}).has_value();
}

} // namespace twinsite::backup
