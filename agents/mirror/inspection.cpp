// The part of a monitor that looks at what is around the mirror: its verify runs, the pool below
// its disk, its link, and how far an asynchronous peer is behind.
#include "agents/mirror/caretaker.hpp"
#include "agents/mirror/pool_space.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/growth_lock.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/block/thin_pool.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/drbd.hpp>
#include <twinsite/mirror/observation.hpp>
#include <twinsite/mirror/peers.hpp>
#include <twinsite/mirror/run_state.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <optional>

namespace twinsite::mirror {

namespace {

constexpr Milliseconds timeout{3000};
constexpr std::size_t socket_table_limit = 4UL * 1024UL * 1024UL;

/// In the note of the options: the kernel has forgotten this disk.
constexpr char detached_mark = '-';

std::string note_of_options(const Folders& folders, const std::string& resource) {
    return read_file(RunState(folders.run, resource).options(), 65536).value_or("");
}

bool is_lost(const Volume& volume) {
    return !volume.client && volume.disk <= Disk::failed;
}

int minute_of_day(UnixTime at) {
    const std::time_t time = at;
    std::tm broken{};
    ::localtime_r(&time, &broken);
    return broken.tm_hour * 60 + broken.tm_min;
}

/// A tiebreaker has nothing to compare, and the kernel calls that an error.
process::Command verify_command(const Observation& seen, std::string_view resource,
                                const VerifySlice& slice) {
    // drbdadm for DRBD 8.4 does not know these options itself.
    std::vector<std::string> words{"drbdadm", "verify",
                                   fmt::format("--setup-option=--start={}K", slice.begin_kib),
                                   fmt::format("--setup-option=--stop={}K", slice.end_kib)};
    for (const std::string& connection : data_connections(seen, resource)) {
        words.push_back(fmt::format("{}/{}", connection, slice.volume));
    }
    return {std::move(words), {}, {}};
}

std::uint64_t queued_kib(unsigned port) {
    std::uint64_t bytes = 0;
    for (const char* table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
        bytes += queued_bytes(read_file(table, socket_table_limit).value_or(""), port).value_or(0);
    }
    return (bytes + 1023) / 1024;
}

} // namespace

void LocalCaretaker::note_options(const Options& options) {
    std::error_code ignored;
    std::filesystem::create_directories(folders_.run, ignored);
    std::string text = fmt::format("{} {}\n", options.protocol, options.port);
    for (const std::string& disk : options.disks) {
        text += disk + "\n";
    }
    for (const std::string& disk : noted_options().disks) {
        if (std::ranges::find(options.disks, disk) == options.disks.end()) {
            text += detached_mark + disk + "\n";
        }
    }
    if (const auto noted = replace_file(RunState(folders_.run, resource_).options(), text);
        !noted) {
        log::warning("{}", noted.error().message);
    }
}

bool LocalCaretaker::knows_options(const Observation& seen) const {
    const auto disks = std::count_if(seen.volumes.begin(), seen.volumes.end(),
                                     [](const Volume& each) { return each.disk > Disk::failed; });
    std::error_code ignored;
    return std::filesystem::exists(RunState(folders_.run, resource_).options(), ignored) &&
           std::ssize(noted_options().disks) == disks;
}

Options LocalCaretaker::noted_options() const {
    Options options;
    const auto text = note_of_options(folders_, resource_);
    const auto all = lines(text);
    const auto words = all.empty() ? std::vector<std::string>{} : split(all[0]);
    if (words.size() == 2) {
        options.protocol = words[0];
        options.port = static_cast<unsigned>(parse_integer(words[1], 0, 65535).value_or(0));
    }
    for (std::size_t i = 1; i < all.size(); ++i) {
        if (!all[i].starts_with(detached_mark)) {
            options.disks.emplace_back(all[i]);
        }
    }
    return options;
}

std::vector<std::string> LocalCaretaker::lost_disks(const Observation& seen) const {
    std::vector<std::string> disks;
    if (std::ranges::none_of(seen.volumes, is_lost)) {
        return disks;
    }
    const auto text = note_of_options(folders_, resource_);
    for (const std::string_view line : lines(text)) {
        if (line.starts_with(detached_mark)) {
            disks.emplace_back(line.substr(1));
        }
    }
    return disks;
}

std::string LocalCaretaker::pool_warning(const Options& options, const Observation& seen,
                                         const Deadline& deadline) const {
    std::vector<std::string> disks = lost_disks(seen); // a full pool may be why they are lost
    disks.insert(disks.end(), options.disks.begin(), options.disks.end());
    std::string first;
    std::optional<unsigned> fullest;
    for (const std::string& disk : disks) {
        const auto pool = block::pool_below(disk);
        if (!pool) {
            log::info("{}: {}", resource_, pool.error().message);
            continue;
        }
        if (*pool) {
            const block::PoolFill& fill = **pool;
            fullest = std::max({fullest.value_or(0), fill.data_percent, fill.metadata_percent});
            make_pool_space(disk, fill, folders_.run, runner_, clock_);
            const std::string warning = judge(disk, fill);
            first = first.empty() ? warning : first;
        }
    }
    if (fullest) {
        facts_.show("pool", std::to_string(*fullest), now_(), deadline);
    } else {
        facts_.withdraw("pool", deadline);
    }
    return first;
}

std::string LocalCaretaker::judge(const std::string& disk, const block::PoolFill& pool) const {
    const std::string warning = block::judge_pool(pool, plan_.pool_warn, plan_.pool_alarm);
    if (warning.empty()) {
        return {};
    }
    const bool loud = !pool.broken.empty() ||
                      block::judge_pool(pool, plan_.pool_alarm, plan_.pool_alarm) == warning;
    log::at(loud ? log::Level::error : log::Level::warning, "{}: {}: {}", resource_, disk, warning);
    return fmt::format("{}: {}", disk, warning);
}

/// The target on a mirror's device cannot see what is below it.
void LocalCaretaker::tell_users(const Observation& seen, const std::string& pool) {
    for (const Volume& volume : seen.volumes) {
        const std::string warning =
            is_lost(volume) ? fmt::format("the local disk of the mirror has failed ({})",
                                          to_string(volume.disk))
                            : pool;
        const auto number = fmt::format("{}:{}", drbd_major, volume.minor);
        if (const auto noted = block::note_warning(folders_.devices, number, warning); !noted) {
            log::info("{}: {}", resource_, noted.error().message);
        }
    }
}

std::string LocalCaretaker::behind_warning(const Options& options, const Observation& seen,
                                           const Deadline& deadline) {
    if (options.protocol != "A" || seen.role != Role::primary) {
        facts_.withdraw("behind", deadline); // only who was promoted has shown it
        return {};
    }
    const std::uint64_t behind = out_of_sync_kib(seen) + queued_kib(options.port);
    facts_.show("behind", std::to_string(behind), now_(), deadline);
    log::info("{}: the peer is {} KiB behind", resource_, behind);
    return plan_.most_behind_kib > 0 && behind > plan_.most_behind_kib
               ? fmt::format("the asynchronous peer is {} KiB behind, more than {}", behind,
                             plan_.most_behind_kib)
               : std::string();
}

void LocalCaretaker::begin_verification(const VerifyMoment& moment, const Memory& memory,
                                        const Deadline& deadline) {
    const Deadline soon = deadline.within(clock_, timeout);
    if (memory.verify_volume == 0 && memory.verify_offset_kib == 0) {
        // The peer may have verified while it was promoted.
        Memory known = memory;
        for (const auto& [node, value] :
             attrd::values_of(facts_.attribute("verified"), runner_, soon)
                 .value_or(attrd::Values{})) {
            known.verified =
                std::max(known.verified, parse_integer(value, 0, moment.time).value_or(0));
        }
        if (next_verify_step(plan_.verify, known, moment) != VerifyStep::begin) {
            return remember([&](Memory& m) { m.verified = known.verified; }, deadline);
        }
    }
    const auto slice = next_slice(memory, moment.seen);
    if (!slice) { // the remaining volumes were removed
        return remember([&](Memory& m) { finish_slice(m, moment.seen, moment.time); }, deadline);
    }
    std::error_code unknown;
    const std::string lock_file = growth_lock_file(slice->minor);
    const auto lock = std::filesystem::exists(lock_file, unknown) ? try_lock_file(lock_file)
                                                                  : Result<FileDescriptor>();
    if (!lock && lock.error().kind == ErrorKind::conflict) {
        return;
    }
    if (const auto begun = runner_.run_ok(verify_command(moment.seen, resource_, *slice), soon);
        !begun) {
        return log::warning("{}", begun.error().message);
    }
    if (slice->begin_kib == 0) {
        log::notice("{}: starting online verification of volume {}", resource_, slice->volume);
    }
    remember(
        [&](Memory& m) {
            m.verify_begun = moment.time;
            m.verify_link = moment.link;
            m.verify_volume = slice->volume;
            m.verify_offset_kib = slice->begin_kib;
        },
        deadline);
}

std::string LocalCaretaker::verify_warning(Memory memory, const Observation& seen,
                                           const Assessment& now, const Deadline& deadline) {
    const UnixTime time = now_();
    const auto change = [&](const std::function<void(Memory&)>& how) {
        how(memory);
        remember(how, deadline);
    };
    const VerifyMoment moment{seen, now, read_link(folders_, resource_).mark, time,
                              minute_of_day(time)};
    switch (next_verify_step(plan_.verify, memory, moment)) {
    case VerifyStep::begin:
        begin_verification(moment, memory, deadline);
        break;
    case VerifyStep::ended:
    case VerifyStep::reported: {
        bool complete = false;
        change([&](Memory& m) { complete = finish_slice(m, seen, time); });
        if (complete) {
            log::notice("{}: online verification finished, {} KiB differ", resource_,
                        memory.differing_kib);
        }
        break;
    }
    case VerifyStep::abandoned:
        change([](Memory& m) { m.verify_begun = 0; });
        log::warning(
            "{}: online verification was interrupted or not monitored, and will be repeated",
            resource_);
        break;
    case VerifyStep::none:
        break;
    }
    // 8.4 resyncs what is marked whenever both connect; of 9 the link watcher knows more.
    if (memory.differing_kib > 0 && !is_drbd_9(seen) && !now.degraded &&
        out_of_sync_kib(seen) == 0) {
        change([](Memory& m) { m.differing_kib = 0; });
    }
    return memory.differing_kib == 0
               ? std::string()
               : fmt::format("verify found {} KiB that differ from the peer", memory.differing_kib);
}

} // namespace twinsite::mirror
