#include "agents/vip/release.hpp"

#include <twinsite/log/log.hpp>
#include <twinsite/network/network.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace twinsite::vip {

namespace {

using network::AssignedAddress;
using network::Family;

/// How long a stop waits for the background process, whatever the deadline.
constexpr Milliseconds guard_timeout{2000};

/// Whatever the prefix length: who adds the address of a running resource a second time with
/// another one makes it answer here all the same.
bool contains(const std::vector<AssignedAddress>& all, const AssignedAddress& one) {
    return std::any_of(all.begin(), all.end(), [&](const AssignedAddress& each) {
        return each.interface == one.interface && each.address == one.address;
    });
}

} // namespace

Result<std::vector<AssignedAddress>> present(network::Network& network, const Record& record) {
    std::vector<AssignedAddress> all;
    for (const Family family : {Family::ipv4, Family::ipv6}) {
        const auto here = TRY(network.addresses(family));
        std::copy_if(here.begin(), here.end(), std::back_inserter(all),
                     [&](const auto& each) { return contains(record.addresses, each); });
    }
    return all;
}

std::vector<Status> undone(network::Network& network, const Record& record) {
    std::vector<Status> all;
    const auto unless = [](Status done, ErrorKind harmless) {
        return !done && done.error().kind == harmless ? Status{} : done;
    };
    const auto gone = [&](Status done) { return unless(std::move(done), ErrorKind::not_found); };
    for (const network::Rule& rule : record.rules) {
        all.push_back(gone(network.remove_rule(rule)));
    }
    for (const network::Route& route : record.routes) {
        all.push_back(gone(network.remove_route(route)));
    }
    for (const AssignedAddress& address : record.addresses) {
        all.push_back(gone(network.remove_address(address)));
    }
    for (const network::AddressLabel& label : record.labels) {
        all.push_back(gone(network.remove_address_label(label)));
    }
    for (const AssignedAddress& address : record.waiting) {
        all.push_back(unless(network.add_address(address), ErrorKind::conflict));
    }
    return all;
}

Status Release::add_by_parameters(Record& found, const std::optional<Record>& record) {
    const auto wanted = read_addresses(request_);
    if (!wanted) {
        if (!record) {
            log::warning("{}; nothing was started, so there is nothing to stop",
                         wanted.error().message);
        }
        return {};
    }
    const std::string nic = nic_name(request_);
    auto seen = TRY(Observer(adapters_.network, adapters_.record).addresses(*wanted, nic, false));
    if (request_.values.boolean("lvs_support")) {
        set_loopback_aside(seen, *wanted);
    }
    for (const Finding& finding : assess(*wanted, seen).findings) {
        if (finding.place == Place::absent || contains(found.addresses, finding.seen)) {
            continue;
        }
        // Without a nic and a route there is nothing that says it is somebody else's.
        const bool unplaced = !record && nic.empty() && !seen.interface;
        if (finding.place == Place::here || unplaced) {
            std::copy_if(seen.addresses.begin(), seen.addresses.end(),
                         std::back_inserter(found.addresses),
                         [&](const auto& each) { return contains({finding.seen}, each); });
        } else {
            log::warning(
                "{}/{} is on interface {} but is not managed by this resource: leaving it in place",
                finding.address.text(), finding.seen.prefix, name_of(seen, finding.seen.interface));
        }
    }
    return {};
}

Result<Record> Release::ours() {
    const auto record = adapters_.record.read();
    Record found;
    if (record) {
        found.addresses = TRY(present(adapters_.network, *record));
        found.routes = record->routes;
        found.rules = record->rules;
        found.labels = record->labels;
        found.waiting = record->waiting;
    }
    TRY(add_by_parameters(found, record));
    return found;
}

void Release::reset_connections(const Record& record) {
    if (!request_.values.boolean("reset_connections")) {
        return;
    }
    for (const AssignedAddress& address : record.addresses) {
        const auto reset = network::reset_connections(address.address);
        if (!reset) {
            log::warning("connections to {} remain open until they time out: {}",
                         address.address.text(), reset.error().message);
        } else if (*reset > 0) {
            log::info("reset {} connections to {}", *reset, address.address.text());
        }
    }
}

void Release::hand_over(const Record& record) {
    const std::uint16_t port = read_service_port(request_);
    if (port == 0) {
        return;
    }
    for (const AssignedAddress& each : record.addresses) {
        if (const auto interface = adapters_.network.interface_at(each.interface)) {
            adapters_.guard.hand_over(*interface, each.address, port);
        }
    }
}

Status Release::run() {
    const auto found = TRY(ours());
    // It must not announce an address that is about to go. If it hangs, the record's end ends it.
    if (auto ended = adapters_.guard.end(request_.deadline.within(adapters_.clock, guard_timeout));
        !ended) {
        log::warning("{}", ended.error().message);
    }
    // Before the address goes: the reset is sent from it.
    reset_connections(found);
    for (const Status& done : undone(adapters_.network, found)) {
        if (!done) {
            return done;
        }
    }
    const auto left = TRY(ours());
    if (!left.addresses.empty()) {
        return fail(
            ErrorKind::internal,
            fmt::format("{} is still present after removal: another program is adding it again",
                        left.addresses.front().address.text()));
    }
    adapters_.guard.clear();
    adapters_.record.remove();
    hand_over(found);
    return {};
}

} // namespace twinsite::vip
