#include "agents/iscsi-target/reservation_store.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/reservation_reset.hpp>
#include <twinsite/block/facts.hpp>
#include <twinsite/block/mapping.hpp>
#include <twinsite/block/switch_name.hpp>
#include <twinsite/grant/store.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/target/aptpl.hpp>
#include <twinsite/target/lio.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/mount.h>
#include <sys/statvfs.h>

#include <cerrno>

namespace twinsite::iscsi_target {

namespace {

/// The index is the line "twinsite-reservations VERSION LUN... end", padded with zeros.
constexpr std::string_view index_magic = "twinsite-reservations";
constexpr std::uint64_t index_offset = 2 * grant::copy_bytes;
/// ext4 needs 8 MiB to have a journal.
constexpr block::Extent store_extent{index_offset + grant::block_bytes, 9 * grant::copy_bytes,
                                     grant::block_bytes};
constexpr std::uint64_t store_sectors = store_extent.bytes / block::sector_bytes;
constexpr Milliseconds unmount_timeout{10000};
constexpr Milliseconds unmount_interval{10};

Error damage(std::string_view what) {
    return {ErrorKind::conflict, fmt::format(R"({}{}; see "twinsite reservation reset")",
                                             damaged_reservations_prefix, what)};
}

bool is_damage(const Error& error) {
    return error.message.starts_with(damaged_reservations_prefix);
}

Status write_index(const std::string& device, const std::set<std::uint64_t>& luns) {
    std::string text = fmt::format("{} 1 {} end\n", index_magic, fmt::join(luns, " "));
    text.resize(grant::block_bytes);
    return grant::DeviceMedium(device).write(index_offset, text);
}

Result<std::set<std::uint64_t>> parse_index(std::string_view text) {
    const auto words = split(text.substr(0, text.find('\0')));
    if (words.size() < 2 || words.front() != index_magic) {
        return fail(damage("the grant volume has unknown data after 2 MiB"));
    }
    const auto version = check_format_version(words[1], "the reservation store");
    if (!version && is_newer_format(version.error())) {
        return fail(version.error());
    }
    bool valid = version && words.back() == "end";
    std::set<std::uint64_t> luns;
    for (std::size_t i = 2; i + 1 < words.size(); ++i) {
        const auto number = parse_integer(words[i], 0, INT32_MAX);
        valid = valid && number;
        luns.insert(static_cast<std::uint64_t>(number.value_or(0)));
    }
    if (!valid) {
        return fail(damage("the list of LUNs is invalid"));
    }
    return luns;
}

Result<std::set<std::uint64_t>> read_index(const std::string& device) {
    grant::DeviceMedium medium(device);
    if (TRY(medium.size()) < store_extent.offset + store_extent.bytes) {
        return fail(ErrorKind::conflict, "reservation_luns requires a grant volume of 12 MiB");
    }
    const auto is_zero = [](const std::string& data) {
        return data.find_first_not_of('\0') == std::string::npos;
    };
    const std::string index = TRY(medium.read(index_offset, grant::block_bytes));
    if (is_zero(index) && is_zero(TRY(medium.read(store_extent.offset, store_extent.bytes)))) {
        return std::set<std::uint64_t>{};
    }
    return parse_index(index);
}

} // namespace

ReservationStore::ReservationStore(std::string_view iqn, process::CommandRunner& runner,
                                   const TimeLimit& limit)
    : directory_(target::lio_reservation_directory())
    , mount_point_(directory_ / ("twinsite-" + target::derived_serial(iqn, 0)))
    , mapping_(
          fmt::format("{}reservations:{}", block::switch_prefix, target::derived_serial(iqn, 0)))
    , runner_(runner)
    , limit_(limit) {}

std::filesystem::path ReservationStore::file_of(const target::Lun& lun) const {
    // In a subdirectory, so that LIO cannot create it while the store is not mounted.
    return mount_point_.filename() / "luns" / std::to_string(lun.number);
}

std::filesystem::path ReservationStore::link_of(const target::Lun& lun) const {
    return directory_ / ("aptpl_" + lun.identity.serial);
}

bool ReservationStore::mounted() const {
    const auto inside = block::device_number(mount_point_);
    return inside ? inside != block::device_number(directory_) : inside.error().error_number == EIO;
}

Result<block::Mappings> ReservationStore::mappings() const {
    // The mount point is created first. Other targets must not depend on the device mapper.
    std::error_code error;
    if (!std::filesystem::exists(mount_point_, error) && !error) {
        return block::Mappings{};
    }
    return block::find_mappings(mapping_);
}

Result<bool> ReservationStore::is_open() const {
    return mounted() || !TRY(mappings()).empty();
}

bool ReservationStore::saves(const target::Lun& lun) const {
    struct statvfs info {};
    std::error_code missing;
    return mounted() && ::statvfs(mount_point_.c_str(), &info) == 0 &&
           (info.f_flag & ST_RDONLY) == 0 &&
           std::filesystem::read_symlink(link_of(lun), missing) == file_of(lun);
}

Status ReservationStore::mount(const std::string& device, bool format) const {
    for (const char* module : {"loop", "dm_zero"}) {
        TRY(target::load_kernel_module(module, runner_, limit_.deadline));
    }
    // If an earlier mount still exists somewhere, its cache must never reach the volume.
    TRY(block::remove_mapping(mapping_).map_error(
        [&](const Error& error) { return error.in("removing " + mapping_); }));
    const FileDescriptor volume(::open(device.c_str(), O_RDWR | O_DIRECT | O_CLOEXEC));
    if (!volume.valid()) {
        return fail(error_from_errno(errno, device));
    }
    const auto loop = TRY(block::attach_loop(volume, store_extent));
    if (format) {
        TRY(write_index(device, {})); // an interrupted attempt is then repeated
        const process::Command mkfs{{"mkfs.ext4", "-q", "-F", "-b", "4096", "-N", "512", "-E",
                                     "nodiscard,lazy_itable_init=0", loop.path},
                                    {},
                                    {}};
        TRY(runner_.run_ok(mkfs, limit_.deadline).map([](const std::string&) {}));
    }
    TRY(make_state_folder(mount_point_));
    TRY(block::set_mapping(mapping_, {store_sectors, "linear", loop.path + " 0"}));
    const std::string path = TRY(block::find_mappings(mapping_))[mapping_].path;
    // LIO does not sync its file before it acknowledges a command.
    constexpr unsigned long flags =
        MS_SYNCHRONOUS | MS_DIRSYNC | MS_NOATIME | MS_NODEV | MS_NOEXEC | MS_NOSUID;
    if (::mount(path.c_str(), mount_point_.c_str(), "ext4", flags, "errors=remount-ro") != 0) {
        const Error error = error_from_errno(errno, "cannot mount the reservation store");
        const int number = error.error_number;
        const bool corrupt = number == EINVAL || number == EUCLEAN || number == EBADMSG;
        return fail(corrupt ? damage("their file system cannot be mounted") : error);
    }
    return make_state_folder(mount_point_ / "luns").map_error([](const Error&) {
        return damage("their file system is inconsistent");
    });
}

Result<ReservationStore::LunNumbers> ReservationStore::mount_or_format(const std::string& device,
                                                                       bool reset) const {
    auto known = read_index(device).and_then([&](const LunNumbers& luns) {
        return mount(device, luns.empty()).map([&] { return luns; });
    });
    if (known || !reset || !is_damage(known.error())) {
        return known;
    }
    log::warning("discarding the reservations of all LUNs, as requested");
    TRY(close());
    TRY(mount(device, true));
    return LunNumbers{};
}

Status ReservationStore::load(const target::Specification& wanted, target::Lun& lun,
                              bool reset) const {
    const auto file = directory_ / file_of(lun);
    const auto saved = read_file(file)
                           .map_error([](const Error& error) {
                               return Error{error.kind, "it cannot be read"};
                           })
                           .and_then([&](const std::string& text) {
                               return target::parse_aptpl(text, wanted.iqn, lun.number);
                           });
    if (!saved && !reset) {
        return fail(damage(fmt::format("file of LUN {}: {}", lun.number, saved.error().message)));
    }
    auto& records = lun.registrations.emplace();
    if (!saved) {
        log::warning("discarding the reservations of LUN {}, as requested", lun.number);
        return replace_file(file, target::empty_aptpl_file(), 0600);
    }
    auto access = wanted.access.value_or(target::AccessList{});
    for (const target::Registration& registration : *saved) {
        // LIO drops a registration together with its ACL, but does not update the file.
        if (access[registration.initiator].contains(lun.number)) {
            records.push_back(registration.record);
        } else {
            log::warning("LUN {}: ignoring the registration of {}, which no longer has access",
                         lun.number, registration.initiator);
        }
    }
    return {};
}

Status ReservationStore::open(const std::string& device, target::Specification& wanted,
                              bool reset) const {
    const LunNumbers known = TRY(mount_or_format(device, reset));
    LunNumbers current;
    for (target::Lun& lun : wanted.luns) {
        if (!lun.registrations) {
            continue;
        }
        current.insert(lun.number);
        TRY(known.contains(lun.number)
                ? load(wanted, lun, reset)
                : replace_file(directory_ / file_of(lun), target::empty_aptpl_file(), 0600));
        std::error_code failed;
        std::filesystem::remove(link_of(lun), failed);
        std::filesystem::create_symlink(file_of(lun), link_of(lun), failed);
        if (failed) {
            return fail(error_from_errno(failed.value(), link_of(lun).string()));
        }
    }
    return current == known ? Status() : write_index(device, current);
}

Status ReservationStore::abandon(const std::string& device) {
    const auto known =
        grant::DeviceMedium(device).read(index_offset, grant::block_bytes).and_then(parse_index);
    return known && !known->empty() ? write_index(device, {}) : Status();
}

// Unmounting writes, so it would block while the mirror suspends I/O. Those writes can be dropped:
// every change is already in the journal, which the next mount replays.
Status ReservationStore::release_volume(const block::Mapping& mapping,
                                        const Deadline& deadline) const {
    const std::string& table = mapping.table.parameters;
    const auto loop =
        fmt::format("/sys/dev/block/{}/loop/backing_file", table.substr(0, table.find(' ')));
    const auto backing_file = read_file(loop);
    TRY(block::set_mapping(mapping_, {store_sectors, "zero", ""}));
    // The mirror cannot be demoted until the kernel has detached the loop device.
    if (backing_file && !poll_until(limit_.clock, deadline, unmount_interval,
                                    [&] { return read_file(loop) != backing_file; })) {
        log::warning("a loop device still holds {}", trim(*backing_file));
    }
    return {};
}

Status ReservationStore::close() const {
    const Deadline deadline = limit_.deadline.within(limit_.clock, unmount_timeout);
    const auto found = TRY(mappings());
    if (!found.empty()) {
        TRY(release_volume(found.begin()->second, deadline));
    }
    int error = 0;
    poll_until(limit_.clock, deadline, unmount_interval, [&] {
        error = mounted() && ::umount(mount_point_.c_str()) != 0 ? errno : 0;
        return error != EBUSY;
    });
    if (error != 0) {
        return fail(error_from_errno(error, "cannot unmount " + mount_point_.string()));
    }
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator(directory_, ignored)) {
        const auto file = std::filesystem::read_symlink(entry, ignored);
        if (!file.empty() && *file.begin() == mount_point_.filename()) {
            std::filesystem::remove(entry, ignored);
        }
    }
    std::filesystem::remove(mount_point_, ignored); // also unmounts it in other mount namespaces
    if (!found.empty() && !poll_until(limit_.clock, deadline, unmount_interval, [&] {
            return block::remove_mapping(mapping_).has_value();
        })) {
        log::warning("cannot remove the device {}", mapping_);
    }
    return {};
}

} // namespace twinsite::iscsi_target
