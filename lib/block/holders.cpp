#include <twinsite/base/deadline.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/block/holders.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <cctype>
#include <system_error>

namespace twinsite::block {

namespace {

namespace fs = std::filesystem;

/// A node can have hundreds of thousands of open files, and all this is for one sentence.
constexpr Milliseconds enough{2000};

template <typename Visit>
void each_entry(const fs::path& folder, Visit visit) {
    std::error_code gone;
    for (fs::directory_iterator entry(folder, gone), end; !gone && entry != end;
         entry.increment(gone)) {
        visit(entry->path());
    }
}

/// Only what lies in a /dev is asked, and without asking a file server: one that is dead would keep
/// us, and no signal ends that.
bool is_device(const fs::path& path, const std::string& real_path, dev_t device) {
    if (real_path.find("/dev/") == std::string::npos) {
        return false;
    }
    struct statx info {};
    return ::statx(AT_FDCWD, path.c_str(), AT_STATX_DONT_SYNC, STATX_TYPE, &info) == 0 &&
           S_ISBLK(info.stx_mode) && info.stx_rdev_major == major(device) &&
           info.stx_rdev_minor == minor(device);
}

/// OPEN is a link of /proc/PID/fd. Reading it touches no file system.
bool leads_to(const fs::path& open, dev_t device) {
    std::error_code gone;
    const auto target = fs::read_symlink(open, gone);
    return !gone && is_device(open, target.string(), device);
}

bool numeric(const std::string& name) {
    return !name.empty() && std::all_of(name.begin(), name.end(),
                                        [](unsigned char c) { return std::isdigit(c) != 0; });
}

void add_processes(std::vector<std::string>& found, const fs::path& proc, dev_t device) {
    const SystemClock clock;
    const auto deadline = Deadline::after(clock, enough);
    each_entry(proc, [&](const fs::path& process) {
        const std::string pid = process.filename().string();
        if (!numeric(pid) || deadline.passed(clock)) {
            return;
        }
        bool holds = false;
        each_entry(process / "fd", [&](const fs::path& open) {
            holds = holds || (!deadline.passed(clock) && leads_to(open, device));
        });
        if (holds) {
            const auto name = read_file(process / "comm").value_or("?");
            found.push_back(fmt::format("{} (pid {})", printable(trim(name)), pid));
        }
    });
}

void add_mounts(std::vector<std::string>& found, const fs::path& proc, int major, int minor) {
    const auto mounts = read_file(proc / "self/mountinfo", 16UL * 1024UL * 1024UL).value_or("");
    const std::string number = fmt::format("{}:{}", major, minor);
    for (const std::string_view line : lines(mounts)) {
        const auto words = split(line);
        if (words.size() > 4 && words[2] == number) {
            found.push_back(fmt::format("mounted on {}", printable(words[4])));
        }
    }
}

/// Device mapper, md and the like take the device without a process.
void add_stacked(std::vector<std::string>& found, const fs::path& sys, int major, int minor) {
    each_entry(
        sys / fmt::format("dev/block/{}:{}/holders", major, minor), [&](const fs::path& holder) {
            const std::string name = holder.filename().string();
            const std::string mapping(
                trim(read_file(sys / "block" / name / "dm/name", 256).value_or("")));
            found.push_back(mapping.empty()
                                ? fmt::format("{} on top of it", name)
                                : fmt::format("{} ({}) on top of it", name, printable(mapping)));
        });
}

void add_mappings(std::vector<std::string>& names, const fs::path& sys, const fs::path& holders) {
    each_entry(holders, [&](const fs::path& holder) {
        const fs::path device = sys / "block" / holder.filename();
        add_mappings(names, sys, device / "holders");
        const std::string name(trim(read_file(device / "dm/name", 256).value_or("")));
        if (!name.empty() && std::find(names.begin(), names.end(), name) == names.end()) {
            names.push_back(name);
        }
    });
}

/// LIO opens its backstores inside the kernel.
void add_backstores(std::vector<std::string>& found, const fs::path& sys, dev_t device) {
    each_entry(sys / "kernel/config/target/core", [&](const fs::path& adapter) {
        each_entry(adapter, [&](const fs::path& store) {
            const auto path = read_file(store / "udev_path");
            const std::string name(trim(path.value_or("")));
            if (is_device(name, name, device)) {
                found.push_back(fmt::format("iSCSI backstore {}/{}", adapter.filename().string(),
                                            store.filename().string()));
            }
        });
    });
}

} // namespace

std::vector<std::string> holders(int major, int minor, const fs::path& root) {
    const dev_t device = makedev(static_cast<unsigned>(major), static_cast<unsigned>(minor));
    std::vector<std::string> found;
    add_processes(found, root / "proc", device);
    add_mounts(found, root / "proc", major, minor);
    add_stacked(found, root / "sys", major, minor);
    add_backstores(found, root / "sys", device);
    return found;
}

std::vector<std::string> mappings_above(std::string_view number, const fs::path& root) {
    std::vector<std::string> names;
    const fs::path sys = root / "sys";
    add_mappings(names, sys, sys / fmt::format("dev/block/{}/holders", number));
    return names;
}

std::vector<std::string> remove_unused_mappings(std::string_view number,
                                                process::CommandRunner& runner,
                                                const Deadline& deadline,
                                                const std::filesystem::path& root) {
    std::vector<std::string> removed;
    for (const std::string& name : mappings_above(number, root)) {
        // udev has a new one open for a moment.
        if (runner.run_ok({{"dmsetup", "remove", "--retry", name}, {}, {}}, deadline)) {
            removed.push_back(name);
        }
    }
    return removed;
}

std::vector<std::string> stop_unused_arrays(std::string_view number, const fs::path& root) {
    std::vector<std::string> stopped;
    each_entry(root / fmt::format("sys/dev/block/{}/holders", number), [&](const fs::path& holder) {
        const fs::path file = root / "sys/block" / holder.filename() / "md/array_state";
        const std::string state(trim(read_file(file, 64).value_or("")));
        // The kernel refuses to clear an array that is open.
        if ((state == "inactive" || state == "readonly" || state == "read-auto") &&
            write_attribute(file, "clear")) {
            stopped.push_back(holder.filename().string());
        }
    });
    return stopped;
}

} // namespace twinsite::block
