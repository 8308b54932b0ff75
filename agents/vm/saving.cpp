#include "agents/vm/saving.hpp"

#include "agents/vm/context.hpp"

#include <twinsite/base/bounded.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/log/log.hpp>

#include <system_error>

namespace twinsite::vm {

namespace {

/// Whether the file changed. Through links: it is the file that changes, and not what leads to it.
Result<bool> replace_configuration(const std::filesystem::path& link,
                                   const hypervisor::DomainIdentity& identity,
                                   const std::string& live) {
    std::error_code error;
    const auto config = std::filesystem::canonical(link, error);
    const auto before = read_file(config);
    // Whatever the daemon said: only the XML of this very domain replaces the file.
    const auto parsed = hypervisor::parse_definition(live);
    if (!before || !parsed || parsed->identity.name != identity.name || *before == live) {
        return false;
    }
    constexpr unsigned mode = 0600; // the live XML has the passwords that it runs with
    return replace_file(config.string() + ".previous", *before, mode)
        .and_then([&] { return replace_file(config, live, mode); })
        .map([] { return true; });
}

} // namespace

StateFile state_file(const Context& context, const DomainIdentity& identity) {
    return StateFile(context.settings.state_folder, identity.name,
                     context.settings.state_folder_local);
}

void set_stale_state_aside(const Context& context, const DomainIdentity& identity) {
    if (context.settings.state_folder.empty()) {
        return;
    }
    const auto aside = state_file(context, identity).set_aside();
    if (!aside) {
        log::error("a saved state that may be there must not be restored, its disks are newer: "
                   "remove it ({})",
                   aside.error().message);
    } else if (*aside) {
        log::warning("a saved state was there while the guest runs: its disks are newer, so it is "
                     "set aside as {}; remove it",
                     (*aside)->string());
    }
}

void drop_managed_save(const Context& context, const DomainIdentity& identity) {
    const auto dropped = context.maintenance.drop_managed_save(identity, briefly(context));
    if (!dropped) {
        log::warning("what libvirt may have saved of domain {0} is older than its disks: remove it "
                     "with \"virsh managedsave-remove {0}\" ({1})",
                     identity.name, dropped.error().message);
    } else if (*dropped) {
        log::warning("libvirt had a saved memory of domain {}: its disks are newer now, so it was "
                     "removed",
                     identity.name);
    }
}

bool save_configuration(const Context& context, const DomainIdentity& identity) {
    const auto warn = [](const Error& error) {
        log::warning("the configuration is not saved: {}", error.message);
    };
    const auto live = context.maintenance.configuration(identity, briefly(context));
    if (!live) {
        if (live.error().kind != ErrorKind::not_found) {
            warn(live.error());
        }
        return false;
    }
    const auto replaced = bounded_by_files<bool>(
        context.settings.config, [config = context.settings.config, identity, live = *live] {
            return replace_configuration(config, identity, live);
        });
    if (!replaced) {
        warn(replaced.error());
    }
    if (!replaced || !*replaced) {
        return false;
    }
    if (context.settings.sync_config) {
        const auto synced = context.commands.run_ok(
            {.argv = {"csync2", "-xv", context.settings.config}, .input = {}, .environment = {}},
            briefly(context));
        if (!synced) {
            warn(synced.error());
        }
    }
    return true;
}

bool save_state(const Context& context, const DomainIdentity& identity) {
    const StateFile state = state_file(context, identity);
    const Observation seen = observe(context, identity, briefly(context));
    if (judge(seen).verdict != Verdict::healthy || seen.daemon != Answer::present) {
        return false;
    }
    if (auto usable = state.usable(); !usable) {
        log::error("{}; the guest is shut down instead", usable.error().message);
        return false;
    }
    const auto older = state.set_aside(); // what is there afterwards is of this save
    // Half of the time: a save that does not end leaves the other half for a shutdown.
    const auto saved = context.maintenance.save(
        identity, state.path(),
        context.request.deadline.within(context.clock,
                                        context.request.deadline.left(context.clock) / 2));
    if (saved) {
        return true;
    }
    static_cast<void>(context.hypervisor.abort_job(identity, briefly(context)));
    if (older && is_gone(observe(context, identity, briefly(context)))) {
        // Saved all the same, only late; libvirt marks a state that is not whole, and restores
        // none.
        log::warning("{}; the guest is gone, so what was saved of it stays", saved.error().message);
        return true;
    }
    log::error("{}; the guest is shut down instead", saved.error().message);
    state.remove(); // half a state is none
    return false;
}

} // namespace twinsite::vm
