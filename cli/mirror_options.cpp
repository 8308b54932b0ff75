#include "cli/mirror_options.hpp"

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/mirror/drbd.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/site/check_live.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

namespace twinsite::cli {

namespace {

constexpr auto timeout = std::chrono::seconds(60); ///< for all LUNs together

/// By the signature alone: nothing is opened for writing.
bool has_metadata_of_8(const std::string& disk, process::CommandRunner& runner,
                       const Deadline& deadline) {
    const auto version = runner.run_ok({{"blkid", "--probe", "--match-types", "drbd", "--match-tag",
                                         "VERSION", "--output", "value", disk},
                                        {},
                                        {}},
                                       deadline);
    return version && trim(*version) == "v08";
}

site::MirrorFacts facts_of_stopped(const site::Lun& lun, const std::string& node,
                                   process::CommandRunner& runner, const Deadline& deadline) {
    site::MirrorFacts facts;
    if (const auto usable = mirror::Drbd(lun.name, runner).check_configured(deadline); !usable) {
        facts.file_fault = usable.error().message;
    }
    for (const site::Volume& volume : lun.volumes) {
        for (const site::Replica& replica : volume.replicas) {
            if (replica.node == node && has_metadata_of_8(replica.disk, runner, deadline)) {
                facts.old_metadata.push_back(replica.disk);
            }
        }
    }
    return facts;
}

site::MirrorFacts facts_of_running(const mirror::Observation& seen, const std::string& node) {
    site::MirrorFacts facts{.node_ids = {{node, seen.node_id}}};
    for (const auto* peers : {&seen.peers, &seen.tiebreakers}) {
        for (const mirror::Peer& peer : *peers) {
            facts.node_ids.emplace(peer.name, peer.node_id);
        }
    }
    return facts;
}

} // namespace

std::vector<site::Finding> check_mirrors_here(const site::Topology& topology,
                                              const std::string& node) {
    process::SystemCommandRunner runner;
    const SystemClock clock;
    const Deadline deadline = Deadline::after(clock, timeout);
    const auto version = mirror::Drbd("", runner).module_version();
    site::MirrorFencing fencing;
    std::vector<site::Finding> more;
    for (const site::Lun& lun : topology.luns) {
        if (!lun.has_member(node)) {
            continue;
        }
        mirror::Drbd drbd(lun.name, runner);
        const auto seen = drbd.observe(deadline);
        if (seen && version.value_or(0) >= 9) {
            const auto facts = seen->configured ? facts_of_running(*seen, node)
                                                : facts_of_stopped(lun, node, runner, deadline);
            const auto found = site::check_drbd_9(topology, lun, node, facts);
            more.insert(more.end(), found.begin(), found.end());
        }
        if (seen && (!seen->configured || !lun.has_replica_on(node))) {
            continue;
        }
        const auto options = seen ? drbd.options(deadline) : fail(seen.error());
        if (options) {
            fencing.emplace(lun.name, options->fencing);
            continue;
        }
        more.push_back({"drbd-policy-mismatch", site::Severity::warning, site::mirror_id(lun.name),
                        fmt::format("it is unknown which options DRBD runs {} with: {}", lun.name,
                                    options.error().message),
                        fmt::format("Look at \"drbdsetup show {}\" on this node.", lun.name)});
    }
    auto findings = site::check_mirror_options(topology, fencing);
    if (version && *version > 0) {
        const auto other = site::check_drbd_version(topology, node, *version);
        findings.insert(findings.end(), other.begin(), other.end());
    }
    findings.insert(findings.end(), more.begin(), more.end());
    return findings;
}

} // namespace twinsite::cli
