#include "lab/campaign/restarts.hpp"

#include "lab/campaign/effects.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::lab {

namespace {

// Seconds.
/// Until the lab has noticed that a host has reset itself.
constexpr double notice = 2;
/// Until a command has reached its host.
constexpr double lag = 10;
/// A guest that is stopped ignores the power button, and writes for most of its stop_timeout.
constexpr double longest_stop = 180;
/// From a repair until the host has rejoined and its replicas are in sync.
constexpr double recovery = 60;
/// The VM agent's storage_loss_timeout.
constexpr double storage_timeout = 30;
/// Shorter than any failover that needs a failure to be detected.
constexpr double stall = 4;
/// More than the interval between a guest's writes.
constexpr double silence = 1;

struct Suspect {
    Fault fault;
    Effects effects;

    [[nodiscard]] bool can(unsigned what) const { return (effects.all & what) != 0; }
    [[nodiscard]] bool hits(const std::string& host) const {
        return std::ranges::count(effects.hosts, host) != 0;
    }
    [[nodiscard]] bool overlaps(const Suspect& other) const {
        return fault.at <= other.fault.ends() + recovery &&
               other.fault.at <= fault.ends() + recovery;
    }
    [[nodiscard]] std::string text() const { return fault.kind + " " + fault.target; }
};

using Cause = std::optional<std::string>;

class Inquiry {
public:
    Inquiry(const Restart& restart, const SitePlan& plan, const std::vector<Fault>& faults)
        : restart_(restart)
        , plan_(plan) {
        for (const Fault& fault : faults) {
            if (fault.at <= restart.booted) {
                suspects_.push_back(
                    {fault, effects_of(fault, plan, restart.guest).value_or(Effects{})});
            }
        }
    }

    /// Planned work alone justifies no fencing.
    [[nodiscard]] Cause lost_host(const HostLoss& loss) const {
        const bool justified = std::ranges::any_of(suspects_, [&](const Suspect& each) {
            return each.can(effect::failure) && each.fault.at <= loss.at;
        });
        if (!justified || loss.at > restart_.booted + notice) {
            return std::nullopt;
        }
        if (loss.host == restart_.host && loss.at >= restart_.silent - silence) {
            return fmt::format("its host {} went down", loss.host);
        }
        if (loss.host != restart_.host && was_silent_at(loss.at)) {
            return fmt::format("{} went down, possibly during a switchover", loss.host);
        }
        return std::nullopt;
    }

    [[nodiscard]] Cause single_fault() const {
        for (const Suspect& each : suspects_) {
            if (ends_it(each) || hides_it(each) || starves_it(each)) {
                return each.text();
            }
        }
        return std::nullopt;
    }

    [[nodiscard]] Cause double_fault() const {
        for (const Suspect& first : suspects_) {
            for (const Suspect& second : suspects_) {
                if (&first == &second || !is_recent(second)) {
                    continue;
                }
                if (leave_no_replica(first, second)) {
                    return fmt::format("{} and {} left its LUN without a host", first.text(),
                                       second.text());
                }
                if (evicts_it(first) && fails_its_migration(second, first)) {
                    return fmt::format("it had to leave after {}, and {} prevented a migration",
                                       first.text(), second.text());
                }
            }
        }
        return std::nullopt;
    }

private:
    [[nodiscard]] bool was_silent_at(double moment) const {
        return restart_.silent + silence <= moment && moment <= restart_.booted;
    }

    /// Whether it can have caused the stop that silenced the guest.
    [[nodiscard]] bool is_recent(const Suspect& suspect) const {
        return restart_.silent <= suspect.fault.ends() + recovery + longest_stop;
    }

    [[nodiscard]] bool hits_replica(const Suspect& suspect) const {
        return std::ranges::any_of(replicas(),
                                   [&](const std::string& host) { return suspect.hits(host); });
    }

    [[nodiscard]] const std::vector<std::string>& replicas() const {
        return plan_.luns.at(plan_.guests.at(restart_.guest).lun).replicas;
    }

