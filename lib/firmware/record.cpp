#include <twinsite/base/format_version.hpp>
#include <twinsite/firmware/record.hpp>

#include <fmt/format.h>
#include <nettle/sha2.h>

#include <algorithm>
#include <array>
#include <optional>

namespace twinsite::firmware {

namespace {

constexpr std::string_view record_magic = "twinsite-firmware-state";
constexpr std::size_t packed_sector = 512;
constexpr int most_readings = 8;

struct RecordCopy {
    std::int64_t generation = 0; ///< 0: not intact
    std::string content{};
    bool blank = false;
    std::string damaged{}; ///< what was read instead
};

std::size_t aligned_size(std::size_t bytes) {
    return (bytes + io_alignment - 1) / io_alignment * io_alignment;
}

std::size_t slot_offset(Part part, std::size_t copy) {
    return (2 * copy + static_cast<std::size_t>(part)) * slot_bytes;
}

const char* part_name(Part part) {
    return part == Part::tpm ? "TPM state" : "UEFI variable store";
}

/// Most of a variable store is erased flash: "E" stands for such a sector, "D" precedes any other.
std::string pack_sectors(std::string_view content) {
    const std::string erased(packed_sector, '\xff');
    std::string packed;
    for (std::size_t at = 0; at < content.size(); at += packed_sector) {
        const std::string_view sector = content.substr(at, packed_sector);
        packed += sector == erased ? "E" : "D" + std::string(sector);
    }
    return packed;
}

std::optional<std::string> unpack_sectors(std::string_view packed) {
    std::string content;
    for (std::size_t at = 0; at < packed.size() && content.size() <= largest_part; ++at) {
        if (packed[at] == 'E') {
            content.append(packed_sector, '\xff');
        } else {
            content += packed.substr(at + 1, packed_sector);
            at += packed_sector;
        }
    }
    return content.size() <= largest_part ? std::optional(std::move(content)) : std::nullopt;
}

/// "MAGIC VERSION PART GENERATION LENGTH SHA256\n" and the payload. The digest covers all the rest.
std::string encode_record(Part part, std::int64_t generation, const std::string& payload) {
    const std::string header =
        fmt::format("{} 1 {} {} {} ", record_magic, part == Part::tpm ? "tpm" : "uefi", generation,
                    payload.size());
    const std::string covered = header + payload;
    sha256_ctx context{};
    std::array<std::uint8_t, SHA256_DIGEST_SIZE> digest{};
    sha256_init(&context);
    sha256_update(&context, covered.size(), reinterpret_cast<const std::uint8_t*>(covered.data()));
    sha256_digest(&context, digest.size(), digest.data());
    return fmt::format("{}{:02x}\n", header, fmt::join(digest, "")) + payload;
}

Result<RecordCopy> read_copy(Volume& volume, Part part, std::size_t copy) {
    const std::size_t offset = slot_offset(part, copy);
    std::string bytes = TRY(volume.read(offset, io_alignment));
    const std::size_t start = bytes.find('\n') + 1;
    const auto words = split(std::string_view(bytes).substr(0, start));
    if (words.size() < 2 || words[0] != record_magic) {
        return RecordCopy{.blank = bytes.find_first_not_of('\0') == std::string::npos,
                          .damaged = bytes};
    }
    if (const Status known = check_format_version(words[1], fmt::format("the {}", part_name(part)));
        !known && is_newer_format(known.error())) {
        return fail(known.error());
    }
    if (words.size() != 6) {
        return RecordCopy{.damaged = bytes};
    }
    const auto generation = parse_integer(words[3], 1, INT64_MAX - 1);
    const auto length = parse_integer(words[4], 0, slot_bytes - io_alignment);
    if (!generation || !length) {
        return RecordCopy{.damaged = bytes};
    }
    const std::size_t end = start + static_cast<std::size_t>(*length);
    if (end > io_alignment) {
        bytes += TRY(volume.read(offset + io_alignment, aligned_size(end) - io_alignment));
    }
    bytes.resize(end);
    const std::string payload = bytes.substr(start);
    auto content = unpack_sectors(payload);
    if (!content || bytes != encode_record(part, *generation, payload)) {
        return RecordCopy{.damaged = bytes};
    }
    return RecordCopy{*generation, *std::move(content)};
}

} // namespace

Result<std::string> MemoryVolume::read(std::size_t offset, std::size_t bytes) {
    if (offset + bytes > image.size()) {
        return fail(ErrorKind::protocol, "the firmware volume is too small");
    }
    return image.substr(offset, bytes);
}

Status MemoryVolume::write(std::size_t offset, std::string_view data) {
    image.replace(offset, data.size(), data);
    return {};
}

Result<std::string> load(Volume& volume, Part part) {
    // The source of a migration may be writing, and one change can tear the readings of both
    // copies.
    std::string previous;
    for (int reading = 0; reading < most_readings; ++reading) {
        const RecordCopy first = TRY(read_copy(volume, part, 0));
        const RecordCopy second = TRY(read_copy(volume, part, 1));
        if (first.generation > 0 || second.generation > 0) {
            return first.generation >= second.generation ? first.content : second.content;
        }
        std::string both = first.damaged + second.damaged;
        if (both == previous) {
            return fail(ErrorKind::protocol,
                        fmt::format("the {} is {}; restore the VM from a backup", part_name(part),
                                    first.blank && second.blank ? "empty" : "damaged"));
        }
        previous = std::move(both);
    }
    return fail(ErrorKind::conflict,
                fmt::format("the {} changed during each attempt to read it; try again later",
                            part_name(part)));
}

Status store(Volume& volume, Part part, std::string_view content) {
    if (content.size() > largest_part) {
        return fail(ErrorKind::invalid_config, fmt::format("the {} is larger than {} KiB",
                                                           part_name(part), largest_part / 1024));
    }
    // Read each time: the other side of a migration may have written since.
    const RecordCopy first = TRY(read_copy(volume, part, 0));
    const RecordCopy second = TRY(read_copy(volume, part, 1));
    if (first.generation > 0 && second.generation > 0 && first.content == content &&
        second.content == content) {
        return volume.flush();
    }
    std::string record = encode_record(part, std::max(first.generation, second.generation) + 1,
                                       pack_sectors(content));
    record.resize(aligned_size(record.size()));
    // After an interrupted attempt, a copy that reads as intact may be only in a cache.
    TRY(volume.flush());
    const std::size_t older = first.generation <= second.generation ? 0 : 1;
    for (const std::size_t copy : {older, 1 - older}) {
        TRY(volume.write(slot_offset(part, copy), record));
        TRY(volume.flush());
    }
    return {};
}

} // namespace twinsite::firmware
