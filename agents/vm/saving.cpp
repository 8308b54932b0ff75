#include "agents/vm/saving.hpp"

#include "agents/vm/context.hpp"

#include <twinsite/base/bounded.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/grant/domain.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>
#include <sys/vfs.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>
#include <system_error>

namespace twinsite::vm {

namespace {

/// statfs(2): file systems that several nodes see at once.
constexpr std::array<std::uint32_t, 9> shared_types{
    0x6969,     // nfs
    0xff534d42, // cifs
    0xfe534d42, // smb2
    0x517b,     // smb
    0x01161970, // gfs2
    0x7461636f, // ocfs2
    0x00c36400, // ceph
    0x65735546, // fuse: glusterfs and the like
    0x0bd00bd0, // lustre
};

using Path = std::filesystem::path;

Result<Path> renamed(const Path& file, const char* ending) {
    return bounded_by_files<Path>(file.string(), [file, ending]() -> Result<Path> {
        Path path = file.string() + ending;
        std::error_code error;
        std::filesystem::rename(file, path, error);
        if (error) {
            return fail(error_from_errno(error.value(), file.string()));
        }
        return path;
    });
}

Result<std::uint32_t> file_system_type(const Path& folder) {
    using Type = std::uint32_t;
    return bounded_by_files<Type>(folder.string(), [folder]() -> Result<Type> {
        struct statfs info {};
        if (::statfs(folder.c_str(), &info) != 0) {
            return fail(error_from_errno(errno, folder.string()));
        }
        return static_cast<Type>(info.f_type);
    });
}

void remove_in_time(const Path& file) {
    const auto removed = bounded_by_files<void>(file.string(), [file]() -> Status {
        std::error_code ignored;
        std::filesystem::remove(file, ignored);
        return {};
    });
    static_cast<void>(removed); // a state that is taken or half is never restored anyway
}

/// Whether the file changed. Through links: it is the file that changes, and not what leads to it.
Result<bool> replace_configuration(const std::filesystem::path& link,
                                   const hypervisor::DomainIdentity& identity,
                                   const std::string& live) {
    std::error_code error;
    const auto config = std::filesystem::canonical(link, error);
    const auto before = read_file(config);
    // Whatever the daemon said: only the XML of this very domain replaces the file.
    const auto parsed = hypervisor::parse_definition(live);
    if (!before || !parsed || parsed->identity.name != identity.name || *before == live) {
        return false;
    }
    constexpr unsigned mode = 0600; // the live XML has the passwords that it runs with
    return replace_file(config.string() + ".previous", *before, mode)
        .and_then([&] { return replace_file(config, live, mode); })
        .map([] { return true; });
}

} // namespace

Result<bool> on_shared_file_system(const Path& path) {
    return file_system_type(path).map([](std::uint32_t type) {
        return std::find(shared_types.begin(), shared_types.end(), type) != shared_types.end();
    });
}

Result<bool> StateFile::exists() const {
    return bounded_by_files<bool>(file_.string(), [file = file_]() -> Result<bool> {
        std::error_code error;
        const bool there = std::filesystem::exists(file, error);
        return error ? fail(error_from_errno(error.value(), file.string())) : Result<bool>(there);
    });
}

Status StateFile::usable() const {
    const auto shared = on_shared_file_system(folder_);
    if (!shared) {
        return fail(shared.error().in("parameter snapshot"));
    }
    if (!*shared && !local_allowed_) {
        return fail(ErrorKind::conflict,
                    fmt::format("parameter snapshot: {} is on a local file system; restoring a "
                                "stale state would corrupt the guest's disks",
                                folder_.string()));
    }
    return {};
}

Result<std::filesystem::path> StateFile::take() const {
    return renamed(file_, ".taken");
}

Result<std::optional<std::filesystem::path>> StateFile::set_aside() const {
    auto aside = renamed(file_, ".stale");
    if (!aside && aside.error().kind == ErrorKind::not_found) {
        return std::nullopt;
    }
    return aside.map([](const auto& path) { return std::optional(path); });
}

void StateFile::remove() const {
    remove_in_time(file_);
}

void StateFile::forget(const std::filesystem::path& taken) {
    remove_in_time(taken);
}

StateFile state_file(const Context& context, const DomainIdentity& identity) {
    return StateFile(context.settings.state_folder, identity.name,
                     context.settings.state_folder_local);
}

void set_stale_state_aside(const Context& context, const DomainIdentity& identity) {
    if (context.settings.state_folder.empty()) {
        return;
    }
    const auto aside = state_file(context, identity).set_aside();
    if (!aside) {
        log::error("any remaining saved state is older than the disks and must not be restored: "
                   "remove it ({})",
                   aside.error().message);
    } else if (*aside) {
        log::warning("found a saved state that is older than the running guest's disks and renamed "
                     "it to {}; remove it",
                     (*aside)->string());
    }
}

void drop_managed_save(const Context& context, const DomainIdentity& identity) {
    const auto dropped = context.maintenance.drop_managed_save(identity, briefly(context));
    if (!dropped) {
        log::warning("any managed save image of domain {0} is older than its disks: remove it with "
                     "\"virsh managedsave-remove {0}\" ({1})",
                     identity.name, dropped.error().message);
    } else if (*dropped) {
        log::warning(
            "removed the managed save image of domain {} because it was older than the disks",
            identity.name);
    }
}

bool save_configuration(const Context& context, const DomainIdentity& identity) {
    const auto warn = [](const Error& error) {
        log::warning("cannot save the configuration: {}", error.message);
    };
    const auto live = context.maintenance.configuration(identity, briefly(context))
                          .and_then(grant::without_issued_names);
    if (!live) {
        if (live.error().kind != ErrorKind::not_found) {
            warn(live.error());
        }
        return false;
    }
    const auto replaced = bounded_by_files<bool>(
        context.settings.config, [config = context.settings.config, identity, live = *live] {
            return replace_configuration(config, identity, live);
        });
    if (!replaced) {
        warn(replaced.error());
    }
    if (!replaced || !*replaced) {
        return false;
    }
    if (context.settings.sync_config) {
        const auto synced = context.commands.run_ok(
            {.argv = {"csync2", "-xv", context.settings.config}, .input = {}, .environment = {}},
            briefly(context));
        if (!synced) {
            warn(synced.error());
        }
    }
    return true;
}

bool save_state(const Context& context, const DomainIdentity& identity) {
    const StateFile state = state_file(context, identity);
    const Observation seen = observe(context, identity, briefly(context));
    if (judge(seen).verdict != Verdict::healthy || seen.daemon != Answer::present) {
        return false;
    }
    if (auto usable = state.usable(); !usable) {
        log::error("{}; shutting the guest down instead", usable.error().message);
        return false;
    }
    const auto older = state.set_aside(); // what is there afterwards is of this save
    // Half of the time: a save that does not end leaves the other half for a shutdown.
    const auto saved = context.maintenance.save(
        identity, state.path(),
        context.request.deadline.within(context.clock,
                                        context.request.deadline.left(context.clock) / 2));
    if (saved) {
        return true;
    }
    static_cast<void>(context.hypervisor.abort_job(identity, briefly(context)));
    if (older && is_gone(observe(context, identity, briefly(context)))) {
        // Saved all the same, only late; libvirt marks a state that is not whole, and restores
        // none.
        log::warning("{}; keeping the saved state because the guest is no longer running",
                     saved.error().message);
        return true;
    }
    log::error("{}; shutting the guest down instead", saved.error().message);
    state.remove(); // half a state is none
    return false;
}

} // namespace twinsite::vm
