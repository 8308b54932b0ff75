// Image files on the NFS mount of a datastore.
#include "agents/vm/storage/driver.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/canonical.hpp>
#include <twinsite/base/datastore_layout.hpp>
#include <twinsite/datastore/client.hpp>
#include <twinsite/log/log.hpp>

#include <algorithm>
#include <set>

namespace twinsite::vm {

namespace {

/// Longer than the interval of the server's monitor.
constexpr Milliseconds stale_locks_wait{15'000};

Status cancel_datastore_writes(const Context& context, const StoppingGuest& guest) {
    if (guest.paths && guest.paths->empty()) {
        return {};
    }
    std::vector<std::string> cancelled;
    Status done = datastore::cancel_pending_writes(guest.paths.value_or(std::vector<std::string>()),
                                                   context.commands, context.request.deadline,
                                                   datastore::mount_table, cancelled);
    for (const std::string& name : cancelled) {
        const attrd::PrivateAttribute report{datastore::stale_locks_attribute(name),
                                             context.commands};
        if (const Status told = report.set(context.request.node(), "yes", briefly(context));
            !told) {
            log::warning("datastore {} may keep the guest's locks: {}", name, told.error().message);
        }
    }
    return done;
}

class DatastoreStorage final : public HostStorage {
public:
    [[nodiscard]] std::string server_of(const Context& /*context*/,
                                        const std::string& path) const override {
        const std::string canonical = canonical_path(path);
        const std::size_t begin = datastore::mount_root.size();
        return canonical.starts_with(datastore::mount_root)
                   ? canonical.substr(begin, canonical.find('/', begin) - begin)
                   : "";
    }

    Result<std::vector<std::string>> hosts_reaching(const Context& context,
                                                    const std::string& server,
                                                    const Deadline& deadline) const override {
        std::vector<std::string> hosts;
        if (!datastore::ping_server(server, context.commands,
                                    deadline.within(context.clock, host_disk_timeout))) {
            const auto reports = TRY(attrd::values_of(datastore::reachable_attribute(server),
                                                      context.commands, deadline));
            std::ranges::transform(reports, std::back_inserter(hosts),
                                   [](const auto& each) { return each.first; });
        }
        return hosts;
    }

    /// The previous instance's locks would fail the start.
    Status attach(const Context& context, const Definition& definition,
                  const Deadline& deadline) const override {
        std::set<std::string> servers;
        for (const std::string& path : host_disk_paths(definition)) {
            servers.insert(server_of(context, path));
        }
        servers.erase("");
        const Deadline soon = deadline.within(
            context.clock, std::min(stale_locks_wait, deadline.left(context.clock) / 2));
        for (const std::string& server : servers) {
            poll_until(context.clock, soon, Milliseconds(500), [&] {
                return attrd::values_of(datastore::stale_locks_attribute(server), context.commands,
                                        soon)
                    .value_or(attrd::Values())
                    .empty();
            });
        }
        return {};
    }

    [[nodiscard]] bool has_expiring_locks() const override { return true; }

    /// The note stays from a start until a successful stop.
    [[nodiscard]] bool has_outstanding_writes(const Context& context,
                                              const DomainIdentity& /*identity*/,
                                              const Definition* definition) const override {
        return definition != nullptr &&
               std::ranges::any_of(
                   host_disk_paths(*definition),
                   [&](const std::string& path) { return !server_of(context, path).empty(); }) &&
               context.note.read() && !read_host_disks(context, *definition, briefly(context));
    }

    void unblock(const Context& context, const StoppingGuest& guest, bool killed) const override {
        if (const Status cancelled = killed ? cancel_datastore_writes(context, guest) : Status();
            !cancelled) {
            log::warning("{}", cancelled.error().message);
        }
    }

    Status release(const Context& context, const StoppingGuest& guest,
                   bool cleanly) const override {
        return guest.ran_here && !cleanly ? cancel_datastore_writes(context, guest) : Status();
    }
};

} // namespace

const HostStorage& datastore_storage() {
    static const DatastoreStorage storage;
    return storage;
}

} // namespace twinsite::vm
