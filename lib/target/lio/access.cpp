#include "lib/target/lio/inventory.hpp"
#include "lib/target/lio/plan.hpp"

#include <twinsite/target/lio_access.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::target {

namespace {

void without_progress(const std::string& /*step*/) {}

Result<bool> is_permitted(ConfigTree& tree, const lio::LunFolder& mapped,
                          const Permissions& permissions) {
    const std::string_view name = lio::base_name(mapped.path);
    const auto permission = permissions.find(lio::lun_number(name).value_or(0));
    if (permission == permissions.end() || mapped.links.empty() ||
        lio::base_name(mapped.links.front().target) != name) {
        return false;
    }
    const std::string protection = TRY(tree.read(mapped.path + "/write_protect"));
    return (protection == "1") == (permission->second == Permission::read);
}

/// Whether ACL is complete and maps nothing beyond PERMISSIONS. Otherwise the excess is moved to
/// the end, so that an interrupted removal leaves an ACL that still fails this test.
Result<bool> may_remain(ConfigTree& tree, lio::AclFolder& acl, const Permissions& permissions) {
    for (lio::LunFolder& mapped : acl.luns) {
        if (!TRY(is_permitted(tree, mapped, permissions))) {
            std::swap(mapped, acl.luns.back());
            return false;
        }
    }
    return !acl.luns.empty();
}

/// Changes a client's ACL in place, so that it keeps its session and its other reservations.
Status update_client(ConfigTree& tree, lio::AclFolder& acl, const Client& client,
                     const Permissions& permissions, const TimeLimit& limit) {
    const bool authenticated = TRY(tree.read(acl.path + "/attrib/authentication")) == "1";
    for (lio::LunFolder& mapped : std::exchange(acl.luns, {})) {
        if (authenticated && TRY(is_permitted(tree, mapped, permissions))) {
            acl.luns.push_back(std::move(mapped));
        } else {
            TRY(lio::remove(tree, lio::unmapping_steps(mapped), without_progress, limit));
        }
    }
    const Switches credentials{{acl.path + "/auth/userid", client.incoming.user},
                               {acl.path + "/auth/password", client.incoming.password}};
    for (const auto& [path, value] : credentials) {
        if (!client.incoming.password.empty() && TRY(tree.read(path)) != value) {
            TRY(tree.write(path, value));
        }
    }
    return {};
}

} // namespace

Status enforce_access(ConfigTree& tree, const Specification& wanted, Clock& clock) {
    const TimeLimit no_retries{clock, Deadline(clock.now())};
    AccessList missing = wanted.access.value_or(AccessList{});
    std::set<std::string> existing;
    auto acls = TRY(lio::take_acls(tree, lio::local_group_path(wanted)));
    for (lio::AclFolder& acl : acls) {
        const std::string name(lio::base_name(acl.path));
        Permissions& permissions = missing[name];
        if (const auto client = std::ranges::find(wanted.clients, name, &Client::name);
            client != wanted.clients.end()) {
            TRY(update_client(tree, acl, *client, permissions, no_retries));
        }
        if (TRY(may_remain(tree, acl, permissions))) {
            existing.insert(name);
            for (const lio::LunFolder& mapped : acl.luns) {
                permissions.erase(lio::lun_number(lio::base_name(mapped.path)).value_or(0));
            }
        } else {
            // Only the removal of a whole ACL waits for its sessions to end
            // (core_tpg_del_initiator_node_acl).
            TRY(lio::remove(tree, lio::acl_removal_steps(acl), without_progress, no_retries));
        }
    }
    return lio::build(tree, lio::admission_steps(wanted, missing, std::move(existing)),
                      without_progress, no_retries);
}

Result<bool> has_session(ConfigTree& tree, std::string_view iqn, std::string_view initiator) {
    Specification wanted;
    wanted.iqn = iqn;
    return has_session(tree, wanted, initiator);
}

Result<bool> has_session(ConfigTree& tree, const Specification& wanted,
                         std::string_view initiator) {
    const auto info = tree.read(
        fmt::format("{}/acls/{}/info", lio::local_group_path(wanted), lio::acl_name(initiator)));
    if (!info && info.error().kind == ErrorKind::not_found) {
        return false;
    }
    return info.map([](const std::string& text) { return !text.starts_with("No active"); });
}

std::string portal_group_path(const Specification& wanted) {
    return lio::local_group_path(wanted);
}

Status close_sessions(ConfigTree& tree, std::string_view iqn, Clock& clock) {
    const auto inventory = TRY(lio::take_target_inventory(tree, iqn, lio::Acls::skip));
    return lio::remove(tree, lio::closing_steps(inventory), without_progress,
                       {clock, Deadline(clock.now())});
}

} // namespace twinsite::target
