#include "twinsited/uplink_watch.hpp"

#include <twinsite/base/readiness.hpp>
#include <twinsite/base/text.hpp>

#include <vector>

namespace twinsite::daemon {

namespace {

void publish_if_changed(const char* name, const std::string& value,
                        std::optional<std::string>& published, process::CommandRunner& runner,
                        const Deadline& deadline) {
    if (published != value) {
        attrd::NodeAttribute attribute(name, runner);
        const Status done =
            value.empty() ? attribute.remove(deadline) : attribute.set(value, deadline);
        published = done ? std::optional(value) : std::nullopt;
    }
}

} // namespace

std::set<std::string> UplinkWatch::look(const std::string& node, const Uplinks& uplinks,
                                        const std::string& links, process::CommandRunner& runner,
                                        const TimeLimit& limit) {
    const attrd::PrivateAttribute offer{bridges_attribute, runner};
    const std::string bridges =
        join(std::vector<std::string>(uplinks.working.begin(), uplinks.working.end()), ",");
    if (bridges_ != bridges) {
        const Status done = bridges.empty() ? offer.remove(node, limit.deadline)
                                            : offer.set(node, bridges, limit.deadline);
        bridges_ = done ? std::optional(bridges) : std::nullopt;
    }
    publish_if_changed(readiness::links_attribute, links, links_, runner, limit.deadline);
    const auto offers = uplinks.lost.empty() ? attrd::Values() : offer.values(limit.deadline);
    if (offers && is_better_connected_elsewhere(uplinks, *offers, node)) {
        worse_since_ = worse_since_.value_or(limit.clock.now());
    } else if (offers) {
        worse_since_.reset();
    }
    const bool evacuates = worse_since_ && limit.clock.now() - *worse_since_ >= uplink_grace;
    if (evacuates || !worse_since_) { // a restarted daemon leaves an evacuation in place
        publish_if_changed(readiness::uplink_attribute, evacuates ? readiness::uplink_lost : "",
                           uplink_, runner, limit.deadline);
    }
    return worse_since_ ? uplinks.lost : std::set<std::string>();
}

void UplinkWatch::withdraw(const std::string& node, process::CommandRunner& runner,
                           const TimeLimit& limit) {
    if (bridges_ || links_ || uplink_) {
        look(node, {}, "", runner, limit);
    }
}

std::set<std::string> look_at_ports(UplinkWatch& watch, const HostConfiguration& host,
                                    const HostFacts& facts, process::CommandRunner& runner,
                                    const TimeLimit& limit) {
    std::set<std::string> bridges;
    for (const auto& each : host.needs.bridges) {
        bridges.insert(each.first);
    }
    std::string replication;
    for (const auto& each : facts.addresses.value_or(std::vector<HostFacts::Address>())) {
        replication = each.address == host.storage_address ? each.interface : replication;
    }
    return watch.look(host.node, read_uplinks(bridges), describe_links(replication), runner, limit);
}

} // namespace twinsite::daemon
