#include "lib/target/lio/plan.hpp"

#include "lib/target/lio/inventory.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::target::lio {

namespace {

class Build {
public:
    Build(const Specification& wanted, const Backings& backings)
        : wanted_(wanted)
        , backings_(backings)
        , group_(local_group_path(wanted)) {}

    std::vector<Step> take() {
        for (const Lun& lun : wanted_.luns) {
            backstore(lun);
        }
        shared_folder(std::string(fabric), "the iSCSI fabric");
        folder(target_path(wanted_.iqn), "the target");
        for (unsigned tag = 1; tag <= last_tag(); ++tag) {
            portal_group(tag);
            for (const Lun& lun : wanted_.luns) {
                exported_lun(lun, tag);
            }
        }
        admit(wanted_.access ? *wanted_.access : listed_access());
        write(group_ + "/enable", "1",
              wanted_.alua ? "enabling the target, whose alua_id must be unique"
                           : "enabling the target");
        for (const Portal& portal : wanted_.portals) {
            const std::string path = fmt::format("{}/np/{}", group_, portal.text());
            folder(path, fmt::format("portal {}", portal.text()));
            steps_.back().contended = true;
            if (wanted_.iser) {
                write(path + "/iser", "1", fmt::format("iSER on portal {}", portal.text()));
            }
        }
        return std::move(steps_);
    }

    std::vector<Step> take_luns() {
        for (const Lun& lun : wanted_.luns) {
            backstore(lun);
            for (unsigned tag = 1; tag <= last_tag(); ++tag) {
                exported_lun(lun, tag);
            }
        }
        if (!wanted_.access) {
            for (const auto& [name, permissions] : listed_access()) {
                mapped_luns(name, permissions);
            }
        }
        return std::move(steps_);
    }

    std::vector<Step> take_access(const AccessList& access, std::set<std::string> existing) {
        admitted_ = std::move(existing);
        admit(access);
        return std::move(steps_);
    }

private:
    void folder(const std::string& path, std::string purpose) {
        steps_.push_back({Step::Verb::make_directory, path, {}, std::move(purpose)});
    }
    void shared_folder(const std::string& path, std::string purpose) {
        folder(path, std::move(purpose));
        steps_.back().optional = true;
    }
    void link(const std::string& path, const std::string& target, std::string purpose) {
        steps_.push_back({Step::Verb::link, path, target, std::move(purpose)});
    }
    void write(const std::string& path, std::string value, std::string purpose) {
        steps_.push_back({Step::Verb::write, path, std::move(value), std::move(purpose)});
    }
    void write_if_known(const std::string& path, std::string value, std::string purpose) {
        write(path, std::move(value), std::move(purpose));
        steps_.back().optional = true;
    }

    [[nodiscard]] unsigned last_tag() const { return wanted_.alua ? 2 : 1; }
    [[nodiscard]] bool is_local(unsigned tag) const {
        return group_path(wanted_.iqn, tag) == group_;
    }

    [[nodiscard]] const Backing& backing(const Lun& lun) const { return backings_.at(lun.number); }

    [[nodiscard]] std::string store_path(const Lun& lun) const {
        return fmt::format("{}/{}", adapter_path(backing(lun).kind, wanted_.iqn),
                           backstore_name(wanted_.iqn, lun.number));
    }

