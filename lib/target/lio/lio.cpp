#include "lib/target/lio/inventory.hpp"
#include "lib/target/lio/observation.hpp"
#include "lib/target/lio/plan.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/target/lio.hpp>
#include <twinsite/target/specification.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>

namespace twinsite::target {

using lio::Inventory;

namespace {

/// A second look finds what a first round's failure hid (an ACL that held a LUN, for example).
constexpr int removal_rounds = 2;

/// The kernel needs milliseconds to stop another target's portal; more than this is something else.
constexpr Milliseconds portal_timeout{5000};
constexpr Milliseconds session_timeout{5000};

/// A wildcard address takes its port for all addresses; "::" for those of IPv4 too, unless this
/// node says otherwise (ip-sysctl.rst, bindv6only).
bool takes(const Portal& wide, const Portal& other) {
    if (wide.port != other.port || wide == other ||
        (wide.address != "0.0.0.0" && wide.address != "::")) {
        return false;
    }
    return wide.ipv6() == other.ipv6() ||
           (wide.ipv6() &&
            !read_file("/proc/sys/net/ipv6/bindv6only").value_or("0").starts_with('1'));
}

Status check_portals(const Specification& wanted) {
    for (const Portal& wide : wanted.portals) {
        for (const Portal& other : wanted.portals) {
            if (takes(wide, other)) {
                return fail(ErrorKind::invalid_config,
                            fmt::format("portal {} overlaps with {}: remove one of them",
                                        other.text(), wide.text()));
            }
        }
    }
    return {};
}

/// LIO knows initiators in lower case only.
Status check_initiators(const Specification& wanted) {
    for (const Initiator& one : wanted.initiators) {
        for (const Initiator& other : wanted.initiators) {
            if (lio::acl_name(one.name) == lio::acl_name(other.name) &&
                (one.incoming != other.incoming || one.outgoing != other.outgoing)) {
                return fail(ErrorKind::invalid_config,
                            fmt::format("LIO treats initiators {} and {} as the same name, but "
                                        "they have different credentials",
                                        one.name, other.name));
            }
        }
    }
    return {};
}

/// A block is what an initiator reads and writes at least; LIO takes any size and lets the I/O
/// fail.
Status check_block_size(const Specification& wanted, const Lun& lun, const Backing& backing) {
    const auto given = wanted.lun_attributes.find("block_size");
    const auto size = given == wanted.lun_attributes.end()
                          ? Result<std::int64_t>(backing.sector)
                          : parse_integer(given->second, 512, 4096);
    if (!size) {
        return fail(size.error().in("block_size"));
    }
    if (backing.kind == Backing::Kind::block && *size < backing.sector) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("LUN {}: block_size={} is smaller than the sectors of {}, which "
                                "have {} bytes",
                                lun.number, *size, lun.path, backing.sector));
    }
    return {};
}

Status check_possible(const Specification& wanted, const Backings& backings) {
    for (const Status& checked : {check_portals(wanted), check_initiators(wanted)}) {
        if (!checked) {
            return checked;
        }
    }
    for (const Lun& lun : wanted.luns) {
        const bool block = backings.at(lun.number).kind == Backing::Kind::block;
        TRY(check_block_size(wanted, lun, backings.at(lun.number)));
        if (lun.read_only && !block && wanted.open_to_all()) {
            return fail(
                ErrorKind::invalid_config,
                fmt::format("LUN {}: exporting a file read-only requires allowed_initiators",
                            lun.number));
        }
        const auto cache = wanted.lun_attributes.find("emulate_write_cache");
        if (block && cache != wanted.lun_attributes.end() && cache->second == "1") {
            // drivers/target/target_core_configfs.c: ignored or refused, as kernels go.
            return fail(ErrorKind::invalid_config,
                        fmt::format("LUN {}: a block device reports its own write cache; "
                                    "emulate_write_cache=true is for files",
                                    lun.number));
        }
    }
    return {};
}

/// LIO claims a block device for itself, but opens a file as often as it is told to.
Status check_files_not_exported(ConfigTree& tree, BackingInspector& inspector,
                                const Specification& wanted, const Backings& backings) {
    if (std::none_of(backings.begin(), backings.end(),
                     [](const auto& one) { return one.second.kind == Backing::Kind::file; })) {
        return {};
    }
    const auto stores = TRY(lio::file_stores(tree));
    for (const std::string& store : stores) {
        const auto info = tree.read(store + "/info");
        const std::string path = info ? lio::parse_store_info(*info).path : std::string();
        if (path.empty()) {
            continue; // gone meanwhile, or never opened
        }
        TRY(check_not_exported(inspector, wanted, backings, path, store));
    }
    return {};
}

