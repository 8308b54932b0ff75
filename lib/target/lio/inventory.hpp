// Everything in LIO's tree that carries one target's name, as it stands: whole, half-built, or left
// over from a run that died.
#pragma once

#include <twinsite/target/config_tree.hpp>
#include <twinsite/target/lio.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace twinsite::target::lio {

// Where the parts of one target stand in LIO's configfs tree. Everything is found by its name, so
// that looking after a target never lists the folders it shares with others: a delete that hangs
// in the kernel locks those.

inline constexpr std::string_view core = "core";
inline constexpr std::string_view fabric = "iscsi";
inline constexpr std::string_view lun_link = "backstore";
inline constexpr std::string_view alua_group = "twinsite";
inline constexpr unsigned alua_group_id = 1;

/// core/iblock_N or core/fileio_N, which holds all backing stores of one target. N comes from the
/// name, not from a counter: two agents at work at the same time need no lock to choose one. It is
/// above the numbers that targetcli counts through; two names with one N would share the folder,
/// which LIO allows.
std::string adapter_path(Backing::Kind kind, std::string_view iqn);

/// IQN+lunN: no IQN has a plus, so the name tells whose backing store it is.
std::string backstore_name(std::string_view iqn, std::uint64_t lun);

/// Whether a backing store of this name belongs to IQN, and to which LUN is in the name.
bool is_backstore_of(std::string_view name, std::string_view iqn);

std::string target_path(std::string_view iqn);
std::string group_path(std::string_view iqn, unsigned tag = 1);
/// The portal group that has this node's portals and ACLs.
std::string local_group_path(const Specification& wanted);
/// The target port group of this node or its peer, in a backing store of an ALUA target.
std::string port_group_path(std::string_view store, bool local);
/// Its access state while this node is ACTIVE or not. A standby node reports its peer as active:
/// Linux applies one node's report to the paths of both, and would fail the working ones.
constexpr const char* port_group_state(bool local, bool active) {
    return local == active ? "0" : "2";
}
/// How many sessions the target has; one that closes counts until the kernel is done with it.
std::string sessions_path(std::string_view iqn);

/// How LIO knows an initiator: it folds the name to lower case at login, and not in its tree
/// (drivers/target/iscsi/iscsi_target_nego.c).
std::string acl_name(std::string_view initiator);

/// The last component.
std::string_view base_name(std::string_view path);

/// The number in "lun_7"; nothing when NAME is something else.
std::optional<std::uint64_t> lun_number(std::string_view name);

struct Link {
    std::string path;
    std::string target;
};

/// A LUN of a portal group, or one mapped to an initiator.
struct LunFolder {
    std::string path;
    std::vector<Link> links;
};

struct AclFolder {
    std::string path;
    std::vector<LunFolder> luns;
};

struct PortalGroup {
    std::string path;
    bool enabled = false;
    std::vector<std::string> portals; ///< paths
    std::vector<LunFolder> luns;
    std::vector<AclFolder> acls;
};

struct Backstore {
    std::string path;
    std::vector<std::string> alua_groups; ///< paths, without the default group
};

struct Inventory {
    std::string iqn;
    bool target = false;
    std::vector<PortalGroup> groups;
    std::vector<std::string> adapters; ///< the folders that hold nothing but its backing stores
    std::vector<Backstore> backstores; ///< also those no LUN leads to

    [[nodiscard]] bool empty() const { return !target && adapters.empty() && backstores.empty(); }
};

/// Listing the ACLs blocks while the removal of one waits for I/O.
enum class Acls { list, skip };

Result<std::vector<AclFolder>> take_acls(ConfigTree& tree, const std::string& group);

/// The target alone, without looking for backing stores.
Result<Inventory> take_target_inventory(ConfigTree& tree, std::string_view iqn,
                                        Acls acls = Acls::list);

/// A backing store of this name where this agent makes them; "" when there is none. Two looks at
/// folders of the target's own, which are not there as a rule.
Result<std::string> leftover_store(ConfigTree& tree, std::string_view iqn);

/// The target and every backing store of its name: where this agent makes them, and wherever else
/// its LUNs lead (rtslib's targetctl restores a saved configuration under numbers of its own).
Result<Inventory> take_inventory(ConfigTree& tree, std::string_view iqn);

/// The LUN folder of any target, of any fabric, that leads to STORE; "" when none does.
Result<std::string> user_of_store(ConfigTree& tree, const std::string& store);

/// Portals ("192.0.2.1:3260") and the target that is open there.
using OpenPortals = std::vector<std::pair<std::string, std::string>>;

/// Of every target.
Result<OpenPortals> open_portals(ConfigTree& tree);

/// The backing stores of all targets that are files.
Result<std::vector<std::string>> file_stores(ConfigTree& tree);

/// The backing store, of any target, that has SERIAL; "" when none has.
Result<std::string> holder_of_serial(ConfigTree& tree, std::string_view serial);

/// What somebody else added to a target of ours: a LUN on a backing store of theirs, a portal
/// group.
std::vector<std::string> additions(const Inventory& inventory, bool alua = false);

/// "" when this agent built what is there, else what shows that somebody else did. A target with a
/// LUN of ours is ours. The order in which targets are built and taken down makes that visible in
/// every half-built state: backing stores have the target's name, nothing but LUNs is there before
/// them or after them, and what was added goes before our LUNs do. One without any LUN is nobody's.
std::string foreign_sign(const Inventory& inventory);

} // namespace twinsite::target::lio