    void backstore(const Lun& lun) {
        const std::string path = store_path(lun);
        const std::string what = fmt::format("backing store of LUN {}", lun.number);
        shared_folder(adapter_path(backing(lun).kind, wanted_.iqn), what);
        folder(path, what);
        if (backing(lun).kind == Backing::Kind::block) {
            write(path + "/control", "udev_path=" + lun.path, what);
            if (lun.read_only) {
                write(path + "/control", "readonly=1", what);
            }
        } else {
            // Without fd_buffered_io LIO opens the file with O_DSYNC.
            write(path + "/control",
                  fmt::format("fd_dev_name={},fd_dev_size={}", lun.path, backing(lun).bytes), what);
        }
        write_if_known(path + "/udev_path", lun.path, what);
        write(path + "/enable", "1", opening(lun));
        steps_.back().opens = lun.path;
        identity(lun, path);
        safe_defaults(lun, path);
        for (const auto& [name, value] : wanted_.lun_attributes) {
            write(fmt::format("{}/attrib/{}", path, name), value,
                  fmt::format("{}={} of LUN {}", name, value, lun.number));
        }
        if (!wanted_.alua_state.empty()) {
            alua(lun, path);
        }
        if (wanted_.alua) {
            port_groups(lun, path);
        }
        if (lun.registrations) { // LIO accepts these only before the LUN is exported
            const std::string purpose = fmt::format("reservations of LUN {}", lun.number);
            write(path + "/attrib/force_pr_aptpl", "1", purpose);
            for (const std::string& record : *lun.registrations) {
                write(path + "/pr/res_aptpl_metadata", record, purpose);
            }
        }
    }

    void port_groups(const Lun& lun, const std::string& path) {
        const std::string what = fmt::format("target port groups of LUN {}", lun.number);
        // A new LUN is in the default group for a moment.
        write(path + "/alua/default_tg_pt_gp/alua_access_state", port_group_state(true, false),
              what);
        for (unsigned tag = 1; tag <= last_tag(); ++tag) {
            const std::string group = port_group_path(path, is_local(tag));
            folder(group, what);
            write(group + "/tg_pt_gp_id", std::to_string(tag), what);
            write(group + "/alua_access_type", "1", what);
            write(group + "/alua_access_state", port_group_state(is_local(tag), false), what);
        }
    }

    /// Not part of the specification, so the monitor accepts a target that was started without
    /// them. The administrator's attributes are written afterwards and take precedence.
    void safe_defaults(const Lun& lun, const std::string& path) {
        // LIO ignores the FUA bit if the device lacks FUA (iblock_execute_rw). Initiators flush
        // instead when it is not advertised. This must not depend on the local device: LIO rejects
        // FUA writes from an initiator that saw FUA advertised on the other node
        // (sbc_check_dpofua).
        if (backing(lun).kind == Backing::Kind::block) {
            write_if_known(path + "/attrib/emulate_fua_write", "0",
                           fmt::format("disabling FUA on LUN {}", lun.number));
        }
        if (backing(lun).thin && !wanted_.lun_attributes.contains("emulate_tpu")) {
            const std::string what = fmt::format("enabling discard on LUN {}", lun.number);
            write(path + "/attrib/emulate_tpu", "1", what);
            steps_.back().best_effort = true;
            // A thin pool does not zero partially discarded chunks.
            write_if_known(path + "/attrib/unmap_zeroes_data", "0", what);
        }
        // With explicit ALUA, any initiator could put the LUN on standby for all others.
        write_if_known(path + "/alua/default_tg_pt_gp/alua_access_type", "1",
                       fmt::format("implicit ALUA on LUN {}", lun.number));
    }

    void identity(const Lun& lun, const std::string& path) {
        const std::string what = fmt::format("identity of LUN {}", lun.number);
        write(path + "/wwn/vpd_unit_serial", lun.identity.serial, what);
        write_if_known(path + "/wwn/vendor_id", lun.identity.vendor, what);
        write_if_known(path + "/wwn/product_id", lun.identity.product, what);
    }

    void alua(const Lun& lun, const std::string& path) {
        const std::string what = fmt::format("ALUA state of LUN {}", lun.number);
        const std::string group = fmt::format("{}/alua/{}", path, alua_group);
        const auto& states = alua_states();
        const auto state = std::find(states.begin(), states.end(), wanted_.alua_state);
        folder(group, what);
        write(group + "/tg_pt_gp_id", fmt::format("{}", alua_group_id), what);
        write(group + "/alua_access_type", "1", what); // implicit: the cluster decides
        write(group + "/alua_access_state", fmt::format("{}", state - states.begin()), what);
    }

