// Volumes that the guest opens as multipath devices, which are attached for its lifetime.
#include "agents/vm/storage/driver.hpp"

#include <twinsite/multipath/domain.hpp>
#include <twinsite/multipath/path_states.hpp>

namespace twinsite::vm {

namespace {

/// Applies even if storage_wait is shorter: a revocation, logins and udev take their time.
constexpr Milliseconds shortest_attach_wait{30000};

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

class MultipathStorage final : public HostStorage {
public:
    [[nodiscard]] std::string server_of(const Context& context,
                                        const std::string& path) const override {
        const auto volume = multipath_volume(context, path);
        return volume ? volume->iqn : "";
    }

    Result<std::vector<std::string>> hosts_reaching(const Context& context,
                                                    const std::string& server,
                                                    const Deadline& deadline) const override {
        const auto target = TRY(multipath::registered_target(*context.multipath, server));
        return multipath::better_connected_hosts(*context.multipath, target, deadline);
    }

    [[nodiscard]] std::optional<Status> probe_unattached(const Context& context,
                                                         const std::string& path, bool starting,
                                                         const Deadline& deadline) const override {
        const auto volume = multipath_volume(context, path);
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

    Status attach(const Context& context, const Definition& definition,
                  const Deadline& deadline) const override {
        if (context.multipath == nullptr) {
            return {};
        }
        const multipath::Host& host = *context.multipath;
        const std::string& name = definition.identity.name;
        const Deadline limit = deadline.within(
            context.clock, std::max(context.settings.storage_wait, shortest_attach_wait));
        TRY(detach_volumes_left_by(context, name, limit));
        return multipath::attach(host, name, multipath::uses_of(host, definition),
                                 multipath::Occasion::start, limit);
    }

    Status restore_paths(const Context& context, const std::string& server,
                         const Deadline& deadline) const override {
        const auto target = TRY(multipath::registered_target(*context.multipath, server));
        return multipath::maintain(*context.multipath, target, deadline);
    }

    [[nodiscard]] bool has_outstanding_writes(const Context& context,
                                              const DomainIdentity& identity,
                                              const Definition* /*definition*/) const override {
        const auto noted = context.note.read();
        auto left = volumes_left_by(context, noted.value_or(identity).name);
        if (!left) {
            return true;
        }
        std::erase_if(*left,
                      [&](const multipath::Attachment& each) { return each.closing && !noted; });
        return !left->empty() &&
               multipath::is_any_open(*context.multipath, *left, briefly(context));
    }

    void unblock(const Context& context, const StoppingGuest& guest, bool killed) const override {
        for (const std::string& name :
             guest.running_name.empty() ? guest.names : std::set{guest.running_name}) {
            const auto all = volumes_owned_by(context, name).value_or(multipath::Attachments());
            if (all.empty()) {
                continue;
            }
            multipath::fail_queued_io(*context.multipath, all, briefly(context));
            if (killed) { // a target may hold requests on a session that is alive
                static_cast<void>(multipath::detach(*context.multipath, all, briefly(context)));
            }
        }
    }

    Status release(const Context& context, const StoppingGuest& guest,
                   bool /*cleanly*/) const override {
        for (const std::string& name : guest.names) {
            TRY(detach_volumes_left_by(context, name, context.request.deadline));
        }
        return {};
    }
};

} // namespace

const HostStorage& multipath_storage() {
    static const MultipathStorage storage;
    return storage;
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

} // namespace twinsite::vm