Error explained(Error error, const lio::Step& step = {}) {
    // What an errno means here, where its own text sends people the wrong way.
    const int number = error.error_number;
    if (number == EADDRNOTAVAIL) {
        error.message += " (start the address on this node first)";
    } else if (number == EROFS || number == EMEDIUMTYPE) {
        error.message += " (is its mirror promoted here?)";
    } else if (number == ENOSYS && lio::base_name(step.path) == "emulate_tpu") {
        error.message += " (the device does not support discard: unset this parameter)";
    }
    if (number == EROFS) {
        error.kind = ErrorKind::conflict; // a state of the device, not a lack of permission
    }
    return error;
}

/// The kernel refuses a portal with EINVAL whatever is wrong; as a rule, somebody has the port.
Error with_listener(Error error, const lio::Step& step, ConfigTree& tree,
                    const Specification& wanted) {
    if (!step.contended || error.error_number != EINVAL) {
        return error;
    }
    for (const Portal& portal : wanted.portals) {
        if (lio::base_name(step.path) != portal.text()) {
            continue;
        }
        const auto others = lio::open_portals(tree);
        for (const auto& [open, target] : others.value_or(lio::OpenPortals{})) {
            const auto other = parse_portals(open);
            if (other && (takes(other->front(), portal) || takes(portal, other->front()))) {
                error.message += fmt::format(" (target {} is listening on {})", target, open);
                return error;
            }
        }
    }
    error.message += " (is another program listening there? See the kernel log)";
    return error;
}

/// Who has the device open that ERROR of a start is about.
Error with_holder(Error error, const lio::Step& step, BackingInspector& inspector) {
    if (error.error_number == EBUSY && !step.opens.empty()) {
        error.message += held_by(inspector, step.opens);
    }
    return error;
}

/// Who still uses a backing store that a stop could not remove.
Error with_user(Error error, ConfigTree& tree, std::string_view iqn) {
    const auto left = lio::take_inventory(tree, iqn);
    if (error.kind != ErrorKind::conflict || !left) {
        return error;
    }
    for (const lio::Backstore& store : left->backstores) {
        const auto user = lio::user_of_store(tree, store.path);
        if (user && !user->empty()) {
            error.message += fmt::format(" ({} uses it)", *user);
            break;
        }
    }
    return error;
}

/// Serials that the admin gave may be another target's; derived ones cannot.
Status check_given_serials(ConfigTree& tree, const Specification& wanted) {
    for (const Lun& lun : wanted.luns) {
        if (lun.identity.serial == derived_serial(wanted.iqn, lun.number)) {
            continue;
        }
        const auto holder = TRY(lio::holder_of_serial(tree, lun.identity.serial));
        if (!holder.empty()) {
            return fail(ErrorKind::conflict, same_serial(lun, holder));
        }
    }
    return {};
}

/// They live in this kernel: whoever relied on them has to know.
void tell_lost_reservations(ConfigTree& tree, std::string_view iqn) {
    const auto inventory = lio::take_inventory(tree, iqn);
    if (!inventory) {
        return; // the removal itself reports it
    }
    for (const lio::Backstore& store : inventory->backstores) {
        const auto text = tree.read(store.path + "/pr/res_pr_registered_i_pts");
        if (const unsigned count = text ? lio::count_registrations(*text) : 0;
            count > 0 && tree.read(store.path + "/attrib/force_pr_aptpl").value_or("") != "1") {
            log::warning(
                "{}: stopping the target discards {} registrations for persistent reservations",
                lio::base_name(store.path), count);
        }
    }
}

} // namespace

