#include "agents/vm/host_disks.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/canonical.hpp>
#include <twinsite/base/datastore_layout.hpp>
#include <twinsite/datastore/client.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/multipath/domain.hpp>
#include <twinsite/multipath/path_states.hpp>

#include <algorithm>

namespace twinsite::vm {

namespace {

constexpr Milliseconds host_disk_timeout{2000};
/// Applies even if storage_wait is shorter: a revocation, logins and udev take their time.
constexpr Milliseconds shortest_attach_wait{30000};

/// "" if PATH is on none.
std::string datastore_with(const std::string& path) {
    const std::string canonical = canonical_path(path);
    const std::size_t begin = datastore::mount_root.size();
    return canonical.starts_with(datastore::mount_root)
               ? canonical.substr(begin, canonical.find('/', begin) - begin)
               : "";
}

std::optional<multipath::Volume> multipath_volume(const Context& context, const std::string& path) {
    return context.multipath == nullptr ? std::nullopt
                                        : multipath::volume_of(*context.multipath, path);
}

Result<multipath::Attachments> volumes_owned_by(const Context& context, const std::string& name) {
    return context.multipath == nullptr ? multipath::Attachments()
                                        : multipath::attachments_of(*context.multipath, name);
}

/// None while a domain of this name is active: it may be another resource's.
Result<multipath::Attachments> volumes_left_by(const Context& context, const std::string& name) {
    auto all = TRY(volumes_owned_by(context, name));
    if (!all.empty() && is_active(observe(context, {name, ""}, context.request.deadline))) {
        all.clear();
    }
    return all;
}

Status detach_volumes_left_by(const Context& context, const std::string& name,
                              const Deadline& deadline) {
    const auto left = TRY(volumes_left_by(context, name));
    return left.empty() ? Status() : multipath::detach(*context.multipath, left, deadline);
}

/// A trial domain would hang in the other host's libvirt, so the hosts' own reports are used.
Result<std::vector<std::string>> hosts_reaching(const Context& context, const std::string& path,
                                                const Deadline& deadline) {
    if (const auto volume = multipath_volume(context, path)) {
        const auto target = TRY(multipath::registered_target(*context.multipath, volume->iqn));
        return multipath::better_connected_hosts(*context.multipath, target, deadline);
    }
    std::vector<std::string> hosts;
    const std::string name = datastore_with(path);
    if (!name.empty() &&
        !datastore::ping_server(name, context.commands,
                                deadline.within(context.clock, host_disk_timeout))) {
        const auto reports =
            TRY(attrd::values_of(datastore::reachable_attribute(name), context.commands, deadline));
        std::ranges::transform(reports, std::back_inserter(hosts),
                               [](const auto& each) { return each.first; });
    }
    return hosts;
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
    const auto volume = multipath_volume(context, disk.source);
    if (!volume) {
        return std::nullopt;
    }
    const multipath::Host& host = *context.multipath;
    const auto attachment = multipath::attachment_of(host, *volume).value_or(std::nullopt);
    if (!starting && attachment && !attachment->closing) {
        return std::nullopt;
    }
    return multipath::registered_target(host, volume->iqn)
        .and_then([&](const multipath::Target& target) {
            return multipath::check_reachable(host, target, deadline);
        });
}

std::optional<std::set<std::string>> hosts_with_failing_disks(const Context& context,
                                                              const Definition& definition,
                                                              const Deadline& deadline) {
    std::optional<std::set<std::string>> common;
    std::set<std::string> failed_servers;
    for (const std::string& path : host_disk_paths(definition)) {
        const auto volume = multipath_volume(context, path);
        const std::string server = volume ? volume->iqn : datastore_with(path);
        if (failed_servers.contains(server) ||
            context.storage.read_path(path, deadline.within(context.clock, host_disk_timeout))) {
            continue;
        }
        failed_servers.insert(server);
        auto hosts = hosts_reaching(context, path, deadline).value_or(std::vector<std::string>());
        std::erase_if(hosts, [&](const std::string& host) {
            return host == context.request.node() || (common && !common->contains(host));
        });
        common.emplace(hosts.begin(), hosts.end());
    }
    return common;
}

bool uses_datastore(const Definition& definition) {
    return std::ranges::any_of(host_disk_paths(definition), [](const std::string& path) {
        return !datastore_with(path).empty();
    });
}

Status attach_volumes(const Context& context, const Definition& definition,
                      const Deadline& deadline) {
    if (context.multipath == nullptr) {
        return {};
    }
    const multipath::Host& host = *context.multipath;
    const std::string& name = definition.identity.name;
    const Deadline limit = deadline.within(
        context.clock, std::max(context.settings.storage_wait, shortest_attach_wait));
    return detach_volumes_left_by(context, name, limit)
        .and_then([&] {
            return multipath::attach(host, name, multipath::uses_of(host, definition),
                                     multipath::Occasion::start, limit);
        })
        .map_error([](const Error& error) {
            return Error{ErrorKind::conflict, error.message};
        });
}

void restore_paths(const Context& context, const Definition& definition, const Deadline& deadline) {
    std::set<std::string> targets;
    for (const std::string& path : host_disk_paths(definition)) {
        const auto volume = multipath_volume(context, path);
        if (!volume || !targets.insert(volume->iqn).second) {
            continue;
        }
        const Status done =
            multipath::registered_target(*context.multipath, volume->iqn)
                .and_then([&](const multipath::Target& target) {
                    return multipath::maintain(*context.multipath, target, deadline);
                });
        if (!done) {
            log::info("cannot restore the paths: {}", done.error().message);
        }
    }
}

Result<multipath::Attachments>
attached_volumes(const Context& context, const DomainIdentity& identity, const Deadline& deadline) {
    if (context.multipath == nullptr || TRY(multipath::attachments(*context.multipath)).empty()) {
        return multipath::Attachments();
    }
    return multipath::used_attachments(*context.multipath,
                                       TRY(running_definition(context, identity, deadline)));
}

Status share_volumes_with(const Context& context, const DomainIdentity& identity,
                          const std::string& node) {
    const Deadline& deadline = context.request.deadline;
    const auto all = TRY(attached_volumes(context, identity, soon(context, deadline)));
    return all.empty() ? Status()
                       : multipath::admit_destination(
                             *context.multipath, all, node,
                             deadline.within(context.clock, deadline.left(context.clock) / 4));
}

bool has_outstanding_writes(const Context& context, const DomainIdentity& identity,
                            const Definition* definition) {
    const auto noted = context.note.read();
    auto left = volumes_left_by(context, noted.value_or(identity).name);
    if (!left) {
        return true;
    }
    std::erase_if(*left, [&](const multipath::Attachment& each) { return each.closing && !noted; });
    if (!left->empty() && multipath::is_any_open(*context.multipath, *left, briefly(context))) {
        return true;
    }
    // The note stays from a start until a successful stop.
    return noted && definition != nullptr && uses_datastore(*definition) &&
           !read_host_disks(context, *definition, briefly(context));
}

DiskRelease::DiskRelease(const Context& context, const DomainIdentity& identity,
                         const Definition* definition)
    : context_(context)
    , names_{identity.name} {
    if (const auto noted = context.note.read()) {
        names_.insert(noted->name);
        ran_here_ = true;
    }
    if (definition != nullptr) {
        paths_ = host_disk_paths(*definition);
    }
}

void DiskRelease::take(const Observation& seen) {
    ran_here_ |= is_active(seen);
    if (seen.daemon == Answer::present && seen.domain.active()) {
        names_.insert(running_name_ = seen.domain.identity.name);
    }
}

void DiskRelease::unblock(bool killed) {
    if (std::exchange(unblocked_, true) && !killed) {
        return;
    }
    for (const std::string& name : running_name_.empty() ? names_ : std::set{running_name_}) {
        const auto all = volumes_owned_by(context_, name).value_or(multipath::Attachments());
        if (all.empty()) {
            continue;
        }
        multipath::fail_queued_io(*context_.multipath, all, briefly(context_));
        if (killed) { // a target may hold requests on a session that is alive
            static_cast<void>(multipath::detach(*context_.multipath, all, briefly(context_)));
        }
    }
    if (const Status cancelled = killed ? cancel_datastore_writes() : Status(); !cancelled) {
        log::warning("{}", cancelled.error().message);
    }
}

Status DiskRelease::finish(bool cleanly) {
    for (const std::string& name : names_) {
        TRY(detach_volumes_left_by(context_, name, context_.request.deadline));
    }
    return ran_here_ && !cleanly ? cancel_datastore_writes() : Status();
}

Status DiskRelease::cancel_datastore_writes() const {
    if (paths_ && paths_->empty()) {
        return {};
    }
    return datastore::cancel_pending_writes(paths_.value_or(std::vector<std::string>()),
                                            context_.commands, context_.request.deadline);
}

} // namespace twinsite::vm
