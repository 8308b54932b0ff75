#include "lab/campaign/effects.hpp"

#include <twinsite/base/text.hpp>

#include <algorithm>
#include <map>
#include <string_view>

namespace twinsite::lab {

namespace {

constexpr unsigned host_down = effect::failure | effect::fails_migrations | effect::takes_replica;
constexpr unsigned host_unclear = host_down | effect::hides_guests;
constexpr unsigned network = host_down | effect::cuts_storage;
constexpr unsigned replication = effect::failure | effect::takes_replica;

/// A loss of power hides no guests: it counts only if it is observed while the guest is there.
const std::map<std::string_view, unsigned> effects_by_kind{
    {"power-cut", host_down},
    {"reset", host_down},
    {"site-power-cut", host_down},
    {"black-out", host_down},
    {"shutdown", host_down | effect::shuts_down},
    {"freeze", host_unclear},
    {"isolation", network | effect::hides_guests},
    {"false-confirm", host_unclear},
    {"daemon-killed", host_unclear},
    {"daemon-stopped", host_unclear},
    {"run-full", host_unclear},
    {"var-full", host_unclear},
    {"agents-killed", host_unclear | effect::fails_probes},
    {"wire-cut", network},
    {"link-cut", network},
    {"flapping", network},
    {"lossy-wire", network},
    {"slow-wire", network},
    {"protocol-blocked", network},
    {"fabric-cut", network},
    {"fabric-flapping", network},
    {"fabric-lossy", network},
    {"path-daemon-killed", network},
    {"path-daemon-stopped", network},
    {"disk-lost", replication},
    {"mirror-disconnected", replication},
    {"guest-killed", effect::ends_guest},
    {"virsh-create", effect::ends_guest},
    {"virsh-migrate", effect::ends_guest},
    {"witness-cut", effect::failure},
    {"witness-unreachable", effect::failure},
    {"arbiter-killed", effect::failure},
    {"arbiter-stopped", effect::failure},
    {"etcd-killed", effect::failure},
    {"etcd-stopped", effect::failure},
    {"etcd-slow", effect::failure},
    {"standby", effect::takes_replica},
    {"drain", effect::moves_lun},
    {"move", effect::moves_lun},
    {"unfit-host", effect::fails_migrations},
    {"slow-migration", effect::none},
    {"slow-shutdown", effect::none},
    {"resolve", effect::none},
    {"pdu-silent", effect::none},
    {"clock", effect::none},
    {"twinsited-killed", effect::none},
    {"twinsited-stopped", effect::none},
};

bool names_another(const std::vector<std::string>& words, const SitePlan& plan,
                   const std::string& guest) {
    return std::ranges::any_of(words, [&](const std::string& word) {
        return (plan.guests.contains(word) && word != guest) ||
               (plan.luns.contains(word) && word != plan.guests.at(guest).lun);
    });
}

} // namespace

std::optional<Effects> effects_of(const Fault& fault, const SitePlan& plan,
                                  const std::string& guest) {
    const auto known = effects_by_kind.find(fault.kind);
    if (known == effects_by_kind.end()) {
        return std::nullopt;
    }
    const std::vector<std::string> words = split(fault.target, ":");
    if (words.empty() || names_another(words, plan, guest)) {
        return Effects{};
    }
    const bool protocol = fault.kind == "protocol-blocked";
    const std::string& subject = protocol ? words.back() : words.front();
    Effects effects{known->second, plan.node_names};
    if (plan.nodes.contains(subject)) {
        effects.hosts = {subject};
        effects.all |= protocol && words.front() == "corosync" ? effect::hides_guests : 0;
    } else if (fault.kind == "site-power-cut") {
        std::erase_if(effects.hosts,
                      [&](const std::string& host) { return plan.site_of(host) != subject; });
    }
    return effects;
}

} // namespace twinsite::lab