    [[nodiscard]] bool displaces_lun(const Suspect& suspect) const {
        return suspect.can(effect::takes_replica | effect::moves_lun) && hits_replica(suspect);
    }

    [[nodiscard]] bool ends_it(const Suspect& suspect) const {
        const bool at_once = suspect.fault.kind == "guest-killed";
        return suspect.can(effect::ends_guest) &&
               (at_once ? restart_.silent <= suspect.fault.at + lag : is_recent(suspect));
    }

    /// Another host matters only as the destination of a migration that has paused the guest.
    [[nodiscard]] bool hides_it(const Suspect& suspect) const {
        return suspect.can(effect::hides_guests) && is_recent(suspect) &&
               (suspect.hits(restart_.host) || suspect.can(effect::fails_probes) ||
                was_silent_at(suspect.fault.at));
    }

    [[nodiscard]] bool starves_it(const Suspect& suspect) const {
        return suspect.can(effect::cuts_storage) && is_recent(suspect) &&
               (suspect.hits(restart_.host) || hits_replica(suspect)) &&
               restart_.booted - restart_.silent >= storage_timeout;
    }

    [[nodiscard]] bool has_stalled_since(double moment) const {
        return restart_.stalled >= moment || restart_.booted - restart_.silent >= storage_timeout;
    }

    /// After failures, the guest must have missed its LUN. Standby stops the guest before the LUN.
    [[nodiscard]] bool leave_no_replica(const Suspect& first, const Suspect& second) const {
        if (!displaces_lun(first) || !first.overlaps(second)) {
            return false;
        }
        const bool orderly = !first.can(effect::failure) || first.can(effect::shuts_down);
        const bool both_withdrawn = orderly && second.can(effect::takes_replica) &&
                                    hits_replica(second) && second.effects.hosts.size() == 1 &&
                                    first.effects.hosts != second.effects.hosts;
        return both_withdrawn || (second.can(effect::failure) &&
                                  has_stalled_since(std::max(first.fault.at, second.fault.at)));
    }

    [[nodiscard]] bool evicts_it(const Suspect& suspect) const {
        return (suspect.can(effect::shuts_down) && suspect.hits(restart_.host)) ||
               (plan_.arbitrated && displaces_lun(suspect));
    }

    /// A guest that follows its LUN goes to the other site.
    [[nodiscard]] bool fails_its_migration(const Suspect& suspect, const Suspect& eviction) const {
        const bool anywhere = eviction.can(effect::shuts_down) && eviction.hits(restart_.host);
        const auto takes_part = [&](const std::string& host) {
            const bool source = host == restart_.host;
            return source ? suspect.can(effect::failure)
                          : anywhere || plan_.site_of(host) != plan_.site_of(restart_.host);
        };
        return suspect.can(effect::fails_migrations) && suspect.overlaps(eviction) &&
               std::ranges::any_of(suspect.effects.hosts, takes_part);
    }

    const Restart& restart_;
    const SitePlan& plan_;
    std::vector<Suspect> suspects_;
};

} // namespace

std::vector<Restart> restarts_of(const std::string& guest, const GuestHistory& history,
                                 TimePoint began) {
    std::vector<Restart> restarts;
    Restart next{.guest = guest, .host = {}};
    for (const GuestLine& line : history) {
        const double at = seconds_between(began, line.at);
        if (line.kind == GuestLine::Kind::booted) {
            next.booted = at;
            if (at >= 0) {
                restarts.push_back(next);
            }
            next.stalled = -1;
        } else if (!next.host.empty() && at - next.silent >= stall) {
            next.stalled = at;
        }
        next.host = line.node;
        next.silent = at;
    }
    return restarts;
}

std::optional<std::string> cause_of(const Restart& restart, const SitePlan& plan,
                                    const std::vector<Fault>& faults,
                                    const std::vector<HostLoss>& losses) {
    const Inquiry inquiry(restart, plan, faults);
    for (const HostLoss& loss : losses) {
        if (auto cause = inquiry.lost_host(loss)) {
            return cause;
        }
    }
    const auto cause = inquiry.single_fault();
    return cause ? cause : inquiry.double_fault();
}

} // namespace twinsite::lab
