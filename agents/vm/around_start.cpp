#include "agents/vm/around_start.hpp"

#include "agents/vm/checks.hpp"
#include "agents/vm/saving.hpp"

#include <twinsite/base/bounded.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/firmware_state.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/log/log.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <cerrno>

namespace twinsite::vm {

namespace {

/// Whether there was one. qemu locks what it has open, also on a file server.
Result<bool> remove_unused(const std::string& path) {
    const FileDescriptor file(
        ::open(path.c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY));
    if (!file.valid()) {
        return errno == ENOENT ? Result<bool>(false) : fail(error_from_errno(errno, path));
    }
    struct flock lock {};
    lock.l_type = F_WRLCK; // of the whole file
    if (::fcntl(file.get(), F_OFD_GETLK, &lock) != 0 || lock.l_type != F_UNLCK) {
        return fail(ErrorKind::conflict, path + " is in use by another host or program");
    }
    return ::unlink(path.c_str()) == 0 ? Result<bool>(true) : fail(error_from_errno(errno, path));
}

void set_utilization(const Context& context, const Definition& definition) {
    const auto set = [&](const std::string& key, std::uint64_t value) {
        if (key.empty()) {
            return;
        }
        const auto done = change_resource(context, {"--utilization", "--set-parameter", key,
                                                    "--parameter-value", std::to_string(value)});
        if (!done) {
            log::warning("cannot set utilization {}: {}", key, done.error().message);
        }
    };
    set(context.settings.utilization.cpu_key, definition.vcpus);
    set(context.settings.utilization.memory_key, definition.memory_kib / 1024);
}

/// Of a guest whose TPM or firmware variables only this host has.
void warn_of_local_state(const Definition& definition) {
    for (const std::string& path : definition.state_paths) {
        const auto shared = on_shared_file_system(path);
        if (shared && !*shared) {
            log::warning(
                "{} is local to this host: on other hosts, domain {} will have stale or empty TPM "
                "or firmware state; give it a firmware volume (docs/admin/uefi-tpm.md)",
                path, definition.identity.name);
        }
    }
}

void warn_of_autostart(const Context& context, const DomainIdentity& identity) {
    const auto starts = context.maintenance.autostarts(identity, briefly(context));
    if (starts && *starts) {
        log::warning("libvirt starts domain {0} at boot even if the cluster runs it elsewhere: run "
                     "\"virsh autostart --disable {0}\"",
                     identity.name);
    }
}

} // namespace

Status start_networks_and_pools(const Context& context, const Definition& definition,
                                const Deadline& deadline) {
    for (const hypervisor::Interface& interface : definition.interfaces) {
        if (interface.kind == "network") {
            TRY(context.maintenance.activate_network(interface.source, deadline));
        }
    }
    for (const hypervisor::Disk& disk : definition.disks) {
        if (disk.kind == hypervisor::DiskKind::volume) {
            const std::string pool = disk.source.substr(0, disk.source.find('/'));
            TRY(context.maintenance.activate_pool(pool, deadline));
        }
    }
    return {};
}

void remove_transient_overlays(const Definition& definition) {
    for (const hypervisor::Disk& disk : definition.disks) {
        if (!disk.transient || disk.kind != hypervisor::DiskKind::file) {
            continue;
        }
        // libvirt, qemu_snapshot.c, qemuSnapshotGetTransientDiskDef
        const std::string overlay =
            fmt::format("{}.TRANSIENT-{}", disk.source, definition.identity.name);
        const auto removed =
            bounded_by_files<bool>(overlay, [overlay] { return remove_unused(overlay); });
        if (!removed) {
            log::warning("{}", removed.error().message);
        } else if (*removed) {
            log::notice("removed the transient overlay {}, which was left behind by a failed host",
                        overlay);
        }
    }
}

Status check_firmware_state(const Definition& definition) {
    if (definition.disks.empty() || definition.disks.back().target != firmware_state::device) {
        return {};
    }
    const std::string directory = firmware_state::directory(definition.identity.uuid);
    const auto dead = bounded_by_files<bool>(directory, [directory] {
        struct statvfs status {}; // unlike stat(), never answered from a cache
        return ::statvfs(directory.c_str(), &status) != 0 && errno == ENOTCONN;
    });
    if (dead.value_or(false)) {
        return fail(
            ErrorKind::internal,
            fmt::format("{} has ended: the guest cannot save its UEFI variables and TPM state",
                        firmware_state::program));
    }
    return {};
}

ocf::Outcome finish_start(const Context& context, const Definition& definition) {
    set_stale_state_aside(context, definition.identity);
    drop_managed_save(context, definition.identity);
    warn_of_autostart(context, definition.identity);
    warn_of_local_state(definition);
    set_utilization(context, definition);
    return wait_for_health(context, definition);
}

} // namespace twinsite::vm
