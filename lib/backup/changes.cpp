// Tables and status lines: Linux admin-guide/device-mapper/thin-provisioning.
#include <twinsite/backup/changes.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::backup {

namespace {

constexpr std::int64_t sector_bytes = 512;
constexpr std::int64_t largest_thin_bytes = std::int64_t{1} << 60;
constexpr std::chrono::minutes delta_timeout{15};

/// The arguments of a device that consists of one TARGET.
Result<Session::Words> target_fields(Session& node, const char* verb, const std::string& device,
                                     std::string_view target, std::size_t least) {
    const std::string text = TRY(node.run({"dmsetup", verb, device}));
    const auto words = split(text);
    if (lines(trim(text)).size() != 1 || words.size() < 3 + least || words[2] != target) {
        return fail(ErrorKind::protocol,
                    fmt::format("{} is not an active {} device", device, target));
    }
    return Session::Words(words.begin() + 3, words.end());
}

Result<std::int64_t> bytes_of_sectors(const std::string& sectors) {
    return TRY(parse_integer(sectors, 0, largest_thin_bytes / sector_bytes)) * sector_bytes;
}

Result<std::string> mapper_name(Session& node, const std::string& device_number) {
    const std::string name = TRY(node.run({"cat", "/sys/dev/block/" + device_number + "/dm/name"}));
    return std::string(trim(name));
}

struct ThinDevice {
    std::string pool; ///< MAJOR:MINOR
    std::string id;
    std::int64_t mapped_bytes = 0;
};

Result<ThinDevice> probe_thin_device(Session& node, const std::string& path) {
    const auto table = TRY(target_fields(node, "table", path, "thin", 2));
    if (table.size() > 2) { // its unallocated chunks are not zeros
        return fail(ErrorKind::conflict, path + " has an external origin");
    }
    const auto status = TRY(target_fields(node, "status", path, "thin", 2));
    const std::int64_t mapped = TRY(bytes_of_sectors(status[0]));
    return ThinDevice{table[0], table[1], mapped};
}

/// A pool has at most one, and another tool's must not be released.
Status reserve_metadata_snapshot(Session& node, const std::string& pool) {
    TRY(node.lock("/run/twinsite-thin-metadata.lock", delta_timeout));
    const Session::Words release{"dmsetup", "message", pool, "0", "release_metadata_snap"};
    if (TRY(target_fields(node, "status", pool, "thin-pool", 4))[3] != "-") {
        return fail(ErrorKind::conflict,
                    fmt::format("the pool's metadata snapshot is reserved; unless another tool is "
                                "using it, run \"{}\" on {}",
                                join(release, " "), node.name()));
    }
    TRY(node.defer(release, Session::usual_timeout));
    Status reserved = node.execute({"dmsetup", "message", pool, "0", "reserve_metadata_snap"});
    if (!reserved) {
        TRY(node.commit());
    }
    return reserved;
}

/// These versions can report changed chunks as the same, with correct totals.
Status check_thin_delta_version(Session& node) {
    const auto words = split(TRY(node.run({"thin_delta", "--version"})));
    for (const char* faulty : {"1.0.0", "1.0.1", "1.0.2", "1.0.3", "1.0.4", "1.0.5"}) {
        if (!words.empty() && words.back().substr(0, words.back().find('-')) == faulty) {
            return fail(ErrorKind::conflict,
                        fmt::format("thin_delta {} on {} misses changes: upgrade "
                                    "thin-provisioning-tools to 1.0.6 or later",
                                    faulty, node.name()));
        }
    }
    return {};
}

} // namespace

Result<std::vector<BlockState>> parse_thin_delta(std::string_view output,
                                                 const ThinComparison& expected) {
    const Error unusable{ErrorKind::protocol, "the output of thin_delta does not match the pool"};
    const std::int64_t chunk = expected.chunk_bytes;
    if (chunk <= 0 || !trim(output).ends_with("</superblock>")) {
        return fail(unusable);
    }
    std::vector<BlockState> states(static_cast<std::size_t>(Image{"", expected.bytes}.blocks()));
    std::int64_t in_base = 0;
    std::int64_t in_snapshot = 0;
    std::int64_t position = 0;
    for (const std::string_view line : lines(output)) {
        const std::string_view tag = trim(line).substr(0, trim(line).find(' '));
        if (tag != "<same" && tag != "<different" && tag != "<left_only" && tag != "<right_only") {
            continue;
        }
        const auto begin = parse_integer(quoted_value(line, "begin"), position / chunk,
                                         largest_thin_bytes / chunk);
        const auto length =
            parse_integer(quoted_value(line, "length"), 0, largest_thin_bytes / chunk);
        if (!begin || !length) {
            return fail(unusable);
        }
        position = (*begin + *length) * chunk;
        in_base += tag == "<right_only" ? 0 : *length * chunk;
        in_snapshot += tag == "<left_only" ? 0 : *length * chunk;
        const std::int64_t end = std::min(position - expected.offset, expected.bytes);
        for (std::int64_t at = std::max<std::int64_t>(0, *begin * chunk - expected.offset);
             at < end; at += block_size - at % block_size) {
            BlockState& state = states[static_cast<std::size_t>(at / block_size)];
            state = std::max(state, tag == "<same" ? BlockState::unchanged : BlockState::changed);
        }
    }
    if (in_base != expected.base_mapped_bytes || in_snapshot != expected.mapped_bytes) {
        return fail(unusable);
    }
    return states;
}

Result<std::vector<BlockState>> find_changes(const Device& snapshot, std::int64_t bytes,
                                             const std::string& base) {
    Session& node = *snapshot.session;
    TRY(base.empty() ? Status() : check_thin_delta_version(node));
    const ThinDevice now = TRY(probe_thin_device(node, snapshot.path));
    const ThinDevice then = TRY(base.empty() ? now : probe_thin_device(node, base));
    if (then.pool != now.pool) {
        return fail(ErrorKind::conflict, base + " is in another pool");
    }
    const std::string pool = TRY(mapper_name(node, now.pool));
    const auto table = TRY(target_fields(node, "table", pool, "thin-pool", 3));
    const std::string metadata = TRY(mapper_name(node, table[0]));
    const std::int64_t chunk = TRY(bytes_of_sectors(table[2]));
    TRY(reserve_metadata_snapshot(node, pool));
    const std::string output = TRY(node.run({"thin_delta", "--metadata-snap", "--snap1", then.id,
                                             "--snap2", now.id, "/dev/mapper/" + metadata},
                                            {}, delta_timeout));
    TRY(node.undo());
    auto states = TRY(parse_thin_delta(
        output, {snapshot.offset, bytes, chunk, then.mapped_bytes, now.mapped_bytes}));
    if (base.empty()) {
        std::ranges::replace(states, BlockState::unchanged, BlockState::changed);
    }
    return states;
}

} // namespace twinsite::backup
