// The comparison runs on this side of the session, so that nodes of any release can be written to.
#include <twinsite/backup/mirror_writer.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <span>

namespace twinsite::backup {

namespace {

/// Within a block.
struct ByteRange {
    std::size_t begin = 0;
    std::size_t end = 0;
};

struct BlockComparison {
    std::int64_t position = 0; ///< on the devices
    std::string digest;
    std::string wanted{};             ///< empty if no replica differs
    std::vector<std::string> found{}; ///< for each replica; empty if it does not differ
};

Result<BlockComparison> compare_block(const Image& image, const MirrorTarget& target,
                                      std::int64_t block) {
    std::string wanted = TRY(image.digest(block));
    BlockComparison result{target.replicas.front().device.offset + block * block_size,
                           std::move(wanted)};
    std::map<std::string, std::string> contents{{result.digest, {}}};
    for (const MirrorTarget::Replica& replica : target.replicas) {
        const Image there = image_of(replica.device, image.name, image.bytes);
        const std::string digest = TRY(there.digest(block));
        if (!contents.contains(digest)) {
            contents[digest] = TRY(digest == zero_block_digest() ? std::string(block_size, '\0')
                                                                 : there.checked(block, digest));
        }
        result.found.push_back(contents[digest]);
    }
    if (target.progress) {
        target.progress(block * block_size + image.bytes_in(block));
    }
    if (contents.size() > 1) {
        result.wanted = TRY(image.checked(block, result.digest));
    }
    return result;
}

/// Pieces are aligned on the device, as chunks are, even if the disk is a slice that is not.
std::vector<ByteRange> differing_ranges(const BlockComparison& block,
                                        std::span<const std::string> found,
                                        std::int64_t piece_bytes) {
    const auto piece = static_cast<std::size_t>(piece_bytes);
    const auto position = static_cast<std::size_t>(block.position);
    std::vector<ByteRange> ranges;
    for (std::size_t at = 0, size = 0; at < block.wanted.size(); at += size) {
        size = std::min(piece - (position + at) % piece, block.wanted.size() - at);
        if (std::ranges::all_of(found, [&](const std::string& bytes) {
                return bytes.empty() || bytes.compare(at, size, block.wanted, at, size) == 0;
            })) {
            continue;
        }
        if (ranges.empty() || ranges.back().end != at) {
            ranges.push_back({at, at});
        }
        ranges.back().end += size;
    }
    return ranges;
}

struct ClusterWrites {
    std::vector<ByteRange> all;      ///< a new cluster counts as a whole
    std::vector<ByteRange> in_place; ///< without new clusters
};

ClusterWrites cluster_writes(const std::vector<ByteRange>& ranges, std::string_view found,
                             std::int64_t cluster_bytes) {
    if (cluster_bytes == 0) {
        return {ranges, ranges};
    }
    const auto cluster = static_cast<std::size_t>(cluster_bytes);
    ClusterWrites writes;
    for (const ByteRange& range : ranges) {
        for (std::size_t at = range.begin / cluster * cluster; at < range.end; at += cluster) {
            if (found.substr(at, cluster).find_first_not_of('\0') == std::string_view::npos) {
                writes.all.push_back({at, at + cluster});
            } else {
                writes.all.push_back(
                    {std::max(at, range.begin), std::min(at + cluster, range.end)});
                writes.in_place.push_back(writes.all.back());
            }
        }
    }
    return writes;
}

/// Counts the chunks that ascending ranges touch.
struct ChunkCounter {
    std::int64_t bytes = 0;
    std::int64_t counted_until = 0;

    void add(std::int64_t position, const std::vector<ByteRange>& ranges, std::int64_t chunk) {
        for (const ByteRange& range : ranges) {
            const auto begin = (position + static_cast<std::int64_t>(range.begin)) / chunk * chunk;
            const auto end =
                (position + static_cast<std::int64_t>(range.end) + chunk - 1) / chunk * chunk;
            bytes += end - std::max(begin, counted_until);
            counted_until = end;
        }
    }
};

Result<std::int64_t> write_ranges(const Device& to, const BlockComparison& block,
                                  const std::vector<ByteRange>& ranges) {
    std::int64_t written = 0;
    for (const ByteRange& range : ranges) {
        const std::int64_t offset = block.position + static_cast<std::int64_t>(range.begin);
        TRY(to.session->ask({"write", to.path, std::to_string(offset),
                             block.wanted.substr(range.begin, range.end - range.begin)}));
        written += static_cast<std::int64_t>(range.end - range.begin);
    }
    return written;
}

/// Adds to WRITTEN_BYTES, also if it fails.
Status write_block(const Image& image, const MirrorTarget& target, std::int64_t number,
                   std::int64_t& written_bytes) {
    // A thin pool without zeroing exposes old data next to the first write to a chunk.
    constexpr int most_attempts = 2;
    const Device& to = target.replicas.front().device;
    BlockComparison block = TRY(compare_block(image, target, number));
    for (int attempt = 0; !block.wanted.empty(); ++attempt) {
        if (attempt == most_attempts) {
            return fail(ErrorKind::protocol,
                        fmt::format("{}: block {} of {} reads back differently on a replica",
                                    to.session->name(), number, to.path));
        }
        TRY(target.before_write ? target.before_write() : Status());
        written_bytes +=
            TRY(write_ranges(to, block, differing_ranges(block, block.found, target.piece_bytes)));
        block = TRY(compare_block(image, target, number));
    }
    return {};
}

} // namespace

Result<std::vector<WriteEstimate>> estimate_writes(const Image& image, const MirrorTarget& target) {
    const std::size_t count = target.replicas.size();
    std::vector<ChunkCounter> written(count);
    std::vector<ChunkCounter> differing(count);
    for (std::int64_t number = 0; number < image.blocks(); ++number) {
        const BlockComparison block = TRY(compare_block(image, target, number));
        const auto ranges = differing_ranges(block, block.found, target.piece_bytes);
        for (std::size_t i = 0; i < count; ++i) {
            const std::int64_t chunk = std::max<std::int64_t>(1, target.replicas[i].chunk_bytes);
            const std::string& found = block.found[i];
            const auto own = differing_ranges(block, {&found, 1}, target.piece_bytes);
            written[i].add(block.position, cluster_writes(ranges, found, target.cluster_bytes).all,
                           chunk);
            differing[i].add(block.position,
                             cluster_writes(own, found, target.cluster_bytes).in_place, chunk);
        }
    }
    std::vector<WriteEstimate> estimates(count);
    for (std::size_t i = 0; i < count; ++i) {
        estimates[i] = {written[i].bytes, differing[i].bytes};
    }
    return estimates;
}

Result<std::int64_t> write_mirror(const Image& image, const MirrorTarget& target) {
    MirrorTarget current = target;
    std::int64_t written = 0;
    for (std::int64_t number = 0; number < image.blocks(); ++number) {
        Status done = write_block(image, current, number, written);
        if (!done && target.recover) {
            if (auto replicas = target.recover()) {
                current.replicas = std::move(*replicas);
                done = write_block(image, current, number, written);
            }
        }
        TRY(std::move(done));
    }
    return written;
}

Result<std::int64_t> write_image(const Image& image, const Device& to) {
    return write_mirror(image, {.replicas = {{to}}, .piece_bytes = block_size});
}

} // namespace twinsite::backup
