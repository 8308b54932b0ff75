#include <twinsite/backup/snapshot.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>

namespace twinsite::backup {

namespace {

/// A pool that runs full takes the copy out of its mirror.
constexpr std::int64_t fullest_pool = 80;
/// Of its origin, the room that a snapshot outside of a thin pool gets for changes.
constexpr std::int64_t room_percent = 20;
constexpr const char* finished_tag = "twinsite.finished";

using Fields = std::map<std::string, std::string>;

/// "a=1,b=2". Neither names nor tags of LVM can hold a comma or a bar (lvm(8), VALID NAMES).
Fields fields_in(std::string_view text, std::string_view separator) {
    Fields fields;
    for (const std::string& field : split(trim(text), separator)) {
        const auto end = field.find('=');
        fields[field.substr(0, end)] = field.substr(end + 1);
    }
    return fields;
}

/// What stands before its decimal point; -1 for none.
std::int64_t number_in(const std::string& text) {
    return parse_integer(text.substr(0, text.find('.')), 0,
                         std::numeric_limits<std::int64_t>::max())
        .value_or(-1);
}

Fields find_volume(std::string_view listing, const std::string& name) {
    for (const std::string_view line : lines(listing)) {
        Fields volume = fields_in(line, "|");
        if (volume["LVM2_LV_PATH"] == name || volume["LVM2_LV_DM_PATH"] == name ||
            volume["LVM2_LV_FULL_NAME"] == name) {
            return volume;
        }
    }
    return {};
}

/// lvcreate's options for it.
Result<Words> room_for(Fields origin, std::string_view listing) {
    if (origin["LVM2_SEGTYPE"] != "thin") {
        const std::int64_t mib = (number_in(origin["LVM2_LV_SIZE"]) >> 20) * room_percent / 100 + 1;
        if (number_in(origin["LVM2_VG_FREE"]) >> 20 < mib) {
            return fail(ErrorKind::conflict,
                        fmt::format("a snapshot needs {} MiB free in the volume group {}", mib,
                                    origin["LVM2_VG_NAME"]));
        }
        return Words{"--size", fmt::format("{}m", mib)};
    }
    const std::string name = origin["LVM2_VG_NAME"] + "/" + origin["LVM2_POOL_LV"];
    Fields pool = find_volume(listing, name);
    const auto full =
        std::max(number_in(pool["LVM2_DATA_PERCENT"]), number_in(pool["LVM2_METADATA_PERCENT"]));
    if (full < 0) {
        return fail(ErrorKind::conflict, fmt::format("LVM does not say how full {} is", name));
    }
    if (full >= fullest_pool) {
        return fail(
            ErrorKind::conflict,
            fmt::format("the thin pool {} is {}% full, and a snapshot could fill it: extend "
                        "it, or remove snapshots",
                        name, full));
    }
    return Words{"--setactivationskip", "n"};
}

Words tags_of(const Snapshot& snapshot) {
    return {"twinsite.of=" + snapshot.subject, "twinsite.name=" + snapshot.name,
            "twinsite.volume=" + snapshot.volume, fmt::format("twinsite.time={}", snapshot.time),
            fmt::format("twinsite.bytes={}", snapshot.bytes)};
}

bool all_begin(std::string_view text, std::string_view word) {
    const auto all = split(text);
    return !all.empty() &&
           std::ranges::all_of(all, [&](auto& each) { return each.starts_with(word); });
}

} // namespace

std::string_view to_string(Snapshot::State state) {
    if (state == Snapshot::State::good) {
        return "good";
    }
    return state == Snapshot::State::overflowed ? "overflowed" : "unfinished";
}

Status check_snapshot_name(const std::string& name) {
    if (name.empty() || name.size() > 40 ||
        to_lower(name).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") !=
            std::string::npos) {
        return fail(ErrorKind::invalid_config,
                    "the name of a snapshot has up to 40 letters, digits, hyphens and dots");
    }
    return {};
}

Status check_rollback(const std::vector<Snapshot>& parts) {
    for (const Snapshot& part : parts) {
        if (part.state != Snapshot::State::good) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} on {} is {}, and can only be removed", part.path, part.node,
                                    to_string(part.state)));
        }
        // The name was given again while the node of the first did not answer.
        if (part.time != parts.front().time) {
            return fail(
                ErrorKind::conflict,
                fmt::format("{} and {} have different snapshots called {}: lvremove the wrong one",
                            parts.front().node, part.node, part.name));
        }
    }
    return {};
}

