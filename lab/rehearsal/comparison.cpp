#include "lab/rehearsal/comparison.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::lab {

namespace {

using site::VmFate;
using Match = Comparison::Match;

VmFate fate_of(const Observation::Guest& guest) {
    if (!guest.writes) {
        return guest.has_process ? VmFate::waits : VmFate::stops;
    }
    if (guest.report.restarts > 0) {
        return VmFate::restarts;
    }
    return guest.report.migrations > 0 ? VmFate::migrates : VmFate::stays;
}

std::string describe(VmFate fate, const std::string& host) {
    return fate == VmFate::stops ? "stops"
                                 : fmt::format("{} {} {}", to_string(fate),
                                               fate == VmFate::migrates ? "to" : "on", host);
}

std::string site_of(const site::Topology& topology, const std::string& name) {
    const site::Node* node = topology.node(name);
    return node == nullptr ? "" : node->site;
}

/// What nobody saw agrees with no prediction.
void mark_unknown(Comparison& row, const std::string& silent_node) {
    row.happened = fmt::format("unknown: {} is unreachable", silent_node);
    row.match = Match::different;
}

Comparison compare_vm(const site::Topology& topology, const site::VmOutcome& predicted,
                      const Observation::Guest& seen) {
    Comparison row{"VM " + predicted.vm, describe(predicted.fate, predicted.to),
                   describe(fate_of(seen), seen.report.node)};
    if (row.predicted != row.happened) {
        const bool near = predicted.fate == fate_of(seen) &&
                          site_of(topology, predicted.to) == site_of(topology, seen.report.node);
        row.match = near ? Match::other_host : Match::different;
    }
    return row;
}

std::string describe(std::vector<std::string> promoted) {
    std::ranges::sort(promoted);
    return promoted.empty() ? "down" : "on " + join(promoted, " and ");
}

std::string divergence_from(const site::Topology& topology, const std::vector<std::string>& nodes) {
    const std::string from = site_of(topology, nodes.front());
    const auto& sites = topology.sites;
    return nodes.size() > 1 ? "conflict"
                            : fmt::format("{} -> {}", from,
                                          from == sites.front() ? sites.back() : sites.front());
}

Comparison compare_lun(const site::Topology& topology, const site::LunOutcome& predicted,
                       const Observation& seen) {
    const auto lun = std::ranges::find(topology.luns, predicted.lun, &site::Lun::name);
    const auto minor = static_cast<unsigned>(lun->volumes.front().drbd_minor());
    std::vector<std::string> promoted;
    bool in_sync = true;
    for (const auto& [node, mirrors] : seen.mirrors) {
        const auto mirror = mirrors.find(minor);
        if (lun->has_replica_on(node) && mirror != mirrors.end() &&
            mirror->second.role.starts_with("Primary")) {
            promoted.push_back(node);
            in_sync = in_sync && mirror->second.healthy();
        }
    }
    std::vector<std::string> expected = predicted.promoted_on;
    expected.insert(expected.end(), predicted.stands_on.begin(), predicted.stands_on.end());
    Comparison row{"LUN " + lun->name, describe(expected), describe(promoted)};
    // A copy whose I/O stands diverges from nothing; that it stands, its guests tell.
    if (predicted.stands_on.empty() && !expected.empty()) {
        row.predicted += ", " + predicted.divergence;
    }
    if (predicted.stands_on.empty() && !promoted.empty()) {
        row.happened += ", " + (in_sync ? "in sync" : divergence_from(topology, promoted));
    }
    row.match = row.predicted == row.happened ? Match::same : Match::different;
    for (const std::string& node : seen.silent) {
        if (lun->has_replica_on(node)) {
            mark_unknown(row, node);
        }
    }
    return row;
}

} // namespace

std::vector<Comparison> compare(const site::Topology& topology, const site::Outcome& predicted,
                                const Observation& seen) {
    std::vector<Comparison> rows;
    rows.reserve(predicted.luns.size() + predicted.vms.size());
    for (const site::LunOutcome& lun : predicted.luns) {
        rows.push_back(compare_lun(topology, lun, seen));
    }
    for (const site::VmOutcome& vm : predicted.vms) {
        const Observation::Guest& guest = seen.guests.at(vm.vm);
        rows.push_back(compare_vm(topology, vm, guest));
        if (!guest.writes && seen.silent.contains(guest.report.node)) {
            mark_unknown(rows.back(), guest.report.node);
        }
    }
    return rows;
}

} // namespace twinsite::lab