    [[nodiscard]] bool authenticated() const {
        return !wanted_.incoming.empty() ||
               std::any_of(wanted_.initiators.begin(), wanted_.initiators.end(),
                           [](const Initiator& one) { return !one.incoming.empty(); });
    }

    void portal_group(unsigned tag) {
        const std::string path = group_path(wanted_.iqn, tag);
        folder(path, "the portal group");
        if (wanted_.alua) {
            // Both nodes must report the same port IDs. Older kernels count a LUN's ports; newer
            // ones count all of a node's portal groups, from 1.
            write_if_known(path + "/rtpi", std::to_string(0x7fffU + 2 * wanted_.alua->id + tag),
                           "the relative target port ID");
        }
        if (!is_local(tag)) {
            return;
        }
        const bool open = wanted_.open_to_all();
        const auto attribute = [&](std::string_view name, bool on) {
            write(fmt::format("{}/attrib/{}", group_, name), on ? "1" : "0", std::string(name));
        };
        attribute("authentication", authenticated());
        attribute("generate_node_acls", open);
        attribute("cache_dynamic_acls", open);
        attribute("demo_mode_write_protect", false);
        default_burst_lengths();
        for (const auto& [name, value] : wanted_.session_parameters) {
            write(fmt::format("{}/param/{}", group_, name), value,
                  fmt::format("session parameter {}={}", name, value));
        }
        // With ACLs LIO ignores these, but they let the monitor detect a changed password.
        if (open || wanted_.access) {
            credentials(group_ + "/auth", wanted_.incoming, wanted_.outgoing);
        }
    }

    /// Each burst costs a round trip. The first must not exceed the maximum, so an administrator
    /// who sets one gets LIO's default for the other. The monitor does not require these values.
    void default_burst_lengths() {
        if (!wanted_.session_parameters.contains("FirstBurstLength") &&
            !wanted_.session_parameters.contains("MaxBurstLength")) {
            write(group_ + "/param/MaxBurstLength", "1048576", "burst lengths");
            write(group_ + "/param/FirstBurstLength", "262144", "burst lengths");
        }
    }

    void credentials(const std::string& path, const Credentials& incoming,
                     const Credentials& outgoing) {
        const auto secret = [&](std::string_view name, const std::string& value) {
            write(fmt::format("{}/{}", path, name), value, "CHAP credentials");
            steps_.back().secret = true;
        };
        if (!incoming.empty()) {
            secret("userid", incoming.user);
            secret("password", incoming.password);
        }
        if (!outgoing.empty()) {
            secret("userid_mutual", outgoing.user);
            secret("password_mutual", outgoing.password);
        }
    }

    void exported_lun(const Lun& lun, unsigned tag) {
        const std::string path =
            fmt::format("{}/lun/lun_{}", group_path(wanted_.iqn, tag), lun.number);
        const std::string what = fmt::format("LUN {}", lun.number);
        folder(path, what);
        link(fmt::format("{}/{}", path, lun_link), store_path(lun), what);
        if (!wanted_.alua_state.empty()) {
            write(path + "/alua_tg_pt_gp", std::string(alua_group), what);
        }
        if (wanted_.alua) {
            write(path + "/alua_tg_pt_gp",
                  std::string(base_name(port_group_path("", is_local(tag)))), what);
        }
    }

    /// Every LUN for every listed initiator.
    [[nodiscard]] AccessList listed_access() const {
        AccessList access;
        for (const Initiator& initiator : wanted_.initiators) {
            for (const Lun& lun : wanted_.luns) {
                access[acl_name(initiator.name)][lun.number] =
                    lun.read_only ? Permission::read : Permission::write;
            }
        }
        return access;
    }

    void admit(const AccessList& access) {
        for (const auto& [name, permissions] : access) {
            if (!permissions.empty() && !admitted_.contains(name)) {
                acl(name);
            }
            mapped_luns(name, permissions);
        }
    }

