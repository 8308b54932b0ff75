#include "lib/deploy/disks.hpp"

#include <twinsite/base/tool_commands.hpp>
#include <twinsite/deploy/lvm.hpp>
#include <twinsite/deploy/plan.hpp>
#include <twinsite/site/render.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <span>

namespace twinsite::deploy {

namespace {

using site::Lun;
using site::Topology;

constexpr Milliseconds drbd_timeout{60000};
constexpr Milliseconds service_timeout{300000};
constexpr Milliseconds fencing_timeout{30000};

/// What a fence agent is asked: the options that it has in the cluster, and no secret.
struct FencingQuestion {
    std::string agent;
    std::string host; ///< whose power it switches
    std::string options;
};

std::vector<FencingQuestion> fencing_questions(const Topology& topology, std::string_view action) {
    std::vector<FencingQuestion> questions;
    const site::Xml cib = site::render_cib(topology);
    const site::Xml* configuration = cib.child("configuration");
    const site::Xml* resources =
        configuration == nullptr ? nullptr : configuration->child("resources");
    for (const site::Xml& each :
         resources == nullptr ? std::vector<site::Xml>() : resources->children) {
        const site::Xml* attributes = each.child("instance_attributes");
        const std::string agent(each.get("type"));
        const bool switches_power =
            agent == "fence_netpdu" || agent == "fence_ipmilan" || agent == "fence_redfish";
        if (!switches_power || attributes == nullptr) {
            continue;
        }
        FencingQuestion question{agent, {}, fmt::format("action={}\n", action)};
        for (const site::Xml& pair : attributes->children) {
            if (pair.get("name") == "pcmk_host_list") {
                question.host = pair.get("value");
            } else if (!pair.get("name").starts_with("pcmk_")) {
                question.options += fmt::format("{}={}\n", pair.get("name"), pair.get("value"));
            }
        }
        questions.push_back(std::move(question));
    }
    return questions;
}

std::vector<Step> steps_to_ask(const std::vector<FencingQuestion>& questions,
                               const Topology& topology, const Reports& reports) {
    std::vector<Step> steps;
    for (const auto& [asker, report] : reports) {
        if (const site::Node* node = topology.node(asker); node != nullptr && node->remote) {
            continue; // it fences nobody
        }
        for (const FencingQuestion& each : questions) {
            const bool pdu = each.agent == "fence_netpdu";
            // Many hosts cannot reach their own BMC, and none has to.
            if (reports.contains(each.host) && (pdu || asker != each.host)) {
                steps.push_back(
                    {asker,
                     fmt::format("{} of {}", pdu ? "read the outlets" : "query the BMC", each.host),
                     {.argv = {each.agent}, .input = each.options, .timeout = fencing_timeout}});
            }
        }
    }
    return steps;
}

bool is_blank(const NodeReport& report, const Lun& lun, const std::string& node) {
    const auto devices = disks_on(lun, node);
    return std::all_of(devices.begin(), devices.end(), [&](const std::string& device) {
        const DiskReport* disk = find_disk(report, device);
        return disk != nullptr && disk->blank;
    });
}

Step drbd_step(const std::string& node, std::string what, std::vector<std::string> words) {
    words = drbdadm::command(std::move(words));
    return {
        node, std::move(what), {.argv = std::move(words), .input = {}, .timeout = drbd_timeout}};
}

/// The members of LUN's mirror; the first copy at home comes last.
std::vector<std::string> home_last(const Topology& topology, const Lun& lun) {
    std::vector<std::string> nodes = lun.members();
    const auto found = std::find_if(nodes.begin(), nodes.end(), [&](const std::string& name) {
        const site::Node* node = topology.node(name);
        return node != nullptr && node->site == lun.home && lun.has_replica_on(name);
    });
    const auto home = found == nodes.end() ? nodes.begin() : found;
    std::rotate(home, home + 1, nodes.end());
    return nodes;
}

/// All copies begin as the same data. That of the last of NODES counts where they may differ.
void begin_first_generation(const Lun& lun, const std::vector<std::string>& nodes, bool blank,
                            std::vector<Step>& steps) {
    const std::string& home = nodes.back();
    for (const std::string& node : nodes) {
        // "up" fails where an interrupted run has brought it up.
        steps.push_back(drbd_step(node, "connect " + lun.name, {"adjust", lun.name}));
    }
    steps.push_back(drbd_step(home, fmt::format("wait for the other copy of {}", lun.name),
                              {"wait-connect", lun.name}));
    if (blank) {
        // In one step: a mirror of which one volume has a generation is not new to the next run.
        std::vector<std::string> words{"new-current-uuid", "--clear-bitmap"};
        for (const site::Volume& volume : lun.volumes) {
            words.push_back(fmt::format("{}/{}", lun.name, lun.drbd_volume(volume)));
        }
        steps.push_back(drbd_step(home,
                                  fmt::format("skip the initial synchronization of {}", lun.name),
                                  std::move(words)));
    } else {
        steps.push_back(drbd_step(home, fmt::format("make this copy of {} the source", lun.name),
                                  {"primary", "--force", lun.name}));
        steps.push_back(drbd_step(home, "demote " + lun.name, {"secondary", lun.name}));
    }
    for (const std::string& node : nodes) {
        steps.push_back(drbd_step(node,
                                  fmt::format("stop mirror {} until Pacemaker starts it", lun.name),
                                  {"down", lun.name}));
    }
}

Step make_metadata(const Lun& lun, const std::string& node, const std::set<std::string>& named) {
    const auto devices = disks_on(lun, node);
    const bool forced = std::any_of(devices.begin(), devices.end(), [&](const std::string& device) {
        return named.contains(name_of_disk(node, device));
    });
    std::vector<std::string> words{"create-md", lun.name};
    if (forced) {
        words.insert(words.begin() + 1, "--force");
    }
    return drbd_step(node, "make the metadata of " + lun.name, std::move(words));
}

/// VOLUME's size for guests, and room for DRBD's metadata behind them.
Step make_volume(const Topology& topology, const std::string& node, const std::string& name,
                 const site::Volume& volume) {
    auto argv = lvcreate_command(topology.node(node)->pool, name, with_metadata(volume));
    return {node,
            fmt::format("create logical volume {1} of {0} MiB", volume.size_mib, name),
            {.argv = std::move(argv), .input = {}, .timeout = service_timeout}};
}

Step systemctl(const std::string& node, std::string what, std::vector<std::string> words) {
    words.insert(words.begin(), "systemctl");
    return {
        node, std::move(what), {.argv = std::move(words), .input = {}, .timeout = service_timeout}};
}

/// Any of them that stays enabled starts Corosync at the next boot.
std::vector<std::string> for_cluster_services(const char* verb, const Topology& topology,
                                              const std::string& name) {
    std::vector<std::string> words = cluster_units(topology, name);
    words.insert(words.begin(), {verb, "--now"});
    return words;
}

} // namespace

std::vector<std::string> cluster_units(const Topology& topology, const std::string& node) {
    if (const site::Node* found = topology.node(node); found != nullptr && found->remote) {
        return {"pacemaker_remote"};
    }
    std::vector<std::string> units{"corosync", "pacemaker"};
    if (topology.policy.isolation == site::Isolation::arbitrated) {
        units.emplace_back("twinsite-arbiter");
    } else if (!topology.witness.empty()) {
        units.emplace_back("corosync-qdevice");
    }
    return units;
}

std::optional<Program> bmc_power_on(const Topology& topology, const std::string& node) {
    for (const FencingQuestion& each : fencing_questions(topology, "on")) {
        if (each.host == node && each.agent != "fence_netpdu") {
            return Program{{each.agent}, each.options, 2 * fencing_timeout};
        }
    }
    return std::nullopt;
}

Copy copy_on(const Reports& reports, const Lun& lun, const std::string& node) {
    const auto report = reports.find(node);
    if (report == reports.end()) {
        return Copy::unknown;
    }
    const auto& mirrors = report->second.mirrors;
    const auto found = std::find_if(mirrors.begin(), mirrors.end(), [&](const MirrorReport& each) {
        return each.name == lun.name;
    });
    if (found == mirrors.end()) {
        return Copy::unknown;
    }
    if (found->copy != Copy::not_configured && found->copy != Copy::none) {
        return found->copy;
    }
    // The disks have a word in it: before its file is there drbdadm knows nothing, and one that was
    // killed says as little as one that found nothing.
    for (const std::string& device : disks_on(lun, node)) {
        const DiskReport* disk = find_disk(report->second, device);
        if (disk == nullptr ||
            std::find(disk->holds.begin(), disk->holds.end(), "drbd") != disk->holds.end()) {
            return Copy::unknown;
        }
    }
    return Copy::none;
}

std::vector<Step> fencing_steps(const Topology& topology, const Reports& reports) {
    return steps_to_ask(fencing_questions(topology, "status"), topology, reports);
}

std::vector<Step> fencing_steps_for(const Topology& topology, const Reports& reports,
                                    const std::string& host) {
    auto questions = fencing_questions(topology, "status");
    std::erase_if(questions, [&](const FencingQuestion& each) { return each.host != host; });
    return steps_to_ask(questions, topology, reports);
}

std::vector<Step> pool_steps(const Topology& topology, const Reports& reports) {
    std::vector<Step> steps;
    for (const Lun& lun : topology.luns) {
        for (const auto& [node, report] : reports) {
            const auto devices = disks_on(lun, node);
            for (std::size_t i = 0; i < devices.size(); ++i) {
                const DiskReport* disk = find_disk(report, devices[i]);
                const std::string name = volume_in_pool(topology, node, devices[i]);
                if (disk != nullptr && disk->missing &&
                    can_create(topology, lun.volumes[i], {node, devices[i]})) {
                    steps.push_back(make_volume(topology, node, name, lun.volumes[i]));
                }
            }
        }
    }
    return steps;
}

std::vector<Step> mirror_steps(const Topology& topology, const Reports& reports,
                               const std::set<std::string>& named) {
    std::vector<Step> steps;
    for (const Lun& lun : topology.luns) {
        const std::vector<std::string> nodes = home_last(topology, lun);
        const std::size_t first = steps.size();
        bool all_new = true;
        bool blank = true;
        for (const std::string& node : nodes) {
            if (!lun.has_replica_on(node)) {
                continue;
            }
            const Copy copy = copy_on(reports, lun, node);
            if (copy == Copy::none) {
                steps.push_back(make_metadata(lun, node, named));
            }
            all_new &= copy == Copy::none || copy == Copy::fresh;
            blank = blank && all_new && is_blank(reports.at(node), lun, node);
        }
        if (all_new) {
            begin_first_generation(lun, nodes, blank, steps);
        }
        for (Step& step : std::span(steps).subspan(first)) {
            step.program.timeout = drbdadm_timeout(lun);
        }
    }
    return steps;
}

Status check_third_copies(const Topology& topology, const Reports& reports) {
    for (const Lun& lun : topology.luns) {
        const std::string file = fmt::format("/etc/drbd.d/{}.res", lun.name);
        bool changes = false;
        std::string newcomer;
        for (const site::Replica& replica : lun.replicas()) {
            if (copy_on(reports, lun, replica.node) != Copy::data) {
                newcomer = replica.node;
                continue;
            }
            const auto& differing = reports.at(replica.node).differing;
            changes |= std::find(differing.begin(), differing.end(), file) != differing.end();
        }
        if (lun.replicas().size() > 2 && changes && !newcomer.empty()) {
            return fail(
                ErrorKind::conflict,
                fmt::format("{} shows no copy of {}, and a third copy cannot be added to a mirror "
                            "that has data: its metadata have room for one peer only",
                            newcomer, lun.name));
        }
    }
    return {};
}

Result<std::vector<Step>> growth_steps(const Topology& topology, const Reports& reports,
                                       const Lun& lun, const site::Volume& volume,
                                       const std::set<std::string>& left_out) {
    const std::int64_t wanted = with_metadata(volume);
    std::vector<Step> steps;
    for (const site::Replica& replica : volume.replicas) {
        if (left_out.contains(replica.node)) {
            continue;
        }
        const DiskReport* disk = find_disk(reports.at(replica.node), replica.disk);
        if (disk != nullptr && disk->error.empty() && disk->size_mib >= wanted) {
            continue;
        }
        if (volume_in_pool(topology, replica.node, replica.disk).empty()) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} on {} needs {} MiB, and is in none of the configured "
                                    "pools; extend it manually first",
                                    replica.disk, replica.node, wanted));
        }
        steps.push_back({replica.node,
                         "extend the logical volume",
                         {.argv = {"lvextend", "--size", fmt::format("{}m", wanted), replica.disk},
                          .input = {},
                          .timeout = service_timeout}});
    }
    steps.push_back(drbd_step(volume.replicas.front().node, "resize the mirror",
                              {"resize", fmt::format("{}/{}", lun.name, lun.drbd_volume(volume))}));
    if (!left_out.empty()) {
        auto& argv = steps.back().program.argv;
        argv.insert(argv.begin() + 1, {"--", "--assume-peer-has-space"}); // for drbdsetup
    }
    return steps;
}

