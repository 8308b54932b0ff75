#include "agents/vm/host_disks.hpp"

#include "agents/vm/storage/driver.hpp"

#include <twinsite/log/log.hpp>

#include <algorithm>

namespace twinsite::vm {

namespace {

struct DiskServer {
    const HostStorage* storage = nullptr; ///< null for any other file or device
    std::string name{};
};

DiskServer server_of(const Context& context, const std::string& path) {
    for (const HostStorage* storage : host_storage()) {
        if (std::string name = storage->server_of(context, path); !name.empty()) {
            return {storage, std::move(name)};
        }
    }
    return {};
}

} // namespace

std::vector<std::string> host_disk_paths(const Definition& definition) {
    using hypervisor::DiskKind;
    std::vector<std::string> paths;
    for (const hypervisor::Disk& disk : definition.disks) {
        if ((disk.kind == DiskKind::file || disk.kind == DiskKind::block) && !disk.removable) {
            paths.push_back(disk.source);
        }
    }
    return paths;
}

Status read_host_disks(const Context& context, const Definition& running,
                       const Deadline& deadline) {
    for (const std::string& path : host_disk_paths(running)) {
        TRY(context.storage.read_path(path, deadline));
    }
    return {};
}

std::optional<Status> probe_unattached(const Context& context, const hypervisor::Disk& disk,
                                       bool starting, const Deadline& deadline) {
    const HostStorage* storage = server_of(context, disk.source).storage;
    return storage == nullptr ? std::nullopt
                              : storage->probe_unattached(context, disk.source, starting, deadline);
}

std::optional<std::set<std::string>> hosts_with_failing_disks(const Context& context,
                                                              const Definition& definition,
                                                              const Deadline& deadline) {
    std::optional<std::set<std::string>> common;
    std::set<std::string> failed_servers;
    for (const std::string& path : host_disk_paths(definition)) {
        const auto [storage, server] = server_of(context, path);
        if (failed_servers.contains(server) ||
            context.storage.read_path(path, deadline.within(context.clock, host_disk_timeout))) {
            continue;
        }
        failed_servers.insert(server);
        std::vector<std::string> hosts;
        if (storage != nullptr) {
            hosts = storage->hosts_reaching(context, server, deadline).value_or(hosts);
        }
        std::erase_if(hosts, [&](const std::string& host) {
            return host == context.request.node() || (common && !common->contains(host));
        });
        common.emplace(hosts.begin(), hosts.end());
    }
    return common;
}

bool has_expiring_locks(const Context& context, const Definition& definition) {
    return std::ranges::any_of(host_disk_paths(definition), [&](const std::string& path) {
        const HostStorage* storage = server_of(context, path).storage;
        return storage != nullptr && storage->has_expiring_locks();
    });
}

Status attach_volumes(const Context& context, const Definition& definition,
                      const Deadline& deadline) {
    for (const HostStorage* storage : host_storage()) {
        if (const Status attached = storage->attach(context, definition, deadline); !attached) {
            return fail(ErrorKind::conflict, attached.error().message);
        }
    }
    return {};
}

void restore_paths(const Context& context, const Definition& definition, const Deadline& deadline) {
    std::set<std::string> servers;
    for (const std::string& path : host_disk_paths(definition)) {
        const auto [storage, server] = server_of(context, path);
        if (storage == nullptr || !servers.insert(server).second) {
            continue;
        }
        if (const Status done = storage->restore_paths(context, server, deadline); !done) {
            log::info("cannot restore the paths: {}", done.error().message);
        }
    }
}

bool has_outstanding_writes(const Context& context, const DomainIdentity& identity,
                            const Definition* definition) {
    return std::ranges::any_of(host_storage(), [&](const HostStorage* storage) {
        return storage->has_outstanding_writes(context, identity, definition);
    });
}

DiskRelease::DiskRelease(const Context& context, const DomainIdentity& identity,
                         const Definition* definition)
    : context_(context)
    , guest_{.names = {identity.name}} {
    if (const auto noted = context.note.read()) {
        guest_.names.insert(noted->name);
        guest_.ran_here = true;
    }
    if (definition != nullptr) {
        guest_.paths = host_disk_paths(*definition);
    }
}

void DiskRelease::take(const Observation& seen) {
    guest_.ran_here |= is_active(seen);
    if (seen.daemon == Answer::present && seen.domain.active()) {
        guest_.names.insert(guest_.running_name = seen.domain.identity.name);
    }
}

void DiskRelease::unblock(bool killed) {
    if (std::exchange(unblocked_, true) && !killed) {
        return;
    }
    for (const HostStorage* storage : host_storage()) {
        storage->unblock(context_, guest_, killed);
    }
}

Status DiskRelease::finish(bool cleanly) {
    for (const HostStorage* storage : host_storage()) {
        TRY(storage->release(context_, guest_, cleanly));
    }
    return {};
}

} // namespace twinsite::vm