Words list_command() {
    const std::string columns =
        "lv_path,lv_dm_path,lv_full_name,lv_name,vg_name,lv_size,vg_free,segtype,"
        "pool_lv,data_percent,metadata_percent,lv_attr,lv_tags";
    return {"lvs",           "--noheadings", "--nameprefixes", "--unquoted",
            "--separator=|", "--units=b",    "--nosuffix",     "--options=" + columns};
}

std::vector<Snapshot> snapshots_in(const std::string& node, std::string_view listing) {
    std::vector<Snapshot> all;
    for (const std::string_view line : lines(listing)) {
        Fields volume = fields_in(line, "|");
        Fields tags = fields_in(volume["LVM2_LV_TAGS"], ",");
        Snapshot found{.subject = tags["twinsite.of"],
                       .name = tags["twinsite.name"],
                       .time = number_in(tags["twinsite.time"]),
                       .volume = tags["twinsite.volume"],
                       .bytes = number_in(tags["twinsite.bytes"]),
                       .node = node,
                       .path = volume["LVM2_LV_PATH"]};
        // lvs(8): the fifth letter is I or S for an invalid snapshot.
        if (volume["LVM2_LV_ATTR"].find_first_of("IS", 4) == 4) {
            found.state = Snapshot::State::overflowed;
        } else if (tags.contains(finished_tag)) {
            found.state = Snapshot::State::good;
        }
        // A volume has one line for each of its segments.
        if (!found.subject.empty() && found.bytes > 0 && std::ranges::count(all, found) == 0) {
            all.push_back(std::move(found));
        }
    }
    return all;
}

Result<Words> create_command(Snapshot& snapshot, const std::string& disk,
                             std::string_view listing) {
    Fields origin = find_volume(listing, disk);
    if (origin.empty()) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} lies on {}, which is no logical volume: snapshots need LVM",
                                snapshot.volume, disk));
    }
    std::string name =
        fmt::format("{}+{}+{}", origin["LVM2_LV_NAME"], snapshot.subject, snapshot.name);
    std::ranges::replace(name, ':', '.');
    snapshot.path = fmt::format("/dev/{}/{}", origin["LVM2_VG_NAME"], name);
    Words argv = TRY(room_for(origin, listing));
    argv.insert(argv.begin(), {"lvcreate", "--snapshot", "--permission", "r", "--name", name});
    for (const std::string& tag : tags_of(snapshot)) {
        argv.insert(argv.end(), {"--addtag", tag});
    }
    argv.push_back(origin["LVM2_LV_FULL_NAME"]);
    return argv;
}

Words finish_command(const Snapshot& snapshot) {
    return {"lvchange", "--addtag", finished_tag, snapshot.path};
}

Words remove_command(const Snapshot& snapshot) {
    return {"lvremove", "--yes", "--select",
            fmt::format(R"(lv_path="{}" && lv_tags={{"{}"}})", snapshot.path,
                        join(tags_of(snapshot), R"(" && ")"))};
}

Copy copy_from(const site::Lun& lun, const std::string& node, std::string_view roles,
               std::string_view disk_states) {
    if (all_begin(roles, "Primary")) {
        return {node, true, all_begin(disk_states, "UpToDate")};
    }
    // One that has lost its peer still calls itself up to date; an asynchronous one always lags.
    return {node, false, lun.mirror.protocol == "C" && all_begin(disk_states, "UpToDate/UpToDate")};
}

Result<Copy> choose_copy(const site::Topology& topology, const site::Lun& lun,
                         std::vector<Copy> copies) {
    std::erase_if(copies, [](const Copy& copy) { return !copy.current; });
    if (copies.empty()) {
        return fail(ErrorKind::conflict,
                    fmt::format("no copy of {} answers and is known to be up to date", lun.name));
    }
    return *std::ranges::min_element(copies, {}, [&](const Copy& copy) {
        return std::pair(copy.promoted, topology.node(copy.node)->site == lun.home);
    });
}

} // namespace twinsite::backup
