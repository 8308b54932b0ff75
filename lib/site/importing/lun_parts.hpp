// From the cluster's storage resources to LUNs.
#pragma once

#include "lib/site/importing/working.hpp"
#include "lib/site/model/inventory.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site::importing {

// What targets and logical units say they export, and where initiators reach them.

struct ExportedUnit {
    std::int64_t number = 0;
    std::string path;
};
bool is_unit_number(std::string_view text);
/// Of a target of twinsite's, or of one logical unit. One without a readable number has 0.
std::vector<ExportedUnit> exported(const Item& item);

/// In canonical form, without a prefix length.
std::string address_of(const Item& address);

struct Portal {
    std::string address; ///< in canonical form
    std::int64_t port = 3260;
};
/// Each word is ADDRESS or ADDRESS:PORT.
std::vector<Portal> parse_portals(const std::vector<std::string>& words);
/// All that a target listens on.
std::vector<Portal> all_portals(const Item& target);
/// Those that name an address; 0.0.0.0 names none.
std::vector<Portal> portals(const Item& target);

/// "/dev/drbd/by-res/red/0" and "/dev/drbd/by-res/red" name DRBD's resource red; "" for others.
std::string names_resource(std::string_view path);

// Which primitives of a CIB make up one LUN.

/// A mirror and all that is bound to it; indices into the inventory.
struct Family {
    std::size_t mirror = 0;
    std::vector<std::size_t> targets;
    std::vector<std::size_t> units;
    std::vector<std::size_t> addresses;
    std::vector<std::size_t> between; ///< file systems and volume groups
    std::vector<std::size_t> others;  ///< databases and whatever else
};

struct Families {
    std::vector<Family> list; ///< in the order of their mirrors in the CIB
    /// Targets that are as near to several mirrors as to one of them, with those mirrors.
    std::vector<std::pair<std::size_t, std::vector<std::size_t>>> contested;
    /// Addresses through which several targets are reached.
    std::vector<std::size_t> shared_addresses;
    /// Targets that export a device, or that a logical unit names.
    std::set<std::size_t> serving;
};

/// What a device path, a group, a colocation or an order binds to a mirror, the nearest first.
Families storage_families(const Working& work);

// The parts of a LUN, each read from what the cluster has for it.

/// Whether PATH is the device of the DRBD resource NAME itself. DRBD is null when no file of DRBD's
/// describes it; any /dev/drbdN may be it then.
bool is_device_of(std::string_view path, std::string_view name, const DrbdResource* drbd);

/// Copies, device, port and what the agent was told.
void read_mirror(Working& work, Item& mirror, const DrbdResource* drbd, Lun& lun);

/// Sets priorities where the LUNs resynchronize in another order than that of their devices.
void read_resync_order(Working& work);
/// Names the options of DRBD that twinsite's files for the LUNs say otherwise, or not at all.
void compare_options(Working& work);

void read_target(Working& work, Item& target, const std::vector<Item*>& units, Lun& lun);

/// Those of ADDRESSES that TARGET listens on, two at most, or the first. TARGET may be null.
void read_address(Working& work, const std::vector<Item*>& addresses, const Item* target, Lun& lun);

// Storage that no LUN was made of, and the VMs that need it.

/// By VM without a LUN: the mirror, file system or volume group that groups, colocations and orders
/// bind it to, also by way of others such as a clone of libvirtd; "" for none.
std::vector<std::string> other_storage(const Working& work);

} // namespace twinsite::site::importing
