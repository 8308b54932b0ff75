#include "lib/site/status/site_map_parts.hpp"

#include <twinsite/base/markup.hpp>

#include <fmt/format.h>

#include <map>
#include <set>

namespace twinsite::site {

namespace {

void head(std::string& out, std::string_view name, std::string_view help) {
    out += fmt::format("# HELP {0} {1}\n# TYPE {0} gauge\n", name, help);
}

/// Where ha_cluster_exporter has a name, it is that.
std::string votes_and_links(const SiteMap& map) {
    std::string out;
    if (!map.quorum) {
        return out; // unknown is no number
    }
    const Quorum& quorum = *map.quorum;
    head(out, "ha_cluster_corosync_quorate", "1 when Corosync has quorum");
    out += fmt::format("ha_cluster_corosync_quorate {}\n", quorum.quorate ? 1 : 0);
    head(out, "ha_cluster_corosync_quorum_votes", "Corosync's votes");
    for (const auto& [type, votes] :
         {std::pair("expected_votes", quorum.expected_votes),
          std::pair("total_votes", quorum.total_votes), std::pair("quorum", quorum.needed_votes)}) {
        out += fmt::format("ha_cluster_corosync_quorum_votes{{type=\"{}\"}} {}\n", type, votes);
    }
    std::set<unsigned> faulty;
    for (const Link& link : quorum.links) {
        if (!link.connected) {
            faulty.insert(link.number);
        }
    }
    head(out, "ha_cluster_corosync_ring_errors", "Links that do not reach every node");
    out += fmt::format("ha_cluster_corosync_ring_errors {}\n", faulty.size());
    const auto peers = peers_of(map);
    head(out, "ha_cluster_twinsite_link_connected", "1 when the link reaches the node");
    for (const Peer& peer : peers) {
        for (const Link& link : peer.links) {
            out += fmt::format("ha_cluster_twinsite_link_connected{{link=\"{}\",node=\"{}\"}} {}\n",
                               link.number, prometheus_label(peer.name), link.connected ? 1 : 0);
        }
    }
    if (map.witness.empty()) {
        return out;
    }
    head(out, "ha_cluster_twinsite_witness_vote", "1 when the witness gives the node its vote");
    for (const Peer& peer : peers) {
        if (peer.voter != nullptr) {
            out += fmt::format("ha_cluster_twinsite_witness_vote{{node=\"{}\"}} {}\n",
                               prometheus_label(peer.name), peer.voter->has_vote ? 1 : 0);
        }
    }
    return out;
}

/// What only the hosts of the copies know; a metric without a value is left out.
std::string mirrors(const SiteMap& map) {
    std::string behind;
    std::string verified;
    std::string pools;
    std::string datastores;
    for (const LunEntry& lun : map.luns) {
        const std::string name = prometheus_label(lun.lun->name);
        if (lun.behind_kib) {
            behind += fmt::format("ha_cluster_twinsite_lun_behind_kib{{lun=\"{}\"}} {}\n", name,
                                  *lun.behind_kib);
        }
        if (lun.datastore_percent) {
            datastores +=
                fmt::format("ha_cluster_twinsite_datastore_used_percent{{lun=\"{}\"}} {}\n", name,
                            *lun.datastore_percent);
        }
        if (lun.verified) {
            verified +=
                fmt::format("ha_cluster_twinsite_lun_verified_timestamp_seconds{{lun=\"{}\"}} {}\n",
                            name, *lun.verified);
        }
        for (const CopyEntry& copy : lun.copies) {
            if (copy.pool_percent) {
                pools += fmt::format("ha_cluster_twinsite_lun_pool_used_percent{{lun=\"{}\",node="
                                     "\"{}\"}} {}\n",
                                     name, prometheus_label(copy.node), *copy.pool_percent);
            }
        }
    }
    std::string out;
    const auto add = [&](std::string_view name, std::string_view help, const std::string& values) {
        if (!values.empty()) {
            head(out, name, help);
            out += values;
        }
    };
    add("ha_cluster_twinsite_lun_behind_kib", "Data not yet replicated to the peer", behind);
    add("ha_cluster_twinsite_lun_verified_timestamp_seconds",
        "Time of the last online verification", verified);
    add("ha_cluster_twinsite_lun_pool_used_percent", "Usage of the thin pool that holds the copy",
        pools);
    add("ha_cluster_twinsite_datastore_used_percent", "Usage of the file system", datastores);
    return out;
}

/// A path whose state is unknown has no value.
std::string path_metrics(const SiteMap& map) {
    std::string up;
    std::string active;
    for (const LunEntry& lun : map.luns) {
        for (const PathEntry& path : lun.paths) {
            if (path.state == PathState::unknown) {
                continue;
            }
            if (up.empty()) {
                head(up, "ha_cluster_twinsite_path_up", "1 when the host reaches the portal");
                head(active, "ha_cluster_twinsite_path_active", "1 when the path can carry I/O");
            }
            const std::string labels =
                fmt::format(R"({{lun="{}",host="{}",node="{}",fabric="{}"}})",
                            prometheus_label(lun.lun->name), prometheus_label(path.host),
                            prometheus_label(path.portal.node), path.portal.fabric + 1);
            up += fmt::format("ha_cluster_twinsite_path_up{} {:d}\n", labels,
                              path.state != PathState::down);
            active += fmt::format("ha_cluster_twinsite_path_active{} {:d}\n", labels,
                                  path.state == PathState::active);
        }
    }
    return up + active;
}

std::string headroom(const SiteMap& map) {
    std::string out;
    head(out, "ha_cluster_twinsite_headroom_mib",
         "Memory left after a failure of the site or host; negative if not all VMs fit");
    for (const page::Loss& loss : page::losses(map)) {
        out += fmt::format("ha_cluster_twinsite_headroom_mib{{lost=\"{}\",kind=\"{}\"}} {}\n",
                           prometheus_label(loss.host.empty() ? loss.site : loss.host),
                           loss.host.empty() ? "site" : "host", loss.room_mib - loss.needed_mib);
    }
    return out;
}

std::string vm_time_metric(const SiteMap& map, std::optional<std::int64_t> VmEntry::*time,
                           std::string_view name, std::string_view help) {
    std::string out;
    for (const VmEntry& vm : map.vms) {
        if (const auto& value = vm.*time) {
            if (out.empty()) {
                head(out, name, help);
            }
            out += fmt::format("{}{{vm=\"{}\"}} {}\n", name, prometheus_label(vm.vm->name), *value);
        }
    }
    return out;
}

std::string backup_metrics(const SiteMap& map) {
    return vm_time_metric(map, &VmEntry::backed_up,
                          "ha_cluster_twinsite_vm_last_backup_timestamp_seconds",
                          "Time of the last good backup; 0 if a scheduled VM has none") +
           vm_time_metric(map, &VmEntry::restore_proven,
                          "ha_cluster_twinsite_vm_last_restore_test_timestamp_seconds",
                          "Time of the last test restore that passed; 0 if none has yet") +
           vm_time_metric(map, &VmEntry::copied_offsite,
                          "ha_cluster_twinsite_vm_last_offsite_backup_timestamp_seconds",
                          "Time of the newest backup with an off-site copy; 0 if none has yet");
}

std::string finding_metrics(const std::vector<Finding>& findings) {
    std::string out;
    head(out, "ha_cluster_twinsite_verdict",
         "The worst finding: 0 ok, 1 warning, 2 error, 3 outage");
    out += fmt::format("ha_cluster_twinsite_verdict {}\n", static_cast<int>(verdict_of(findings)));
    std::set<std::string> labels; // a series must not appear twice
    for (const Finding& finding : findings) {
        labels.insert(fmt::format(R"(code="{}",severity="{}",outage="{}",where="{}")", finding.code,
                                  to_string(finding.severity), is_outage(finding),
                                  prometheus_label(finding.where)));
    }
    head(out, "ha_cluster_twinsite_finding", "1 for each finding");
    for (const std::string& each : labels) {
        out += fmt::format("ha_cluster_twinsite_finding{{{}}} 1\n", each);
    }
    std::map<std::pair<std::string, std::string>, int> counts;
    for (const Finding& finding : findings) {
        ++counts[{finding.code, std::string(to_string(finding.severity))}];
    }
    head(out, "ha_cluster_twinsite_findings", "Findings by code");
    for (const auto& [key, count] : counts) {
        out += fmt::format("ha_cluster_twinsite_findings{{code=\"{}\",severity=\"{}\"}} {}\n",
                           key.first, key.second, count);
    }
    return out;
}

} // namespace

std::string to_prometheus(const SiteMap& map, const std::vector<Finding>& findings) {
    std::string out;
    head(out, "ha_cluster_twinsite_quorate", "1 when this partition has quorum");
    out += fmt::format("ha_cluster_twinsite_quorate {}\n", map.quorate ? 1 : 0);
    out += votes_and_links(map);
    head(out, "ha_cluster_twinsite_node_online", "1 when the node is online");
    for (const NodeEntry& node : map.nodes) {
        out += fmt::format("ha_cluster_twinsite_node_online{{node=\"{}\",site=\"{}\"}} {}\n",
                           prometheus_label(node.node->name), prometheus_label(node.node->site),
                           node.state == "online" ? 1 : 0);
    }
    head(out, "ha_cluster_twinsite_node_memory_used_mib", "Memory of the VMs that run on the node");
    for (const NodeEntry& node : map.nodes) {
        out += fmt::format("ha_cluster_twinsite_node_memory_used_mib{{node=\"{}\"}} {}\n",
                           prometheus_label(node.node->name), node.used_mib);
    }
    head(out, "ha_cluster_twinsite_node_memory_usable_mib", "Memory of the node that VMs may use");
    for (const NodeEntry& node : map.nodes) {
        out += fmt::format("ha_cluster_twinsite_node_memory_usable_mib{{node=\"{}\"}} {}\n",
                           prometheus_label(node.node->name), node.node->usable_mib());
    }
    head(out, "ha_cluster_twinsite_lun_at_home", "1 when the LUN is promoted in its home site");
    for (const LunEntry& lun : map.luns) {
        out += fmt::format("ha_cluster_twinsite_lun_at_home{{lun=\"{}\",home=\"{}\",node=\"{}\"}} "
                           "{}\n",
                           prometheus_label(lun.lun->name), prometheus_label(lun.lun->home),
                           prometheus_label(lun.promoted_on), lun.place == Place::home ? 1 : 0);
    }
    head(out, "ha_cluster_twinsite_lun_copy_good",
         "1 when the copy is up to date and its peer known");
    for (const LunEntry& lun : map.luns) {
        for (const CopyEntry& copy : lun.copies) {
            out += fmt::format("ha_cluster_twinsite_lun_copy_good{{lun=\"{}\",node=\"{}\"}} {}\n",
                               prometheus_label(lun.lun->name), prometheus_label(copy.node),
                               copy.running && copy.state == CopyState::good ? 1 : 0);
        }
    }
    out += mirrors(map);
    out += path_metrics(map);
    out += headroom(map);
    head(out, "ha_cluster_twinsite_vm_at_home", "1 when the VM runs in its home site");
    for (const VmEntry& vm : map.vms) {
        out += fmt::format("ha_cluster_twinsite_vm_at_home{{vm=\"{}\",home=\"{}\",node=\"{}\"}} "
                           "{}\n",
                           prometheus_label(vm.vm->name), prometheus_label(vm.vm->home),
                           prometheus_label(vm.node), vm.place == Place::home ? 1 : 0);
    }
    head(out, "ha_cluster_twinsite_vm_apart_from_lun",
         "1 when the VM and its LUN are in different sites");
    for (const VmEntry& vm : map.vms) {
        out += fmt::format("ha_cluster_twinsite_vm_apart_from_lun{{vm=\"{}\"}} {}\n",
                           prometheus_label(vm.vm->name), vm.apart ? 1 : 0);
    }
    return out + backup_metrics(map) + finding_metrics(findings);
}

} // namespace twinsite::site
