#include <twinsite/base/text.hpp>
#include <twinsite/deploy/lvm.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <numeric>

namespace twinsite::deploy {

namespace {

/// The remainder is left to running guests: a full pool fails writes to all of its volumes.
constexpr std::int64_t fill_limit_percent = 95;

/// "a=1,b=2". Neither names nor tags can contain a comma or a bar (lvm(8), VALID NAMES).
std::map<std::string, std::string> lvm_fields(std::string_view text, std::string_view separator) {
    std::map<std::string, std::string> fields;
    for (const std::string& field : split(trim(text), separator)) {
        const auto end = field.find('=');
        fields[field.substr(0, end)] = field.substr(end + 1);
    }
    return fields;
}

double lvm_percentage(std::string text) {
    std::ranges::replace(text, ',', '.'); // lvs follows the locale
    double value = -1;
    std::from_chars(text.data(), text.data() + text.size(), value);
    return value >= 0 && value <= 100 ? value : -1;
}

LogicalVolume parse_logical_volume(std::string_view line) {
    auto fields = lvm_fields(line, "|");
    const auto size = [&](const char* key, std::int64_t least) {
        return parse_integer(fields[key], least, std::int64_t{1} << 60).value_or(least);
    };
    // lvs(8): the fifth attribute is the state, the eighth is "z" for zeroing.
    const std::string attributes = fields["LVM2_LV_ATTR"];
    const std::string group = fields["LVM2_VG_NAME"];
    return {.path = fields["LVM2_LV_PATH"],
            .mapper_path = fields["LVM2_LV_DM_PATH"],
            .full_name = fields["LVM2_LV_FULL_NAME"],
            .name = fields["LVM2_LV_NAME"],
            .group = group,
            .pool = fields["LVM2_SEGTYPE"] == "thin" ? group + "/" + fields["LVM2_POOL_LV"] : "",
            .origin = fields["LVM2_ORIGIN"],
            .tags = lvm_fields(fields["LVM2_LV_TAGS"], ","),
            .bytes = size("LVM2_LV_SIZE", 0),
            .group_free_bytes = size("LVM2_VG_FREE", 0),
            .extent_bytes = size("LVM2_VG_EXTENT_SIZE", 1),
            .chunk_bytes = size("LVM2_CHUNK_SIZE", 0),
            .data_percent = lvm_percentage(fields["LVM2_DATA_PERCENT"]),
            .metadata_percent = lvm_percentage(fields["LVM2_METADATA_PERCENT"]),
            .invalid = attributes.find_first_of("IS", 4) == 4,
            .zeroing = attributes.find('z', 7) == 7,
            .discards = fields["LVM2_DISCARDS"].ends_with("passdown"),
            .read_only = attributes.find('r', 1) == 1};
}

Status check_available(const std::string& what, std::int64_t available, std::int64_t needed,
                       std::string_view remedy) {
    if (needed <= available) {
        return {};
    }
    return fail(
        ErrorKind::conflict,
        fmt::format("not enough space in {}: {} MiB are needed and {} MiB are available; {}", what,
                    (needed + (1 << 20) - 1) >> 20, std::max<std::int64_t>(0, available) >> 20,
                    remedy));
}

std::int64_t bytes_below_limit(const LogicalVolume& volume) {
    return volume.bytes / 100 * fill_limit_percent - volume.allocated_bytes();
}

Status check_thin_pool(const std::string& name, const LogicalVolume* pool, std::int64_t bytes) {
    if (pool == nullptr || pool->data_percent < 0) {
        return fail(ErrorKind::conflict,
                    fmt::format("thin pool {} does not exist or is not active", name));
    }
    if (pool->metadata_percent >= fill_limit_percent) {
        return fail(ErrorKind::conflict,
                    fmt::format("the metadata volume of thin pool {} is {:.0f}% full; extend it "
                                "with \"lvextend --poolmetadatasize\"",
                                name, pool->metadata_percent));
    }
    return check_available(fmt::format("thin pool {} ({:.0f}% full, limit {}%)", name,
                                       pool->data_percent, fill_limit_percent),
                           bytes_below_limit(*pool), bytes,
                           pool->zeroing
                               ? "extend it with lvextend"
                               : "extend it, or run \"lvchange --zero y\" to keep volumes thin");
}

} // namespace

std::int64_t LogicalVolume::allocated_bytes() const {
    return data_percent < 0
               ? bytes
               : static_cast<std::int64_t>(static_cast<double>(bytes) * data_percent / 100);
}

std::vector<std::string> Lvm::list_command() {
    const std::string columns =
        "lv_path,lv_dm_path,lv_full_name,lv_name,vg_name,lv_size,vg_free,vg_extent_size,segtype,"
        "pool_lv,origin,discards,chunk_size,data_percent,metadata_percent,lv_attr,lv_tags";
    return {"lvs",           "--noheadings", "--nameprefixes", "--unquoted",
            "--separator=|", "--units=b",    "--nosuffix",     "--options=" + columns};
}

Lvm::Lvm(std::string_view listing) {
    for (const std::string_view line : lines(listing)) {
        LogicalVolume volume = parse_logical_volume(line);
        // A volume has one line for each of its segments. A line from vgs has only a group.
        const std::string& name = volume.path.empty() ? volume.full_name : volume.path;
        if (name.empty() ? !volume.group.empty() : find(name) == nullptr) {
            volumes_.push_back(std::move(volume));
        }
    }
}

const LogicalVolume* Lvm::find(std::string_view name) const {
    const auto found = std::ranges::find_if(volumes_, [&](const LogicalVolume& each) {
        return each.path == name || each.mapper_path == name || each.full_name == name;
    });
    return found == volumes_.end() || name.empty() ? nullptr : &*found;
}

std::vector<LogicalVolume> Lvm::thick_snapshots_of(std::string_view disk) const {
    std::vector<LogicalVolume> snapshots;
    if (const LogicalVolume* origin = find(disk)) {
        std::ranges::copy_if(volumes_, std::back_inserter(snapshots), [&](const auto& each) {
            return !each.thin() && each.group == origin->group && each.origin == origin->name;
        });
    }
    return snapshots;
}

std::int64_t Lvm::chunk_bytes(std::string_view disk) const {
    const LogicalVolume* volume = find(disk);
    const LogicalVolume* pool = volume == nullptr ? nullptr : find(volume->pool);
    std::int64_t bytes = pool == nullptr ? 0 : pool->chunk_bytes;
    for (const LogicalVolume& snapshot : thick_snapshots_of(disk)) {
        bytes = std::max(bytes, snapshot.chunk_bytes);
    }
    return bytes;
}

Status Lvm::check_allocation(const std::string& pool,
                             const std::vector<std::int64_t>& sizes) const {
    if (pool.find('/') != std::string::npos) {
        return check_thin_pool(pool, find(pool), std::reduce(sizes.begin(), sizes.end()));
    }
    const auto member = std::ranges::find(volumes_, pool, &LogicalVolume::group);
    if (member == volumes_.end()) {
        return {}; // lvcreate reports a missing group, and never overcommits one
    }
    std::int64_t extents = 0;
    for (const std::int64_t bytes : sizes) {
        extents += (bytes + member->extent_bytes - 1) / member->extent_bytes;
    }
    return check_available("volume group " + pool, member->group_free_bytes,
                           extents * member->extent_bytes, "extend it with vgextend");
}

Status Lvm::check_writes(std::string_view disk, std::int64_t bytes,
                         const std::map<std::string, std::int64_t>& preserved) const {
    for (const LogicalVolume& snapshot : thick_snapshots_of(disk)) {
        const auto saved = preserved.find(snapshot.path);
        const std::int64_t needed = bytes - (saved == preserved.end() ? 0 : saved->second);
        // One that is larger than its origin, by the size of its own tables, cannot overflow.
        const bool complete = snapshot.bytes > find(disk)->bytes + find(disk)->bytes / 256;
        if (!snapshot.invalid && !complete && needed > 0) {
            TRY(check_available("snapshot " + snapshot.path, bytes_below_limit(snapshot), needed,
                                "extend it with lvextend, or remove it"));
        }
    }
    const LogicalVolume* volume = find(disk);
    if (volume == nullptr || !volume->thin()) {
        return {};
    }
    return check_allocation(volume->pool, {pool_demand(*volume, bytes)});
}

std::int64_t Lvm::pool_demand(const LogicalVolume& volume, std::int64_t bytes) const {
    // Chunks are overwritten in place, unless a snapshot shares them.
    const bool shared =
        !volume.origin.empty() || std::ranges::any_of(volumes_, [&](const LogicalVolume& each) {
            return each.pool == volume.pool && each.origin == volume.name;
        });
    return shared || volume.data_percent < 0
               ? bytes
               : std::min(bytes, volume.bytes - volume.allocated_bytes());
}

} // namespace twinsite::deploy
