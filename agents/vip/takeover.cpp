#include "agents/vip/takeover.hpp"

#include "agents/vip/release.hpp"

#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <random>

namespace twinsite::vip {

namespace {

using network::AssignedAddress;
using network::Family;
using network::Interface;
using network::IpAddress;
using network::Route;
using network::Rule;

constexpr Milliseconds link_timeout{5000};
constexpr Milliseconds link_poll{50};
/// How long others may go on asking for an address, or be answered for that have just lost it,
/// before they count as its users: a start that fails is not repeated on this node.
constexpr Milliseconds claim_timeout{5000};
/// Duplicate address detection: a random delay of up to 1 s, then 1 s for each question (RFC 4862).
constexpr Milliseconds kernel_timeout{5000};

std::vector<Route> routes_of(const Settings& settings, unsigned interface) {
    std::vector<Route> routes;
    for (const WantedRoute& wanted : settings.routes) {
        const auto source = std::find_if(
            settings.addresses.begin(), settings.addresses.end(),
            [&](const auto& each) { return each.address.family() == wanted.destination.family(); });
        routes.push_back({.destination = wanted.destination,
                          .prefix = wanted.prefix,
                          .interface = interface,
                          .gateway = wanted.gateway,
                          .source = source->address,
                          .metric = wanted.metric,
                          .table = wanted.table});
    }
    return routes;
}

std::vector<Rule> rules_of(const Settings& settings) {
    std::vector<Rule> rules;
    if (settings.rule_table) {
        for (const WantedAddress& wanted : settings.addresses) {
            rules.push_back({.source = wanted.address,
                             .prefix = wanted.address.bits(),
                             .table = *settings.rule_table,
                             .priority = settings.rule_priority});
        }
    }
    return rules;
}

std::vector<network::AddressLabel> labels_of(const Settings& settings) {
    std::vector<network::AddressLabel> labels;
    for (const WantedAddress& wanted : settings.addresses) {
        if (settings.address_label && wanted.address.family() == Family::ipv6) {
            labels.push_back({.prefix = wanted.address,
                              .bits = wanted.address.bits(),
                              .label = *settings.address_label});
        }
    }
    return labels;
}

/// What waits on a loopback interface now, and what an earlier start took from there.
std::vector<AssignedAddress> waiting_of(const std::vector<AssignedAddress>& now,
                                        const std::vector<AssignedAddress>& recorded) {
    auto all = now;
    for (const AssignedAddress& each : recorded) {
        const bool known = std::any_of(now.begin(), now.end(), [&](const AssignedAddress& other) {
            return other.address == each.address && other.interface == each.interface;
        });
        if (!known) {
            all.push_back(each);
        }
    }
    return all;
}

/// Of WANTED, what is to be added now (MISSING) or was added by an earlier start (RECORDED): the
/// rest was there before us and stays when we go.
template <typename Value>
std::vector<Value> ours(const std::vector<Value>& wanted, const std::vector<Value>& missing,
                        const std::vector<Value>& recorded) {
    std::vector<Value> result;
    for (const Value& each : wanted) {
        const bool added = std::find(missing.begin(), missing.end(), each) != missing.end() ||
                           std::find(recorded.begin(), recorded.end(), each) != recorded.end();
        if (added) {
            result.push_back(each);
        }
    }
    return result;
}

template <typename Value, typename Add>
Status add_each(const std::vector<Value>& missing, std::vector<Value>& added, Add add) {
    for (const Value& each : missing) {
        TRY(add(each));
        added.push_back(each);
    }
    return {};
}

/// A full /run must not keep a LUN down: mere addresses a stop finds by the parameters.
Status keep(const RecordFile& file, const Record& record) {
    auto written = file.write(record);
    const bool mere_addresses = record.routes.empty() && record.rules.empty() &&
                                record.labels.empty() && record.waiting.empty();
    if (written || !mere_addresses || written.error().kind == ErrorKind::permission) {
        return written;
    }
    file.remove();
    log::warning("started without a state file: {}", written.error().message);
    return {};
}

} // namespace

void announce(const Adapters& adapters, const Interface& interface,
              std::span<const WantedAddress> addresses) {
    for (const WantedAddress& wanted : addresses) {
        if (!network::has_neighbours(interface, wanted.address.family())) {
            continue;
        }
        if (auto sent = adapters.segment.announce(interface, wanted.address); !sent) {
            log::error("announcing {}: {}", wanted.address.text(), sent.error().message);
        }
    }
}

WatchPlan watch_plan(const Settings& settings, unsigned announcements) {
    // A guard may replace one that was ended before its first announcement.
    const bool defers = settings.service_port != 0 && settings.announce_in_background;
    return {.announcements = defers ? std::max(announcements, 1U) : announcements,
            .interval = settings.announcement_interval,
            .keep_watching = settings.watch,
            .service_port = defers ? settings.service_port : std::uint16_t{0}};
}

void leave_guard(const Adapters& adapters, const Record& record, const WatchPlan& plan) {
    if (plan.announcements == 0 && !plan.keep_watching) {
        return;
    }
    if (auto begun = adapters.guard.begin(record, plan); !begun) {
        log::error(
            "cannot start the background process for announcements and conflict detection: {}",
            begun.error().message);
    }
}

Result<Interface> Takeover::working_link(const Interface& interface) {
    if (!interface.up) {
        log::info("setting interface {} up", interface.name);
        if (auto done = adapters_.network.bring_up(interface.index); !done) {
            return fail(done.error().in(interface.name));
        }
    }
    Result<Interface> now = interface;
    // A link that was just set up negotiates for a moment.
    const auto deadline = deadline_.within(adapters_.clock, link_timeout);
    const bool works = poll_until(adapters_.clock, deadline, link_poll, [&] {
        now = adapters_.network.interface_at(interface.index);
        return !now || !settings_.check_link || network::link_fault(*now).empty();
    });
    if (now && !works && !fatal_link_fault(settings_, *now).empty()) {
        return fail(ErrorKind::unreachable,
                    fmt::format("interface {} {}", now->name, network::link_fault(*now)));
    }
    return now;
}

Result<Interface> Takeover::asking_side(const Interface& interface) {
    if (!interface.shares_link_of) {
        return interface;
    }
    if (*interface.shares_link_of == 0) {
        return fail(ErrorKind::conflict,
                    fmt::format("cannot probe on ipvlan interface {}: its parent is in another "
                                "network namespace; set arp_probe_count=0 to skip probing",
                                interface.name));
    }
    return adapters_.network.interface_at(*interface.shares_link_of);
}

Result<std::optional<network::Claim>>
Takeover::find_conflict(const Interface& interface, const std::vector<IpAddress>& addresses) {
    const auto all = TRY(adapters_.network.interfaces());
    std::vector<network::LinkAddress> own;
    own.reserve(all.size());
    for (const Interface& each : all) {
        own.push_back(each.link_address);
    }
    // Switches ask as newcomers do (RFC 5227 calls it a probe) to keep their tables. A newcomer has
    // the address after a moment and then answers; a switch falls silent. Two newcomers on two
    // nodes must not keep step. Switches that suppress ARP answer for a node that died until they
    // notice, and one that was frozen lets go when it hears us.
    const auto timeout = deadline_.within(adapters_.clock, claim_timeout);
    std::random_device random;
    while (true) {
        auto claim = adapters_.segment.probe(interface, addresses, own, settings_.probe, deadline_);
        if (!claim || !claim->has_value() || timeout.passed(adapters_.clock)) {
            return claim;
        }
        log::notice("{} {} {}: probing again shortly", (*claim)->by.text(),
                    (*claim)->asks ? "is also probing for" : "is using", (*claim)->address.text());
        adapters_.clock.pause(Milliseconds(300 + random() % 700));
    }
}

Result<std::vector<IpAddress>> Takeover::ask_segment(const Interface& interface,
                                                     const Addresses& missing) {
    std::vector<IpAddress> asked;
    for (const AssignedAddress& address : missing) {
        const Family family = address.address.family();
        const bool told_not_to = family == Family::ipv6 && settings_.no_dad;
        if (network::has_neighbours(interface, family) && !told_not_to) {
            asked.push_back(address.address);
        }
    }
    if (asked.empty() || settings_.probe.count == 0 || !interface.carrier) {
        return std::vector<IpAddress>{};
    }
    const auto side = TRY(asking_side(interface));
    const auto claim = find_conflict(side, asked);
    if (!claim) {
        return fail(claim.error().in("duplicate address detection"));
    }
    if (claim->has_value()) {
        return fail(ErrorKind::conflict, fmt::format("{} is {} by {} on {}'s network: not added",
                                                     (*claim)->address.text(),
                                                     (*claim)->asks ? "being claimed" : "in use",
                                                     (*claim)->by.text(), interface.name));
    }
    return asked;
}

/// What nobody asked about, the kernel asks about itself (IPv6), and is not used until it has.
Status Takeover::await_kernel(const Interface& interface, const Addresses& added) {
    const bool asks = interface.carrier &&
                      std::any_of(added.begin(), added.end(), [](const AssignedAddress& each) {
                          return each.address.family() == Family::ipv6 && !each.no_dad;
                      });
    if (!asks) {
        return {};
    }
    Status fault;
    const auto settled = [&](const AssignedAddress& wanted) {
        const auto all = adapters_.network.addresses(Family::ipv6);
        if (!all) {
            fault = fail(all.error());
            return true;
        }
        const auto seen = std::find_if(all->begin(), all->end(), [&](const auto& each) {
            return each.interface == wanted.interface && each.address == wanted.address;
        });
        if (seen != all->end() && seen->duplicate) {
            fault = fail(ErrorKind::conflict, fmt::format("the kernel reports that {} is in use by "
                                                          "another host on {}'s network: not added",
                                                          wanted.address.text(), interface.name));
        }
        return seen == all->end() || !seen->tentative || seen->duplicate;
    };
    const auto deadline = deadline_.within(adapters_.clock, kernel_timeout);
    const bool done = poll_until(adapters_.clock, deadline, link_poll, [&] {
        return std::all_of(added.begin(), added.end(), [&](const AssignedAddress& each) {
            return each.address.family() != Family::ipv6 || each.no_dad || settled(each);
        });
    });
    if (!done) {
        return fail(ErrorKind::timeout,
                    fmt::format("the kernel has not finished duplicate address detection on {}",
                                interface.name));
    }
    return fault;
}

Result<Takeover::Plan> Takeover::plan(const Observation& seen, const Assessment& before) {
    auto addresses = TRY(complete(settings_, seen));
    const Interface& interface = *seen.interface;
    Plan plan;
    for (Record* each : {&plan.whole, &plan.missing}) {
        each->interface = interface.index;
        each->interface_name = interface.name;
    }
    for (std::size_t i = 0; i < addresses.size(); ++i) {
        AssignedAddress& address = addresses.at(i);
        if (before.findings.at(i).place == Place::here) {
            address.prefix = before.findings.at(i).seen.prefix;
        } else {
            plan.missing.addresses.push_back(address);
        }
    }
    plan.whole.addresses = std::move(addresses);

    const Observer observer(adapters_.network, adapters_.record);
    const auto routes = routes_of(settings_, interface.index);
    const auto rules = rules_of(settings_);
    auto missing_routes = observer.missing(routes);
    auto missing_rules = observer.missing(rules);
    if (!missing_routes || !missing_rules) {
        return fail(missing_routes ? missing_rules.error() : missing_routes.error());
    }
    const auto labels = labels_of(settings_);
    auto missing_labels = TRY(observer.missing(labels));
    plan.missing.routes = std::move(*missing_routes);
    plan.missing.rules = std::move(*missing_rules);
    plan.missing.labels = std::move(missing_labels);
    plan.missing.waiting = seen.waiting;
    const Record recorded = adapters_.record.read().value_or(Record{});
    plan.whole.routes = ours(routes, plan.missing.routes, recorded.routes);
    plan.whole.rules = ours(rules, plan.missing.rules, recorded.rules);
    plan.whole.labels = ours(labels, plan.missing.labels, recorded.labels);
    plan.whole.waiting = waiting_of(seen.waiting, recorded.waiting);
    return plan;
}

void Takeover::undo(const Record& added) {
    for (const Status& done : undone(adapters_.network, added)) {
        if (!done) {
            log::error("undo: {}", done.error().message);
        }
    }
}

Status Takeover::add(const Interface& interface, const Record& missing) {
    network::Network& network = adapters_.network;
    Record added;
    Status done = add_each(missing.waiting, added.waiting,
                           [&](const auto& each) { return network.remove_address(each); });
    if (done) {
        done = add_each(missing.labels, added.labels,
                        [&](const auto& each) { return network.add_address_label(each); });
    }
    if (done) {
        done = add_each(missing.addresses, added.addresses,
                        [&](const auto& each) { return network.add_address(each); });
    }
    if (done) {
        done = await_kernel(interface, missing.addresses); // no route begins at one before that
    }
    if (done) {
        done = add_each(missing.routes, added.routes,
                        [&](const auto& each) { return network.add_route(each); });
    }
    if (done) {
        done = add_each(missing.rules, added.rules,
                        [&](const auto& each) { return network.add_rule(each); });
    }
    if (!done) {
        undo(added);
    }
    return done;
}

void Takeover::announce_all(const Interface& interface, const Record& record) {
    const WatchPlan deferred = watch_plan(settings_, settings_.announcements);
    if (deferred.service_port != 0 && adapters_.guard.begin(record, deferred)) {
        return;
    }
    announce(adapters_, interface, settings_.addresses);
    unsigned left = settings_.announcements - 1;
    Milliseconds wait = settings_.announcement_interval;
    for (; !settings_.announce_in_background && left > 0; --left, wait *= 2) {
        if (deadline_.left(adapters_.clock) < wait) {
            log::warning("no time is left for {} more announcements", left);
            left = 0;
            break;
        }
        adapters_.clock.pause(wait);
        announce(adapters_, interface, settings_.addresses);
    }
    leave_guard(adapters_, record, watch_plan(settings_, left));
}

Status Takeover::run(const Observation& seen, const Assessment& before) {
    auto what = TRY(plan(seen, before));
    const auto interface = TRY(working_link(*seen.interface));
    const auto asked = TRY(ask_segment(interface, what.missing.addresses));
    for (AssignedAddress& each : what.missing.addresses) {
        each.no_dad =
            settings_.no_dad || std::find(asked.begin(), asked.end(), each.address) != asked.end();
    }
    TRY(adapters_.guard.end(deadline_));
    adapters_.guard.clear();
    // Before the first change, so that a stop knows what to undo whenever we are killed.
    TRY(keep(adapters_.record, what.whole));
    if (auto added = add(interface, what.missing); !added) {
        if (before.standing == Standing::stopped) {
            adapters_.record.remove();
        }
        return added;
    }
    announce_all(interface, what.whole);
    return {};
}

} // namespace twinsite::vip
