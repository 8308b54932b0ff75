#include "agents/vm/grants.hpp"

#include "agents/vm/host_disks.hpp"

#include <twinsite/log/log.hpp>

#include <algorithm>

namespace twinsite::vm {

namespace {

constexpr Milliseconds grant_check_timeout{2000};
/// Applies even if storage_wait is shorter: a revocation waits for outstanding writes.
constexpr Milliseconds shortest_grant_wait{15000};

/// read_settings() has rejected an invalid list, except for a stop.
grant::Targets grant_targets_of(const Context& context) {
    return grant::parse_targets(context.settings.grant_targets).value_or(grant::Targets{});
}

Result<grant::Verdict> verdict_on_network_disks(const Context& context,
                                                const DomainIdentity& identity) {
    const grant::Targets targets = grant_targets_of(context);
    if (targets.empty()) {
        return {};
    }
    grant::NetworkClient network(context.clock, context.settings.grant_key_file);
    const Deadline deadline = briefly(context).within(context.clock, grant_check_timeout);
    const std::string xml = TRY(context.maintenance.live_description(identity, deadline));
    return grant::check_domain(context.grants != nullptr ? *context.grants : network, xml, targets,
                               context.clock, deadline);
}

Result<grant::Verdict> verdict_on_multipath_disks(const Context& context,
                                                  const DomainIdentity& identity) {
    const Deadline deadline = briefly(context).within(context.clock, grant_check_timeout);
    const auto all = TRY(attached_volumes(context, identity, deadline));
    return all.empty() ? grant::Verdict{}
                       : multipath::check_grants(*context.multipath, all, deadline);
}

} // namespace

bool needs_grant(const Context& context, const hypervisor::Disk& disk) {
    return disk.kind == hypervisor::DiskKind::iscsi &&
           grant_targets_of(context).contains(disk.source.substr(0, disk.source.find('/')));
}

bool needs_grants(const Context& context, const Definition& definition) {
    return std::ranges::any_of(
        definition.disks, [&](const hypervisor::Disk& disk) { return needs_grant(context, disk); });
}

Result<std::string> with_new_grants(const Context& context, const std::string& xml,
                                    const Deadline& deadline) {
    const grant::Targets targets = grant_targets_of(context);
    if (targets.empty()) {
        return xml;
    }
    grant::NetworkClient network(context.clock, context.settings.grant_key_file);
    const Milliseconds wait = std::max(context.settings.storage_wait, shortest_grant_wait);
    return grant::acquire_for_domain(context.grants != nullptr ? *context.grants : network, xml,
                                     targets, context.clock, deadline.within(context.clock, wait))
        .map_error([](const Error& error) {
            return Error{ErrorKind::conflict, error.message};
        });
}

grant::Verdict grant_verdict(const Context& context, const DomainIdentity& identity) {
    const auto verdict = grant::worse_of(verdict_on_network_disks(context, identity),
                                         verdict_on_multipath_disks(context, identity));
    if (!verdict && verdict.error().kind != ErrorKind::not_found) {
        log::info("cannot check the guest's grants: {}", verdict.error().message);
    }
    return verdict.value_or(grant::Verdict{});
}

} // namespace twinsite::vm