    void acl(const std::string& name) {
        const std::string path = fmt::format("{}/acls/{}", group_, name);
        const auto listed = std::ranges::find_if(
            wanted_.initiators, [&](const Initiator& one) { return acl_name(one.name) == name; });
        const Initiator initiator = listed == wanted_.initiators.end() ? Initiator{name} : *listed;
        folder(path, fmt::format("initiator {}", initiator.name));
        if (wanted_.alua) { // the minimum; multipath::path_retry_delay depends on both
            write(path + "/attrib/nopin_timeout", "3", "session timeouts");
            write(path + "/attrib/nopin_response_timeout", "3", "session timeouts");
        }
        if (const auto client = std::ranges::find(wanted_.clients, name, &Client::name);
            client != wanted_.clients.end()) {
            client_acl(*client, path);
            return;
        }
        credentials(path + "/auth",
                    initiator.incoming.empty() ? wanted_.incoming : initiator.incoming,
                    initiator.outgoing.empty() ? wanted_.outgoing : initiator.outgoing);
    }

    /// It exists even without a password, because a reservation needs its holder's ACL.
    void client_acl(const Client& client, const std::string& path) {
        const std::string what = fmt::format("requiring CHAP of {}", client.name);
        write(path + "/attrib/authentication", "1", what);
        if (!client.incoming.password.empty()) {
            credentials(path + "/auth", client.incoming, {});
        }
        // A new queue depth ends any session that began before CHAP was required.
        write(path + "/cmdsn_depth", "128", what);
    }

    void mapped_luns(const std::string& name, const Permissions& permissions) {
        const std::string what = fmt::format("initiator {}", name);
        for (const auto& [number, permission] : permissions) {
            const std::string mapped = fmt::format("{}/acls/{}/lun_{}", group_, name, number);
            folder(mapped, what);
            link(fmt::format("{}/{}", mapped, lun_link),
                 fmt::format("{}/lun/lun_{}", group_, number), what);
            write(mapped + "/write_protect", permission == Permission::read ? "1" : "0", what);
        }
    }

    const Specification& wanted_;
    const Backings& backings_;
    std::string group_;
    std::set<std::string> admitted_;
    std::vector<Step> steps_;
};

class Removal {
public:
    Removal() = default;
    explicit Removal(const std::string& iqn)
        : sessions_(sessions_path(iqn)) {}

    void folder(const std::string& path, std::string purpose) {
        steps_.push_back({Step::Verb::remove_directory, path, {}, std::move(purpose)});
    }
    void link(const std::string& path, std::string purpose) {
        steps_.push_back({Step::Verb::remove_link, path, {}, std::move(purpose)});
    }
    void write(const std::string& path, std::string value, std::string purpose) {
        steps_.push_back({Step::Verb::write, path, std::move(value), std::move(purpose)});
    }
    void lun(const LunFolder& lun, const std::string& purpose) {
        for (const Link& link_to : lun.links) {
            link(link_to.path, purpose);
        }
        folder(lun.path, purpose);
    }
    void acl(const AclFolder& acl) {
        for (const LunFolder& mapped : acl.luns) {
            lun(mapped, fmt::format("{} of {}", base_name(mapped.path), base_name(acl.path)));
        }
        folder(acl.path, fmt::format("initiator {}", base_name(acl.path)));
    }
    void close(const PortalGroup& group) {
        for (const std::string& portal : group.portals) {
            folder(portal, fmt::format("portal {}", base_name(portal)));
        }
        if (group.enabled) {
            write(group.path + "/enable", "0", "closing the sessions after their I/O completes");
        }
    }
    void group(const PortalGroup& group) {
        steps_.push_back({Step::Verb::await_zero, sessions_, {}, "the end of the last session"});
        for (const AclFolder& each : group.acls) {
            acl(each);
        }
        for (const LunFolder& exported : group.luns) {
            lun(exported, std::string(base_name(exported.path)));
        }
        folder(group.path, "the portal group");
    }
    void backstore(const Backstore& store) {
        for (const std::string& group : store.alua_groups) {
            folder(group, fmt::format("ALUA group {}", base_name(group)));
        }
        folder(store.path, fmt::format("backing store {}", base_name(store.path)));
    }
    void adapter(const std::string& path) {
        folder(path, fmt::format("adapter {}", base_name(path)));
        steps_.back().optional = true; // another target may have begun to use it
    }
    std::vector<Step> take() { return std::move(steps_); }

private:
    std::string sessions_;
    std::vector<Step> steps_;
};

/// A run that dies in between must leave a target that is still known as ours.
std::vector<PortalGroup> ours_last(const Inventory& inventory) {
    std::vector<PortalGroup> groups = inventory.groups;
    std::stable_partition(groups.begin(), groups.end(), [&](const PortalGroup& group) {
        return group.path != group_path(inventory.iqn);
    });
    for (PortalGroup& group : groups) {
        std::stable_partition(group.luns.begin(), group.luns.end(), [&](const LunFolder& lun) {
            return std::none_of(lun.links.begin(), lun.links.end(), [&](const Link& link) {
                return is_backstore_of(base_name(link.target), inventory.iqn);
            });
        });
    }
    return groups;
}

} // namespace

