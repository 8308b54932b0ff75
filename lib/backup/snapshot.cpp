#include <twinsite/backup/snapshot.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/snapshot_conventions.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>

namespace twinsite::backup {

namespace {

/// A pool that runs full takes the copy out of its mirror.
constexpr std::int64_t fullest_pool = snapshot_conventions::pool_limit_percent;
constexpr std::int64_t fullest_pool_while_reading = 90;
/// Of its origin, the room that a snapshot outside of a thin pool gets for changes.
constexpr std::int64_t room_percent = 20;
constexpr const char* finished_tag = "twinsite.finished";

using deploy::LogicalVolume;

/// The tag is absent at version 1.
Status check_tag_version(const LogicalVolume& volume) {
    const auto version = volume.tags.find("twinsite.version");
    return version == volume.tags.end()
               ? Status()
               : check_format_version(version->second, "snapshot " + volume.path);
}

/// What stands before its decimal point; -1 for none.
std::int64_t number_in(const std::string& text) {
    return parse_integer(text.substr(0, text.find('.')), 0,
                         std::numeric_limits<std::int64_t>::max())
        .value_or(-1);
}

/// lvcreate's options for it.
Result<Words> room_for(const LogicalVolume& origin, const deploy::Lvm& lvm) {
    if (!origin.thin()) {
        const std::int64_t mib = (origin.bytes >> 20) * room_percent / 100 + 1;
        if (!lvm.check_allocation(origin.group, {mib << 20})) {
            return fail(ErrorKind::conflict,
                        fmt::format("a snapshot needs {} MiB free in the volume group {}", mib,
                                    origin.group));
        }
        return Words{"--size", fmt::format("{}m", mib)};
    }
    const std::string& name = origin.pool;
    const LogicalVolume* pool = lvm.find(name);
    const auto full = static_cast<std::int64_t>(
        pool == nullptr ? -1 : std::max(pool->data_percent, pool->metadata_percent));
    if (full < 0) {
        return fail(ErrorKind::conflict, fmt::format("LVM does not report the usage of {}", name));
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

bool Snapshot::is_base() const {
    return state == State::good && name.starts_with(base_prefix);
}

std::string_view to_string(Snapshot::State state) {
    if (state == Snapshot::State::good) {
        return "good";
    }
    if (state == Snapshot::State::unsupported) {
        return "unsupported";
    }
    return state == Snapshot::State::overflowed ? "overflowed" : "unfinished";
}

Status check_snapshot_name(const std::string& name) {
    if (name.empty() || name.size() > 40 ||
        to_lower(name).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") !=
            std::string::npos) {
        return fail(ErrorKind::invalid_config,
                    "a snapshot name consists of up to 40 letters, digits, hyphens and dots");
    }
    return {};
}

Status check_rollback(const std::vector<Snapshot>& parts) {
    TRY(check_supported(parts));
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
    return deploy::Lvm::list_command();
}

bool is_own_snapshot(const LogicalVolume& volume) {
    return volume.tags.contains("twinsite.of") && check_tag_version(volume);
}

Status check_supported(const std::vector<Snapshot>& parts) {
    for (const Snapshot& part : parts) {
        if (part.state == Snapshot::State::unsupported) {
            return fail(ErrorKind::conflict, fmt::format("{}: {}", part.node, part.problem));
        }
    }
    return {};
}

std::vector<Snapshot> snapshots_in(const std::string& node, std::string_view listing) {
    return snapshots_in(node, deploy::Lvm(listing));
}

std::vector<Snapshot> snapshots_in(const std::string& node, const deploy::Lvm& lvm) {
    std::vector<Snapshot> all;
    for (const LogicalVolume& volume : lvm.volumes()) {
        auto tags = volume.tags;
        Snapshot found{.subject = tags["twinsite.of"],
                       .name = tags["twinsite.name"],
                       .time = number_in(tags["twinsite.time"]),
                       .volume = tags["twinsite.volume"],
                       .bytes = number_in(tags["twinsite.bytes"]),
                       .node = node,
                       .path = volume.path};
        const Status supported = check_tag_version(volume);
        if (!supported) {
            found.state = Snapshot::State::unsupported;
            found.problem = supported.error().message;
        } else if (volume.invalid) {
            found.state = Snapshot::State::overflowed;
        } else if (tags.contains(finished_tag)) {
            found.state = Snapshot::State::good;
        }
        if (!found.subject.empty() && (found.bytes > 0 || !supported)) {
            all.push_back(std::move(found));
        }
    }
    return all;
}

std::vector<Snapshot> snapshots_to_drop(const std::string& node, const deploy::Lvm& lvm,
                                        const std::string& disk) {
    const LogicalVolume* volume = lvm.find(disk);
    const LogicalVolume* pool = volume == nullptr ? nullptr : lvm.find(volume->pool);
    if (pool == nullptr) {
        return {};
    }
    const auto full =
        static_cast<std::int64_t>(std::max(pool->data_percent, pool->metadata_percent));
    auto all = snapshots_in(node, lvm);
    std::erase_if(all, [&](const Snapshot& each) {
        return each.state == Snapshot::State::unsupported ||
               !each.name.starts_with(snapshot_conventions::internal_prefix) ||
               lvm.find(each.path)->pool != volume->pool ||
               full < (each.is_base() ? fullest_pool : fullest_pool_while_reading);
    });
    std::ranges::stable_sort(
        all, {}, [](const Snapshot& each) { return std::pair(!each.is_base(), each.time); });
    return all;
}

Result<Words> create_command(Snapshot& snapshot, const std::string& disk,
                             std::string_view listing) {
    const deploy::Lvm lvm(listing);
    const LogicalVolume* origin = lvm.find(disk);
    if (origin == nullptr) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} is on {}, which is not a logical volume: snapshots need LVM",
                                snapshot.volume, disk));
    }
    std::string name = fmt::format("{}+{}+{}", origin->name, snapshot.subject, snapshot.name);
    std::ranges::replace(name, ':', '.');
    snapshot.path = fmt::format("/dev/{}/{}", origin->group, name);
    Words argv = TRY(room_for(*origin, lvm));
    argv.insert(argv.begin(), {"lvcreate", "--snapshot", "--permission", "r", "--name", name});
    for (const std::string& tag : tags_of(snapshot)) {
        argv.insert(argv.end(), {"--addtag", tag});
    }
    argv.push_back(origin->full_name);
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
    // DRBD 9 lists every peer, and the one that is not connected may be the promoted one.
    return {node, false,
            lun.mirror.protocol == "C" && all_begin(disk_states, "UpToDate/UpToDate") &&
                is_in_sync(disk_states)};
}

bool is_in_sync(std::string_view disk_states) {
    const auto states = split(disk_states, "/ \r\n");
    return !states.empty() && std::ranges::all_of(states, [](const std::string& state) {
        return state == "UpToDate" || state == "Diskless";
    });
}

Result<Copy> choose_copy(const site::Topology& topology, const site::Lun& lun,
                         std::vector<Copy> copies) {
    std::erase_if(copies, [](const Copy& copy) { return !copy.current; });
    if (copies.empty()) {
        return fail(
            ErrorKind::conflict,
            fmt::format("no copy of {} is both reachable and known to be up to date", lun.name));
    }
    return *std::ranges::min_element(copies, {}, [&](const Copy& copy) {
        return std::pair(copy.promoted, topology.node(copy.node)->site == lun.home);
    });
}

} // namespace twinsite::backup