std::vector<Step> sample_cluster_steps(const Reports& reports) {
    std::vector<Step> steps;
    for (const auto& [name, report] : reports) {
        if (report.sample_cluster) {
            steps.push_back(
                systemctl(name, "stop Debian's sample cluster", {"stop", "corosync", "pacemaker"}));
            // Nobody has looked at the older CIBs there: they may be of an earlier cluster.
            const std::string kept = fmt::format("{}.before-twinsite", cib_folder);
            steps.push_back(
                {name,
                 "keep its CIBs in " + kept,
                 {.argv = {"cp", "-aT", "--backup=numbered", cib_folder, kept}, .input = {}}});
            // Its node would stay in the CIB, as a lost one that nothing can fence.
            steps.push_back({name,
                             "delete its empty CIB",
                             {.argv = {"find", cib_folder, "-type", "f", "-delete"}, .input = {}}});
        }
    }
    return steps;
}

Step leaving_step(const Topology& topology, const std::string& node) {
    return systemctl(node, "stop and disable the cluster services",
                     for_cluster_services("disable", topology, node));
}

std::vector<Step> service_steps(const Topology& topology, const Reports& reports) {
    const bool uses_sbd = topology.policy.isolation == site::Isolation::majority;
    std::vector<Step> steps;
    for (const auto& [name, report] : reports) {
        const site::Node* node = topology.node(name);
        if (report.cluster_runs || report.connected || node == nullptr) {
            continue;
        }
        if (needs_drbd(topology, *node)) {
            steps.push_back(systemctl(name, "disable the drbd service", {"disable", "drbd"}));
        }
        if (uses_sbd && !node->remote) {
            // It cannot be started by hand: Corosync brings it.
            steps.push_back(systemctl(name, "enable sbd", {"enable", "sbd"}));
        }
        steps.push_back(
            systemctl(name, "start the cluster", for_cluster_services("enable", topology, name)));
    }
    return steps;
}

} // namespace twinsite::deploy