std::string opening(const Lun& lun) {
    return fmt::format("opening {} for LUN {}", lun.path, lun.number);
}

std::vector<Step> build_steps(const Specification& wanted, const Backings& backings) {
    return Build(wanted, backings).take();
}

std::vector<Step> joining_steps(const Specification& wanted, const Backings& backings) {
    return Build(wanted, backings).take_luns();
}

std::vector<Step> admission_steps(const Specification& wanted, const AccessList& access,
                                  std::set<std::string> existing) {
    return Build(wanted, {}).take_access(access, std::move(existing));
}

std::vector<Step> acl_removal_steps(const AclFolder& acl) {
    Removal removal;
    removal.acl(acl);
    return removal.take();
}

std::vector<Step> unmapping_steps(const LunFolder& mapped) {
    Removal removal;
    removal.lun(mapped, std::string(base_name(mapped.path)));
    return removal.take();
}

std::vector<Step> closing_steps(const Inventory& inventory) {
    Removal removal;
    for (const PortalGroup& group : inventory.groups) {
        removal.close(group);
    }
    return removal.take();
}

std::vector<Step> removal_steps(const Inventory& inventory) {
    Removal removal(inventory.iqn);
    for (const PortalGroup& group : inventory.groups) { // sessions are counted per target
        removal.close(group);
    }
    for (const PortalGroup& group : ours_last(inventory)) {
        removal.group(group);
    }
    if (inventory.target) {
        removal.folder(target_path(inventory.iqn), "the target");
    }
    for (const Backstore& store : inventory.backstores) {
        removal.backstore(store);
    }
    for (const std::string& adapter : inventory.adapters) {
        removal.adapter(adapter);
    }
    return removal.take();
}

std::vector<Step> leaving_steps(const Inventory& inventory, std::uint64_t lun) {
    const std::string name = fmt::format("lun_{}", lun);
    Removal removal(inventory.iqn);
    for (const PortalGroup& group : inventory.groups) {
        for (const AclFolder& acl : group.acls) {
            for (const LunFolder& mapped : acl.luns) {
                if (base_name(mapped.path) == name) {
                    removal.lun(mapped, fmt::format("{} of {}", name, base_name(acl.path)));
                }
            }
        }
        for (const LunFolder& exported : group.luns) {
            if (base_name(exported.path) == name) {
                removal.lun(exported, name);
            }
        }
    }
    for (const Backstore& store : inventory.backstores) {
        if (base_name(store.path) == backstore_name(inventory.iqn, lun)) {
            removal.backstore(store);
        }
    }
    return removal.take();
}

} // namespace twinsite::target::lio
