#include "lib/target/backings.hpp"
#include "lib/target/lio/inventory.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/block/facts.hpp>
#include <twinsite/block/switch_name.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/target/alua.hpp>
#include <twinsite/target/lio_access.hpp>
#include <twinsite/target/silence.hpp>

#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <future>

namespace twinsite::target {

namespace {

constexpr const char* serving_type = "linear";
/// LIO reports the write cache and limits of the current table. The "error" target has no cache,
/// so an initiator that logged in during standby would never flush. This one inherits a loop
/// device's.
constexpr const char* placeholder_type = "flakey";

/// For a diskless mirror to learn its size from its peer, and for a scan to close a device.
constexpr Milliseconds device_timeout{15000};
constexpr Milliseconds device_poll_interval{50};

class Placeholders {
public:
    Status put(const std::string& name, std::uint64_t sectors, unsigned block_size) {
        return block::set_mapping(name, TRY(table(sectors, block_size)));
    }

    /// It can be loaded for as long as this object lives.
    Result<block::Table> table(std::uint64_t sectors, unsigned block_size) {
        if (!loops_.contains(block_size)) {
            constexpr std::uint64_t bytes = 1ULL << 50U; // DRBD's limit; never allocated
            const FileDescriptor memory(::memfd_create("twinsite-standby", MFD_CLOEXEC));
            if (!memory.valid() || ::ftruncate(memory.get(), static_cast<off_t>(bytes)) != 0) {
                return fail(error_from_errno(errno, "cannot create a placeholder"));
            }
            auto loop = TRY(block::attach_loop(memory, {0, bytes, block_size}));
            loops_.emplace(block_size, std::move(loop));
        }
        // Offset 0, never up, always down, no features. Without that last count, some kernels
        // since 6.4 let reads through.
        return block::Table{sectors, placeholder_type, loops_.at(block_size).path + " 0 0 1 0"};
    }

private:
    std::map<unsigned, block::LoopDevice> loops_; ///< by block size
};

using Tables = std::map<std::string, block::Table>;

/// In parallel, because each one waits for several RCU grace periods while the initiators pause.
std::map<std::string, Status> switch_tables(const Tables& tables) {
    std::map<std::string, std::future<Status>> running;
    for (const auto& [device, table] : tables) {
        running[device] = std::async(std::launch::async, block::set_mapping, device, table);
    }
    std::map<std::string, Status> results;
    for (auto& [device, result] : running) {
        results[device] = result.get();
    }
    return results;
}

/// From sysfs, because a DRBD Secondary cannot be opened. 0 if unknown.
std::uint64_t sectors_of(const Backing& backing) {
    const auto text = read_file("/sys/dev/block/" + backing.device_number + "/size");
    return static_cast<std::uint64_t>(
        parse_integer(trim(text.value_or("")), 0, INT64_MAX).value_or(0));
}

bool may_hold_device(const block::Mapping& mapping) {
    return mapping.pending ||
           (!mapping.table.type.empty() && mapping.table.type != placeholder_type);
}

bool is_standing_by(const ExportedLun& lun) {
    return lun.alua_state == "standby" || lun.alua_state.empty();
}

std::string alua_store(std::string_view iqn, std::uint64_t lun) {
    return lio::adapter_path(Backing::Kind::block, iqn) + "/" + lio::backstore_name(iqn, lun);
}

Result<std::vector<std::string>> alua_stores(ConfigTree& tree, std::string_view iqn) {
    const auto inventory = TRY(lio::take_target_inventory(tree, iqn, lio::Acls::skip));
    std::vector<std::string> stores;
    if (!inventory.groups.empty()) {
        for (const lio::LunFolder& lun : inventory.groups.front().luns) {
            stores.push_back(
                alua_store(iqn, lio::lun_number(lio::base_name(lun.path)).value_or(0)));
        }
    }
    return stores;
}

Status set_alua_states(ConfigTree& tree, const std::string& store, bool active) {
    for (const bool local : {true, false}) {
        TRY(tree.write(lio::port_group_path(store, local) + "/alua_access_state",
                       lio::port_group_state(local, active)));
    }
    return {};
}

} // namespace

Result<bool> is_alua_active(ConfigTree& tree, std::string_view iqn) {
    const auto stores = TRY(alua_stores(tree, iqn));
    for (const std::string& store : stores) {
        const auto state = TRY(tree.read(lio::port_group_path(store, true) + "/alua_access_state"));
        if (state == lio::port_group_state(true, true)) {
            return true;
        }
    }
    return false;
}

Result<Exported> AluaEngine::observe(const Specification& wanted) {
    return observe_as(role_, wanted);
}

Result<Exported> AluaEngine::observe_as(AluaRole role, const Specification& wanted) {
    Exported found = TRY(node_.lio.observe(wanted));
    auto mappings = TRY(block::find_mappings(block::switch_stem(wanted.iqn)));
    if (role == AluaRole::active && found.presence != Presence::foreign &&
        std::ranges::all_of(found.luns, is_standing_by) &&
        std::ranges::none_of(mappings, [](const auto& m) { return may_hold_device(m.second); })) {
        return Exported{};
    }
    if (found.presence == Presence::absent && !mappings.empty()) {
        return Exported{Presence::leftover, "a device is left over: " + mappings.begin()->first};
    }
    for (ExportedLun& lun : found.luns) {
        const block::Mapping& mapping = mappings[block::switch_name(wanted.iqn, lun.number)];
        const auto fault = [&](std::string_view what) {
            found.faults.push_back(fmt::format("LUN {} {}", lun.number, what));
        };
        const auto configured = std::ranges::find(wanted.luns, lun.number, &Lun::number);
        if (lun.path != mapping.path) {
            fault("does not use its device-mapper device");
        } else if (configured != wanted.luns.end()) {
            lun.path = configured->path;
        }
        // Such a path passes the initiators' checks, but fails their I/O.
        if (!is_standing_by(lun) && mapping.table.type != serving_type) {
            fault("is not in standby, but its device is not mapped");
        } else if (role == AluaRole::active && lun.alua_state != alua_states().front()) {
            fault(fmt::format("is {} instead of active", lun.alua_state));
        } else if (role == AluaRole::active && configured != wanted.luns.end()) {
            const auto backing = node_.inspector.inspect(configured->path);
            lun.same_device = backing ? mapping.table.parameters == backing->device_number + " 0"
                                      : backing.error().kind != ErrorKind::not_found;
            lun.refuses_writes = lun.refuses_writes || (backing && backing->read_only);
        }
    }
    return found;
}

Result<Specification> AluaEngine::on_placeholders(Specification wanted) {
    Placeholders placeholders;
    const Deadline deadline = node_.limit.deadline.within(node_.limit.clock, device_timeout);
    for (Lun& lun : wanted.luns) {
        Result<Backing> backing;
        poll_until(node_.limit.clock, deadline, device_poll_interval, [&] {
            backing = node_.inspector.inspect(lun.path);
            return !backing || !backing->mirror || sectors_of(*backing) > 0;
        });
        if (!backing) {
            return fail(backing.error().in(fmt::format("LUN {}", lun.number)));
        }
        if (backing->kind != Backing::Kind::block || sectors_of(*backing) == 0) {
            return fail(ErrorKind::conflict,
                        fmt::format("LUN {}: {} is not a block device with a known size",
                                    lun.number, lun.path));
        }
        const std::string device = block::switch_name(wanted.iqn, lun.number);
        TRY(placeholders.put(device, sectors_of(*backing), backing->sector));
        lun.thin = node_.inspector.is_thin(lun.path);
        lun.path = TRY(block::find_mappings(device))[device].path;
    }
    return wanted;
}

Status AluaEngine::build(const Specification& wanted, const Progress& progress) {
    progress("loading kernel modules");
    TRY(node_.support.prepare());
    for (const char* module : {"loop", "dm_flakey"}) {
        TRY(load_kernel_module(module, node_.runner, node_.limit.deadline));
    }
    TRY(remove(wanted.iqn, progress));
    progress("creating the placeholders");
    auto built = on_placeholders(wanted).and_then(
        [&](const Specification& exported) { return node_.lio.start(exported, progress); });
    if (const auto undone = built ? Status() : remove(wanted.iqn, progress); !undone) {
        built.error().message += "; rollback also failed: " + undone.error().message;
    }
    return built;
}

Status AluaEngine::prepare_activation(const Specification& wanted, const Progress& progress) {
    auto found = TRY(observe_as(AluaRole::standby, wanted));
    // The standby resource may not have been reloaded or recovered yet.
    if (found.presence == Presence::ours && !differences(wanted, found).empty() &&
        change_luns(wanted, found, progress)) {
        found = TRY(observe_as(AluaRole::standby, wanted));
    }
    if (found.presence != Presence::ours || !differences(wanted, found).empty()) {
        return build(wanted, progress);
    }
    // A standby node's ACLs are only a copy, and may include revoked grants.
    progress("enforcing the grant record");
    return wanted.access ? enforce_access(node_.tree, wanted, node_.limit.clock) : Status();
}

Status AluaEngine::activate(const Specification& wanted, const Progress& progress) {
    const auto backings = TRY(inspect_luns(node_.inspector, wanted));
    Tables tables;
    for (const Lun& lun : wanted.luns) {
        const Backing& backing = backings.at(lun.number);
        const std::string store = alua_store(wanted.iqn, lun.number);
        const std::string announced = TRY(node_.tree.read(store + "/attrib/block_size"));
        if (parse_integer(announced, 0, INT32_MAX).value_or(0) < backing.sector) {
            return fail(ErrorKind::conflict,
                        fmt::format("LUN {} has blocks of {} bytes, but {} now has sectors of {}",
                                    lun.number, announced, lun.path, backing.sector));
        }
        tables[block::switch_name(wanted.iqn, lun.number)] = {sectors_of(backing), serving_type,
                                                              backing.device_number + " 0"};
    }
    progress("mapping the devices");
    const auto results = switch_tables(tables);
    for (const Lun& lun : wanted.luns) {
        if (const Status mapped = results.at(block::switch_name(wanted.iqn, lun.number)); !mapped) {
            const std::string step = fmt::format("mapping {} for LUN {}", lun.path, lun.number);
            const bool busy = mapped.error().error_number == EBUSY;
            return fail(ErrorKind::conflict, mapped.error().in(step).message +
                                                 (busy ? held_by(node_.inspector, lun.path)
                                                       : " (is its mirror promoted here?)"));
        }
        TRY(set_alua_states(node_.tree, alua_store(wanted.iqn, lun.number), true));
    }
    return {};
}

Status AluaEngine::start(const Specification& wanted, const Progress& progress) {
    if (role_ == AluaRole::standby) {
        return build(wanted, progress);
    }
    TRY(prepare_activation(wanted, progress));
    auto activated = activate(wanted, progress);
    if (const auto undone = activated ? Status() : stop(wanted.iqn, progress); !undone) {
        activated.error().message += "; rollback also failed: " + undone.error().message;
    }
    return activated;
}

Status AluaEngine::change_luns(const Specification& wanted, const Exported& found,
                               const Progress& progress) {
    const Specification added = missing_luns(wanted, found);
    if (added.luns.size() == wanted.luns.size()) {
        return fail(ErrorKind::conflict, "replacing all LUNs requires a restart");
    }
    Specification exported = wanted;
    const Specification created = TRY(on_placeholders(added));
    for (const Lun& lun : created.luns) {
        *std::ranges::find(exported.luns, lun.number, &Lun::number) = lun;
    }
    TRY(node_.lio.change_luns(exported, found, progress));
    for (const std::uint64_t number : surplus_luns(wanted, found)) {
        TRY(remove_device(block::switch_name(wanted.iqn, number)));
    }
    return std::ranges::all_of(found.luns, is_standing_by) ? Status() : activate(added, progress);
}

Status AluaEngine::deactivate(std::string_view iqn, const Progress& progress) {
    TRY(node_.support.reveal());
    Placeholders placeholders;
    Tables tables;
    const auto mappings = TRY(block::find_mappings(block::switch_stem(iqn)));
    for (const auto& [device, mapping] : mappings) {
        if (may_hold_device(mapping)) {
            tables[device] = TRY(
                placeholders.table(mapping.table.sectors, block::facts_of(mapping.number).sector));
        }
    }
    // First the state: initiators fail over on "standby", but not all do on an I/O error.
    const auto stores = TRY(alua_stores(node_.tree, iqn));
    for (const std::string& store : stores) {
        TRY(set_alua_states(node_.tree, store, false));
    }
    progress(unmapping_step);
    for (const auto& result : switch_tables(tables)) {
        TRY(result.second);
    }
    return {};
}

Status AluaEngine::remove_device(const std::string& device) const {
    Status removed;
    poll_until(node_.limit.clock, node_.limit.deadline.within(node_.limit.clock, device_timeout),
               device_poll_interval, [&] {
                   removed = block::remove_mapping(device);
                   return removed || removed.error().kind != ErrorKind::conflict;
               });
    if (removed) {
        return {};
    }
    // A program that keeps it open is no reason to fence the node, once the mirror is released.
    log::warning("cannot remove {}: {}", device, removed.error().message);
    return Placeholders().put(device, 1, 512);
}

Status AluaEngine::remove(std::string_view iqn, const Progress& progress) {
    TRY(node_.lio.stop(iqn, progress));
    const auto mappings = TRY(block::find_mappings(block::switch_stem(iqn)));
    for (const auto& [device, mapping] : mappings) {
        progress("removing " + mapping.path);
        TRY(remove_device(device));
    }
    return {};
}

Status AluaEngine::stop(std::string_view iqn, const Progress& progress) {
    if (role_ == AluaRole::active) {
        const auto deactivated = deactivate(iqn, progress);
        if (deactivated) {
            return {};
        }
        log::warning("removing the target because it cannot enter standby: {}",
                     deactivated.error().message);
    }
    return remove(iqn, progress);
}

Result<block::Mappings> AluaEngine::outgrown(const Specification& wanted) {
    const auto mappings = TRY(block::find_mappings(block::switch_stem(wanted.iqn)));
    block::Mappings grown;
    for (const Lun& lun : wanted.luns) {
        const auto mapping = mappings.find(block::switch_name(wanted.iqn, lun.number));
        const std::uint64_t sectors = node_.inspector.inspect(lun.path).map(sectors_of).value_or(0);
        if (mapping != mappings.end() && sectors > mapping->second.table.sectors) {
            grown.insert(*mapping).first->second.table.sectors = sectors;
        }
    }
    return grown;
}

Status AluaEngine::grow(const block::Mappings& mappings) {
    Placeholders placeholders;
    for (const auto& [device, mapping] : mappings) {
        TRY(mapping.table.type == serving_type
                ? block::set_mapping(device, mapping.table)
                : placeholders.put(device, mapping.table.sectors,
                                   block::facts_of(mapping.number).sector));
    }
    return {};
}

} // namespace twinsite::target
