
#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/guard/admission.hpp>

#include <fmt/format.h>

namespace twinsite::guard {

namespace {

constexpr Milliseconds attrd_timeout{10'000};

/// Carries the admission of a migration from "migrate" to "prepare", which cannot tell an incoming
/// migration from a start. Valid once. The file holds its expiry on the monotonic clock.
class ArrivalTicket {
public:
    ArrivalTicket(const std::filesystem::path& directory, const Domain& domain, const Clock& clock)
        : file_(directory / ("domain-" + domain.definition.identity.uuid + ".arriving"))
        , now_s_(std::chrono::duration_cast<std::chrono::seconds>(clock.now().time_since_epoch())
                     .count()) {}

    [[nodiscard]] Status issue() const {
        constexpr std::int64_t lifetime_s = 60;
        TRY(make_state_folder(file_.parent_path()));
        return write_note(file_, std::to_string(now_s_ + lifetime_s));
    }

    [[nodiscard]] bool redeem() const {
        const std::string expiry = read_file(file_).value_or("");
        remove_file(file_);
        return parse_integer(expiry, now_s_, INT64_MAX).has_value();
    }

private:
    std::filesystem::path file_;
    std::int64_t now_s_;
};

/// The agent announces every migration, but does not mark a paused guest or one for post-copy.
bool migration_is_announced(const std::string& resource, process::CommandRunner& runner,
                            const Clock& clock) {
    const auto targets = attrd::values_of("twinsite-migration-" + resource, runner,
                                          Deadline::after(clock, attrd_timeout));
    return targets && !targets->empty();
}

/// Xen reboots a guest by creating its domain again. The agent's record of the guest exists from
/// its start on this host until its stop or migration.
bool is_xen_reboot(const Domain& domain, const std::string& resource,
                   const std::filesystem::path& directory) {
    return domain.definition.type == "xen" &&
           read_file(directory / ("vm-" + join(split(resource, "/"), "_") + ".domain"));
}

std::string refusal_text(HookOperation operation, const Domain& domain,
                         const std::string& resource) {
    const std::string advice =
        operation == HookOperation::migrate
            ? fmt::format(
                  R"(Migrate it with "twinsite move vm {} --to SITE" or "pcs resource move {} NODE")",
                  resource.starts_with("vm_") ? resource.substr(3) : "NAME", resource)
            : fmt::format(
                  R"(It may be running on another host. Start it with "pcs resource enable {}")",
                  resource);
    return one_line(
        fmt::format("{} is managed by Pacemaker as the resource {}. {}. If the cluster is "
                    "down, see twinsite-libvirt-hook(8).",
                    domain.definition.identity.name, resource, advice));
}

} // namespace

Result<std::optional<std::string>> hook_refusal(HookOperation operation, const Domain& domain,
                                                process::CommandRunner& runner, const Clock& clock,
                                                const std::filesystem::path& directory) {
    const ArrivalTicket ticket(directory, domain, clock);
    const bool arrives = operation == HookOperation::migrate;
    // libvirt's Xen driver passes no XML to "migrate", so its migrations have no ticket.
    const bool may_arrive = arrives || domain.definition.type == "xen";
    const auto may_start = [&](const std::string& resource) {
        return StartPermit::is_held(resource, directory) ||
               is_xen_reboot(domain, resource, directory);
    };
    // The agent's usual requests are recognized without asking Pacemaker.
    const bool requested = (!arrives && (ticket.redeem() || may_start(domain.marked_for))) ||
                           (may_arrive && domain.in_migration);
    if (!requested) {
        const auto vm = TRY(ManagedVms(ManagedVms::Scope::guarded, runner, clock).find(domain));
        if (vm && (arrives || !may_start(vm->resource)) &&
            !(may_arrive && migration_is_announced(vm->resource, runner, clock))) {
            return refusal_text(operation, domain, vm->resource);
        }
    }
    if (arrives) {
        TRY(ticket.issue());
    }
    return std::nullopt;
}

} // namespace twinsite::guard
