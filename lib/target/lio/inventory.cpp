#include "lib/target/lio/inventory.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/target/specification.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <set>

namespace twinsite::target::lio {

namespace {

/// LIO keeps the number in 32 bits (core_alloc_hba); targetcli tries numbers below 2^20.
std::uint32_t adapter_number(std::string_view iqn) {
    constexpr std::uint32_t own_range = 0x40000000U;
    std::uint32_t number = 0;
    const std::string digits = derived_serial(iqn, 0).substr(0, 8);
    std::from_chars(digits.data(), digits.data() + digits.size(), number, 16);
    return own_range | (number & (own_range - 1));
}

std::string prefix_of(std::string_view iqn) {
    return fmt::format("{}+lun", iqn);
}

/// What vanished while we looked is absent, and that is no error.
template <typename T>
Result<T> or_empty(Result<T> found) {
    if (!found && found.error().kind == ErrorKind::not_found) {
        return T{};
    }
    return found;
}

Result<std::vector<std::string>> folders(ConfigTree& tree, const std::string& path) {
    auto names = or_empty(tree.directories(path));
    if (names) {
        for (std::string& name : *names) {
            name = fmt::format("{}/{}", path, name);
        }
    }
    return names;
}

Result<LunFolder> take_lun(ConfigTree& tree, const std::string& path) {
    LunFolder lun{.path = path, .links = {}};
    const auto names = TRY(or_empty(tree.links(path)));
    for (const std::string& name : names) {
        const std::string link = fmt::format("{}/{}", path, name);
        auto target = TRY(or_empty(tree.link_target(link)));
        lun.links.push_back({link, std::move(target)});
    }
    return lun;
}

Result<std::vector<LunFolder>> take_luns(ConfigTree& tree, const std::string& path) {
    const auto paths = TRY(folders(tree, path));
    std::vector<LunFolder> luns;
    for (const std::string& folder : paths) {
        if (!lun_number(base_name(folder))) {
            continue; // attrib, auth, param and the like
        }
        auto lun = TRY(take_lun(tree, folder));
        luns.push_back(std::move(lun));
    }
    return luns;
}

Result<PortalGroup> take_group(ConfigTree& tree, const std::string& path, Acls acls) {
    PortalGroup group{.path = path, .portals = {}, .luns = {}, .acls = {}};
    const auto enabled = or_empty(tree.read(path + "/enable"));
    auto portals = folders(tree, path + "/np");
    auto luns = take_luns(tree, path + "/lun");
    if (!enabled || !portals || !luns) {
        return fail(!enabled ? enabled.error() : !portals ? portals.error() : luns.error());
    }
    group.enabled = *enabled == "1";
    group.portals = std::move(*portals);
    group.luns = std::move(*luns);
    if (acls == Acls::list) {
        group.acls = TRY(take_acls(tree, path));
    }
    return group;
}

Result<Backstore> take_backstore(ConfigTree& tree, const std::string& path) {
    const auto groups = TRY(folders(tree, path + "/alua"));
    Backstore backstore{.path = path, .alua_groups = {}};
    std::copy_if(groups.begin(), groups.end(), std::back_inserter(backstore.alua_groups),
                 [](const std::string& group) { return base_name(group) != "default_tg_pt_gp"; });
    return backstore;
}

bool is_ours(const Link& link, std::string_view iqn) {
    return is_backstore_of(base_name(link.target), iqn);
}

/// The inventory's backing stores in one adapter's folder.
Status find_backstores_in(ConfigTree& tree, const std::string& adapter, Inventory& inventory) {
    const auto there = tree.exists(adapter);
    const auto stores = folders(tree, adapter);
    if (!there || !stores) {
        return fail(there ? stores.error() : there.error());
    }
    std::size_t others = stores->size();
    for (const std::string& store : *stores) {
        if (!is_backstore_of(base_name(store), inventory.iqn)) {
            continue;
        }
        --others;
        auto backstore = TRY(take_backstore(tree, store));
        inventory.backstores.push_back(std::move(backstore));
    }
    if (*there && others == 0) {
        inventory.adapters.push_back(adapter);
    }
    return {};
}

/// The folders of the backing stores that LUNs lead to and that have the target's name.
std::set<std::string> linked_adapters(const Inventory& inventory) {
    std::set<std::string> adapters;
    for (const PortalGroup& group : inventory.groups) {
        for (const LunFolder& lun : group.luns) {
            for (const Link& link : lun.links) {
                if (is_ours(link, inventory.iqn)) {
                    adapters.insert(link.target.substr(0, link.target.rfind('/')));
                }
            }
        }
    }
    return adapters;
}

Status find_backstores(ConfigTree& tree, Inventory& inventory) {
    auto adapters = linked_adapters(inventory);
    for (const Backing::Kind kind : {Backing::Kind::block, Backing::Kind::file}) {
        adapters.insert(adapter_path(kind, inventory.iqn));
    }
    for (const std::string& adapter : adapters) {
        TRY(find_backstores_in(tree, adapter, inventory));
    }
    return {};
}

bool has_lun_of_ours(const Inventory& inventory) {
    return std::any_of(
        inventory.groups.begin(), inventory.groups.end(), [&](const PortalGroup& group) {
            return std::any_of(group.luns.begin(), group.luns.end(), [&](const LunFolder& lun) {
                return std::any_of(lun.links.begin(), lun.links.end(),
                                   [&](const Link& link) { return is_ours(link, inventory.iqn); });
            });
        });
}

std::vector<std::string> foreign_luns(const PortalGroup& group, std::string_view iqn) {
    std::vector<std::string> all;
    for (const LunFolder& lun : group.luns) {
        for (const Link& link : lun.links) {
            if (!is_ours(link, iqn)) {
                all.push_back(fmt::format("its {} is {}", base_name(lun.path), link.target));
            }
        }
    }
    return all;
}

} // namespace

std::string adapter_path(Backing::Kind kind, std::string_view iqn) {
    return fmt::format("{}/{}_{}", core, kind == Backing::Kind::block ? "iblock" : "fileio",
                       adapter_number(iqn));
}

std::string backstore_name(std::string_view iqn, std::uint64_t lun) {
    return fmt::format("{}{}", prefix_of(iqn), lun);
}

bool is_backstore_of(std::string_view name, std::string_view iqn) {
    const std::string prefix = prefix_of(iqn);
    return name.starts_with(prefix) &&
           parse_integer(name.substr(prefix.size()), 0, static_cast<std::int64_t>(highest_lun))
               .has_value();
}

std::string target_path(std::string_view iqn) {
    return fmt::format("{}/{}", fabric, iqn);
}

std::string group_path(std::string_view iqn, unsigned tag) {
    return fmt::format("{}/tpgt_{}", target_path(iqn), tag);
}

std::string local_group_path(const Specification& wanted) {
    return group_path(wanted.iqn, wanted.alua ? wanted.alua->local : 1);
}

std::string port_group_path(std::string_view store, bool local) {
    return fmt::format("{}/alua/{}", store, local ? "local" : "peer");
}

std::string sessions_path(std::string_view iqn) {
    return target_path(iqn) + "/fabric_statistics/iscsi_instance/sessions";
}

std::string acl_name(std::string_view initiator) {
    return to_lower(initiator);
}

std::string_view base_name(std::string_view path) {
    return path.substr(path.rfind('/') + 1);
}

std::optional<std::uint64_t> lun_number(std::string_view name) {
    constexpr std::string_view prefix = "lun_";
    if (!name.starts_with(prefix)) {
        return std::nullopt;
    }
    const auto number = parse_integer(name.substr(prefix.size()), 0, INT64_MAX);
    return number ? std::optional(static_cast<std::uint64_t>(*number)) : std::nullopt;
}

Result<std::vector<AclFolder>> take_acls(ConfigTree& tree, const std::string& group) {
    const auto paths = TRY(folders(tree, group + "/acls"));
    std::vector<AclFolder> acls;
    for (const std::string& path : paths) {
        auto mapped = TRY(take_luns(tree, path));
        acls.push_back({path, std::move(mapped)});
    }
    return acls;
}

Result<Inventory> take_target_inventory(ConfigTree& tree, std::string_view iqn, Acls acls) {
    Inventory inventory{.iqn = std::string(iqn), .groups = {}, .adapters = {}, .backstores = {}};
    const auto there = TRY(tree.exists(target_path(iqn)));
    inventory.target = there;
    if (!inventory.target) {
        return inventory;
    }
    const auto paths = TRY(folders(tree, target_path(iqn)));
    for (const std::string& path : paths) {
        if (!base_name(path).starts_with("tpgt_")) {
            continue;
        }
        auto group = TRY(take_group(tree, path, acls));
        inventory.groups.push_back(std::move(group));
    }
    return inventory;
}

Result<std::string> leftover_store(ConfigTree& tree, std::string_view iqn) {
    for (const Backing::Kind kind : {Backing::Kind::block, Backing::Kind::file}) {
        const std::string adapter = adapter_path(kind, iqn);
        const auto there = tree.exists(adapter);
        if (there && !*there) {
            continue;
        }
        const auto stores = folders(tree, adapter);
        if (!there || !stores) {
            return fail(there ? stores.error() : there.error());
        }
        const auto store =
            std::find_if(stores->begin(), stores->end(), [&](const std::string& path) {
                return is_backstore_of(base_name(path), iqn);
            });
        if (store != stores->end()) {
            return *store;
        }
    }
    return std::string();
}

Result<Inventory> take_inventory(ConfigTree& tree, std::string_view iqn) {
    auto inventory = take_target_inventory(tree, iqn);
    if (inventory) {
        TRY(find_backstores(tree, *inventory));
    }
    return inventory;
}

std::vector<std::string> additions(const Inventory& inventory, bool alua) {
    std::vector<std::string> all;
    for (const PortalGroup& group : inventory.groups) {
        if (group.path != group_path(inventory.iqn) &&
            !(alua && group.path == group_path(inventory.iqn, 2))) {
            all.push_back(fmt::format("it has a portal group {}", base_name(group.path)));
        }
        const auto luns = foreign_luns(group, inventory.iqn);
        all.insert(all.end(), luns.begin(), luns.end());
    }
    return all;
}

std::string foreign_sign(const Inventory& inventory) {
    if (has_lun_of_ours(inventory)) {
        return {}; // whatever else is there was added
    }
    // Without any LUN it serves nobody, and whoever logs in loses his disk: it has to go.
    // rtslib's targetctl restores such a one at boot, where the mirror is not promoted.
    auto signs = additions(inventory);
    return signs.empty() ? std::string() : std::move(signs.front());
}

namespace {

Result<std::vector<std::string>> all_stores(ConfigTree& tree, std::string_view adapters) {
    const auto found = TRY(folders(tree, std::string(core)));
    std::vector<std::string> all;
    for (const std::string& adapter : found) {
        if (!base_name(adapter).starts_with(adapters)) {
            continue;
        }
        const auto stores = TRY(folders(tree, adapter));
        all.insert(all.end(), stores.begin(), stores.end());
    }
    return all;
}

} // namespace

Result<std::string> user_of_store(ConfigTree& tree, const std::string& store) {
    std::vector<std::string> level;
    const auto fabrics = TRY(tree.directories(""));
    std::copy_if(fabrics.begin(), fabrics.end(), std::back_inserter(level),
                 [](const std::string& name) { return name != core; });
    constexpr int down_to_groups = 2; // FABRIC/TARGET/GROUP
    for (int depth = 0; depth < down_to_groups; ++depth) {
        std::vector<std::string> below;
        for (const std::string& path : level) {
            const auto found = TRY(folders(tree, path));
            below.insert(below.end(), found.begin(), found.end());
        }
        level = std::move(below);
    }
    for (const std::string& group : level) {
        const auto luns = TRY(take_luns(tree, group + "/lun"));
        for (const LunFolder& lun : luns) {
            if (std::any_of(lun.links.begin(), lun.links.end(),
                            [&](const Link& link) { return link.target == store; })) {
                return lun.path;
            }
        }
    }
    return std::string();
}

Result<OpenPortals> open_portals(ConfigTree& tree) {
    const auto targets = TRY(folders(tree, std::string(fabric)));
    OpenPortals open;
    for (const std::string& target : targets) {
        const auto groups = folders(tree, target);
        for (const std::string& group : groups.value_or(std::vector<std::string>{})) {
            const auto portals = folders(tree, group + "/np");
            for (const std::string& portal : portals.value_or(std::vector<std::string>{})) {
                open.emplace_back(base_name(portal), base_name(target));
            }
        }
    }
    return open;
}

Result<std::vector<std::string>> file_stores(ConfigTree& tree) {
    return all_stores(tree, "fileio_");
}

Result<std::string> holder_of_serial(ConfigTree& tree, std::string_view serial) {
    const auto stores = TRY(all_stores(tree, ""));
    for (const std::string& store : stores) {
        const auto text = TRY(or_empty(tree.read(store + "/wwn/vpd_unit_serial")));
        if (trim(text).ends_with(fmt::format(": {}", serial))) {
            return store;
        }
    }
    return std::string();
}

} // namespace twinsite::target::lio
