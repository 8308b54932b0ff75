// The kernel's side of LIO: modules, configfs, and what a backing path is.
#include <twinsite/base/bounded.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/block/facts.hpp>
#include <twinsite/block/holders.hpp>
#include <twinsite/block/thin_pool.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/target/lio.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <utility>

namespace twinsite::target {

namespace {

constexpr const char* configfs_mount = "/sys/kernel/config";

bool is_there(const std::filesystem::path& path) {
    std::error_code error;
    return std::filesystem::exists(path, error);
}

/// A module has its directory before it is initialized, and another action may be loading it.
bool module_is_loaded(const std::string& name) {
    if (!is_there(std::filesystem::path("/sys/module") / name)) {
        return false;
    }
    const std::string modules = read_file("/proc/modules").value_or("");
    return std::ranges::none_of(lines(modules), [&](std::string_view line) {
        return line.starts_with(name + " ") && line.find(" Loading ") != std::string_view::npos;
    });
}

/// Built into the kernel, a module shows no folder here until it has parameters, but its
/// configuration tree does.
bool core_is_loaded() {
    return module_is_loaded("target_core_mod");
}

/// LIO writes a file there with every PERSISTENT RESERVE OUT and refuses the command when it cannot
/// (drivers/target/target_core_pr.c, __core_scsi3_write_aptpl_to_file). targetcli makes the folder.
void make_reservations_folder() {
    const std::filesystem::path folder = lio_reservation_directory();
    std::error_code failed;
    if (is_there(folder)) {
        return;
    }
    std::filesystem::create_directories(folder, failed);
    if (!failed) {
        std::filesystem::permissions(folder, std::filesystem::perms::owner_all, failed);
    }
    if (failed) {
        log::warning("{}: {}: initiators cannot make persistent reservations", folder.string(),
                     failed.message());
    }
}

/// By device number: the files of a target mostly lie on one file system.
using Sectors = std::map<dev_t, unsigned>;

Result<Backing> look_at(const std::string& path, Sectors& sectors) {
    struct stat info {};
    if (::stat(path.c_str(), &info) != 0) {
        return fail(error_from_errno(errno, path));
    }
    const auto number = [](dev_t device) {
        return fmt::format("{}:{}", major(device), minor(device));
    };
    if (S_ISBLK(info.st_mode)) {
        const auto facts = block::facts_of(number(info.st_rdev));
        return Backing{.kind = Backing::Kind::block,
                       .device_number = number(info.st_rdev),
                       .read_only = facts.read_only,
                       .mirror = facts.name.starts_with("drbd"),
                       .sector = facts.sector};
    }
    if (S_ISREG(info.st_mode)) {
        if (!sectors.contains(info.st_dev)) {
            sectors[info.st_dev] = block::facts_of(number(info.st_dev)).sector;
        }
        // Root may write everything but what is mounted read-only or made immutable.
        return Backing{.kind = Backing::Kind::file,
                       .bytes = static_cast<std::uint64_t>(info.st_size),
                       .inode = fmt::format("{}:{}", info.st_dev, info.st_ino),
                       .read_only = ::faccessat(AT_FDCWD, path.c_str(), W_OK, AT_EACCESS) != 0,
                       .sector = sectors[info.st_dev]};
    }
    return fail(ErrorKind::conflict,
                fmt::format("{} is neither a block device nor a regular file", path));
}

Result<Backing> look_in_time(const std::string& path) {
    return bounded_by_files<Backing>(path, [path] {
        Sectors sectors;
        return look_at(path, sectors);
    });
}

} // namespace

Result<Backing> SystemBackingInspector::inspect(const std::string& path) {
    if (!once_.contains(path)) {
        return look_in_time(path);
    }
    if (!std::exchange(looked_, true)) {
        look_at_all();
    }
    std::optional<Result<Backing>>& seen = once_.at(path);
    if (!seen) { // one of them hangs: only a look at each tells which
        seen = look_in_time(path);
    }
    return *seen;
}

bool SystemBackingInspector::is_thin(const std::string& path) {
    const auto thin = bounded_by_files<bool>(
        path, [path]() -> Result<bool> { return TRY(block::pool_below(path)).has_value(); });
    if (!thin) {
        log::warning("cannot determine whether {} is thin-provisioned: {}", path,
                     thin.error().message);
    }
    return thin.value_or(false);
}

void SystemBackingInspector::look_once_at(const std::vector<std::string>& paths) {
    for (const std::string& path : paths) {
        once_.try_emplace(path);
    }
}

void SystemBackingInspector::look_at_all() {
    auto all = bounded_by_files<decltype(once_)>("the LUNs' paths", [seen = once_]() mutable {
        Sectors sectors;
        for (auto& [path, backing] : seen) {
            backing = look_at(path, sectors);
        }
        return std::move(seen);
    });
    if (all) {
        once_ = std::move(*all);
    }
}

Status SystemBackingInspector::check_free(const std::string& path) {
    // O_EXCL without O_CREAT: open(2), block devices. Read-only, so that udev does not look again.
    const FileDescriptor device(::open(path.c_str(), O_RDONLY | O_EXCL | O_NONBLOCK | O_CLOEXEC));
    if (!device.valid() && errno == EBUSY) {
        return fail(error_from_errno(errno, path));
    }
    return {};
}

std::vector<std::string> SystemBackingInspector::holders(const std::string& path) {
    struct stat info {};
    if (::stat(path.c_str(), &info) != 0 || !S_ISBLK(info.st_mode)) {
        return {};
    }
    return block::holders(static_cast<int>(major(info.st_rdev)),
                          static_cast<int>(minor(info.st_rdev)));
}

bool same_storage(const Backing& a, const Backing& b) {
    return a.kind == b.kind && a.device_number == b.device_number && a.inode == b.inode;
}

std::filesystem::path lio_reservation_directory() {
    const auto root = read_file(std::filesystem::path(lio_root) / "dbroot", 4096);
    return std::filesystem::path(root ? trim(*root) : std::string_view("/var/target")) / "pr";
}

Status load_kernel_module(const std::string& name, process::CommandRunner& runner,
                          const Deadline& deadline) {
    if (module_is_loaded(name)) {
        return {};
    }
    const auto loaded =
        TRY(runner.run({.argv = {"modprobe", name}, .input = {}, .environment = {}}, deadline));
    if (!loaded.ok()) {
        return fail(ErrorKind::not_installed, fmt::format("kernel module {} cannot be loaded: {}",
                                                          name, loaded.error_text()));
    }
    return {};
}

bool kernel_offers_lio() {
    if (core_is_loaded() || is_there(lio_root)) {
        return true;
    }
    utsname kernel{};
    if (::uname(&kernel) != 0) {
        return false;
    }
    const std::filesystem::path modules =
        std::filesystem::path("/lib/modules") / static_cast<const char*>(kernel.release);
    for (const char* list : {"modules.dep", "modules.builtin"}) {
        // The list is a megabyte or two on a big kernel.
        const auto text = read_file(modules / list, 32UL * 1024UL * 1024UL);
        if (text && text->find("/iscsi_target_mod.ko") != std::string::npos) {
            return true;
        }
    }
    return false;
}

LioState SystemLioSupport::state() {
    const bool loaded = core_is_loaded(); // first: it may be loaded between the two checks
    if (is_there(std::filesystem::path(lio_root) / "core")) {
        return LioState::ready;
    }
    return loaded ? LioState::hidden : LioState::absent;
}

Status SystemLioSupport::reveal() {
    if (is_there(lio_root)) {
        return {};
    }
    if (::mount("configfs", configfs_mount, "configfs", MS_NOSUID | MS_NODEV | MS_NOEXEC,
                nullptr) != 0 &&
        errno != EBUSY) {
        return fail(
            error_from_errno(errno, fmt::format("mounting configfs on {}", configfs_mount)));
    }
    if (!is_there(lio_root)) {
        return fail(ErrorKind::unreachable,
                    fmt::format("{} does not exist although LIO is loaded", lio_root));
    }
    return {};
}

Status SystemLioSupport::prepare() {
    // Once the fabric's folder is there, both modules are.
    if (!is_there(std::filesystem::path(lio_root) / "iscsi")) {
        const std::array<const char*, 2> modules{"target_core_mod", "iscsi_target_mod"};
        for (const char* name : modules) {
            TRY(load_kernel_module(name, runner_, deadline_));
        }
    }
    Status revealed = reveal();
    if (revealed) {
        make_reservations_folder();
    }
    return revealed;
}

} // namespace twinsite::target