Result<Exported> Lio::observe(const Specification& wanted) {
    switch (support_.state()) {
    case LioState::absent:
        return Exported{};
    case LioState::hidden:
        return fail(ErrorKind::unreachable, "LIO is loaded, but configfs is not mounted on "
                                            "/sys/kernel/config: cannot list its targets");
    case LioState::ready:
        break;
    }
    const auto inventory = TRY(lio::take_target_inventory(
        tree_, wanted.iqn, wanted.access ? lio::Acls::skip : lio::Acls::list));
    Exported found;
    if (!inventory.target) {
        const auto left = TRY(lio::leftover_store(tree_, wanted.iqn));
        if (!left.empty()) {
            found.presence = Presence::leftover;
            found.detail = fmt::format("a backing store is left over: {}", left);
        }
        return found;
    }
    if (std::string sign = lio::foreign_sign(inventory); !sign.empty()) {
        found.presence = Presence::foreign;
        found.detail = std::move(sign);
        return found;
    }
    return lio::observe_target(tree_, inspector_, inventory, wanted);
}

Status Lio::clear(std::string_view iqn, const Progress& progress) {
    Status removed;
    for (int round = 0; round < removal_rounds; ++round) {
        const auto inventory = TRY(lio::take_inventory(tree_, iqn));
        if (inventory.empty()) {
            return {};
        }
        removed = lio::remove(tree_, lio::removal_steps(inventory), progress,
                              {clock_, deadline_.within(clock_, session_timeout)});
        if (removed) {
            return {};
        }
    }
    return fail(with_user(explained(removed.error()), tree_, iqn));
}

Status Lio::start(const Specification& wanted, const Progress& progress) {
    const auto backings = TRY(inspect_luns(inspector_, wanted));
    TRY(check_possible(wanted, backings));
    progress("loading LIO");
    TRY(support_.prepare());
    const auto inventory = TRY(lio::take_target_inventory(tree_, wanted.iqn));
    if (const std::string sign = lio::foreign_sign(inventory); !sign.empty()) {
        return fail(
            ErrorKind::conflict,
            fmt::format("a target with this name exists but is not managed by this agent: {}",
                        sign));
    }
    if (auto cleared = clear(wanted.iqn, progress); !cleared) {
        return fail(cleared.error().in("left over from an earlier run"));
    }
    TRY(check_given_serials(tree_, wanted));
    TRY(check_files_not_exported(tree_, inspector_, wanted, backings));
    lio::Step failed{};
    const auto built = lio::build(tree_, lio::build_steps(wanted, backings), progress,
                                  {clock_, deadline_.within(clock_, portal_timeout)}, &failed);
    if (built) {
        return {};
    }
    const auto undone = clear(wanted.iqn, progress);
    // Who is in the way is looked for only now: half-built, we would find ourselves.
    Error error = with_holder(explained(built.error(), failed), failed, inspector_);
    error = with_listener(std::move(error), failed, tree_, wanted);
    if (!undone) {
        error.message += "; rollback also failed: " + undone.error().message;
    }
    return fail(std::move(error));
}

Status Lio::change_luns(const Specification& wanted, const Exported& found,
                        const Progress& progress) {
    // First those that go: their devices may come back under another number.
    const auto inventory = TRY(lio::take_inventory(tree_, wanted.iqn));
    for (const std::uint64_t number : surplus_luns(wanted, found)) {
        TRY(lio::remove(tree_, lio::leaving_steps(inventory, number), progress,
                        {clock_, deadline_}));
    }
    const Specification added = missing_luns(wanted, found);
    const auto backings = TRY(inspect_luns(inspector_, added));
    TRY(check_possible(added, backings));
    TRY(check_given_serials(tree_, added));
    TRY(check_files_not_exported(tree_, inspector_, added, backings));
    lio::Step failed{};
    const auto built = lio::build(tree_, lio::joining_steps(added, backings), progress,
                                  {clock_, deadline_}, &failed);
    return built ? Status()
                 : fail(with_holder(explained(built.error(), failed), failed, inspector_));
}

Status Lio::stop(std::string_view iqn, const Progress& progress) {
    const LioState state = support_.state();
    if (state == LioState::absent) {
        return {};
    }
    if (state == LioState::hidden) {
        TRY(support_.reveal());
    }
    const auto inventory = TRY(lio::take_target_inventory(tree_, iqn, lio::Acls::skip));
    if (const std::string sign = lio::foreign_sign(inventory); !sign.empty()) {
        log::warning("leaving target {} in place because it is not managed by this agent: {}", iqn,
                     sign);
        return {};
    }
    progress("checking for persistent reservations");
    tell_lost_reservations(tree_, iqn);
    return clear(iqn, progress);
}

} // namespace twinsite::target
