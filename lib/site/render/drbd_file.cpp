#include "lib/site/render/drbd_file.hpp"

#include "lib/site/model/drbd_syntax.hpp"
#include "lib/site/model/policy.hpp"
#include "lib/site/model/quoting.hpp"

#include <twinsite/base/canonical.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/lun_size.hpp>
#include <twinsite/site/pool_layout.hpp>
#include <twinsite/site/render.hpp>
#include <twinsite/site/storage.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

namespace twinsite::site {

namespace {

using Members = std::set<std::string>;

std::string fencing(const Lun& lun) {
    return fmt::format("        fencing {};\n", drbd_fencing(lun));
}

/// drbdadm does not accept every spelling of an IPv6 address.
std::string endpoint(const std::string& given, std::int64_t port) {
    const std::string address = canonical_address(given);
    if (address.find(':') != std::string::npos) {
        return fmt::format("ipv6 [{}]:{}", address, port);
    }
    return fmt::format("{}:{}", address, port);
}

Members members_of(const Lun& lun) {
    const auto nodes = lun.members();
    return {nodes.begin(), nodes.end()};
}

/// The volumes between the nodes of LUN, as they resynchronize: LUN by LUN if any has a priority,
/// otherwise by device number. On DRBD 9 none waits for another: after a Primary's crash, the state
/// that a waiting volume sends starts a second handshake, which ends the connection
/// (receive_state).
using ResyncQueue = std::vector<std::pair<const Lun*, const Volume*>>;

ResyncQueue resync_queue(const Topology& topology, const Lun& lun) {
    const Members members = members_of(lun);
    ResyncQueue queue;
    for (const Lun* other : resync_order(topology)) {
        if (members_of(*other) == members && other->mirror.drbd != "9") {
            for (const Volume& volume : other->volumes) {
                queue.emplace_back(other, &volume);
            }
        }
    }
    if (!queue.empty() && queue.front().first->mirror.resync_priority == 0) {
        std::ranges::stable_sort(queue, {},
                                 [](const auto& each) { return each.second->drbd_minor(); });
    }
    return queue;
}

/// As "        resync-after RESOURCE/VOLUME;"; "" for the first.
std::string resync_after(const ResyncQueue& queue, const Volume& volume) {
    const auto own = std::ranges::find(queue, volume.device,
                                       [](const auto& each) { return each.second->device; });
    if (own == queue.begin() || own == queue.end()) {
        return {};
    }
    const auto& [lun, before] = *std::prev(own);
    return fmt::format("        resync-after {}/{};\n", lun->name, lun->drbd_volume(*before));
}

/// One disk after the other between the same two nodes; between others at the same time.
std::int64_t share_of_wire(const Topology& topology, const Lun& lun) {
    std::map<Members, std::int64_t> resyncs;
    for (const Lun& each : topology.luns) {
        std::int64_t& at_once = resyncs[members_of(each)];
        at_once = std::max<std::int64_t>(at_once, each.replicas().size() > 2 ? 2 : 1);
    }
    std::int64_t all = 0;
    for (const auto& [members, at_once] : resyncs) {
        all += at_once;
    }
    return std::clamp<std::int64_t>(lun.mirror.resync_mib / std::max<std::int64_t>(1, all), 1,
                                    highest_drbd_rate_mib);
}

bool is_nine(const Lun& lun) {
    return lun.mirror.drbd == "9";
}

/// Who opens the device must not promote this copy past the cluster; the answer to a lost peer is
/// the fence handler's. DRBD's quorum comes on top of that only with a tiebreaker (decision 0085).
std::string options_section(const Lun& lun) {
    return fmt::format("    options {{\n"
                       "        auto-promote no;\n"
                       "{}"
                       "    }}\n",
                       lun.mirror.tiebreaker.empty() ? "        quorum off;\n"
                                                     : "        quorum majority;\n"
                                                       "        on-no-quorum suspend-io;\n");
}

bool is_all_thin(const Topology& topology, const Lun& lun) {
    const auto thin = [&](const Replica& replica) {
        const Node* node = topology.node(replica.node);
        const auto parts = split(node == nullptr ? "" : node->pool, "/");
        return parts.size() == 2 &&
               canonical_device(replica.disk).starts_with("/dev/" + parts.front() + "/");
    };
    return std::ranges::all_of(lun.volumes, [&](const Volume& volume) {
        return !volume.replicas.empty() && std::ranges::all_of(volume.replicas, thin);
    });
}

/// DRBD raises a smaller granularity to this, and then never agrees with its file.
std::int64_t largest_chunk_kib(const Topology& topology, const Lun& lun) {
    constexpr std::int64_t drbd_limit_kib = 1024;
    std::int64_t pool_mib = 0;
    for (const Node& node : topology.nodes) {
        pool_mib = std::max(pool_mib, lun.has_replica_on(node.name) ? node.pool_mib : 0);
    }
    return std::min(pool_layout(pool_mib).chunk_kib, drbd_limit_kib);
}

/// The wire carries corosync and iSCSI too. So a resync keeps only 10 ms of data under way
/// (c-fill-target), slows down while guests write (c-min-rate), and only one runs for each pair of
/// nodes. csums-alg makes a resync skip what has the same checksum on both sides: only a strong one
/// proves that it is the same; it pays after a crash, when whole extents count as changed.
std::string disk_section(const Topology& topology, const Lun& lun) {
    const std::int64_t rate = share_of_wire(topology, lun);
    std::string out =
        fmt::format("    disk {{\n"
                    "{}"
                    "        on-io-error detach;\n"
                    "        c-plan-ahead 20;\n"
                    "        c-fill-target {}M;\n"
                    "        c-min-rate {}M;\n"
                    "        c-max-rate {}M;\n"
                    "        resync-rate {}M;\n",
                    is_nine(lun) ? "" : fencing(lun), std::max<std::int64_t>(1, rate / 100),
                    std::max<std::int64_t>(1, rate / 4), rate, std::max<std::int64_t>(1, rate / 4));
    if (is_all_thin(topology, lun)) {
        // A resync must not allocate zeroes.
        out += fmt::format("        rs-discard-granularity {};\n", largest_chunk_kib(topology, lun)
                                                                       << 10);
    }
    if (lun.mirror.al_extents > 0) {
        out += fmt::format("        al-extents {};\n", lun.mirror.al_extents);
    }
    if (!lun.has_named_volumes()) {
        out += resync_after(resync_queue(topology, lun), lun.volumes.front());
    }
    return out + "    }\n";
}

/// What holds for a named volume on both nodes.
std::string volume_section(const ResyncQueue& queue, const Volume& volume) {
    const std::string after = resync_after(queue, volume);
    return fmt::format("    volume {} {{ # {}\n"
                       "        device {};\n"
                       "        meta-disk internal;\n"
                       "{}"
                       "    }}\n",
                       volume.number, volume.name, volume.device,
                       after.empty() ? ""
                                     : fmt::format("        disk {{\n    {}        }}\n", after));
}

/// The disks of one member.
std::string disks_on(const Lun& lun, std::string_view node) {
    std::string out;
    for (const Volume& volume : lun.volumes) {
        const auto copy = std::find_if(volume.replicas.begin(), volume.replicas.end(),
                                       [&](const Replica& each) { return each.node == node; });
        const std::string disk = copy == volume.replicas.end() ? "none" : drbd_path(copy->disk);
        out += lun.has_named_volumes() ? fmt::format("        volume {} {{\n"
                                                     "            disk {};\n"
                                                     "        }}\n",
                                                     volume.number, disk)
                                       : fmt::format("        device {};\n"
                                                     "        disk {};\n",
                                                     volume.device, disk);
    }
    return out;
}

std::string host_section(const Topology& topology, const Lun& lun, const Node& node) {
    std::string out = fmt::format("    on {} {{\n", node.name);
    if (is_nine(lun)) {
        out += fmt::format("        node-id {};\n", topology.drbd_node_id(lun, node.name));
    }
    out += disks_on(lun, node.name);
    if (lun.mirror.paths.empty()) {
        out += fmt::format("        address {};\n",
                           endpoint(replication_address(node), lun.mirror.port));
    }
    if (!lun.has_named_volumes() && lun.has_replica_on(node.name)) {
        out += "        meta-disk internal;\n";
    }
    return out + "    }\n";
}

/// A tiebreaker has nothing that could go stale, so no write waits for its fencing.
std::string connection_section(const Lun& lun, const Node& one, const Node& other) {
    const auto host = [&](const Node& node, const std::string& address) {
        return fmt::format("        host {} address {};\n", node.name,
                           endpoint(address, lun.mirror.port));
    };
    std::string out = "    connection {\n";
    if (lun.mirror.paths.empty()) {
        out += host(one, replication_address(one)) + host(other, replication_address(other));
    }
    for (const MirrorPath& path : lun.mirror.paths) {
        out += fmt::format("        path {{\n    {}    {}        }}\n",
                           host(one, path.at(one.name)), host(other, path.at(other.name)));
    }
    if (!lun.has_replica_on(one.name) || !lun.has_replica_on(other.name)) {
        out += "        net {\n"
               "            fencing dont-care;\n"
               "        }\n";
    }
    return out + "    }\n";
}

/// Two hosts with one address each are connected without a word.
std::string connection_sections(const Lun& lun, const std::vector<const Node*>& nodes) {
    std::string out;
    if (nodes.size() <= 2 && lun.mirror.paths.empty()) {
        return out;
    }
    for (std::size_t one = 0; one < nodes.size(); ++one) {
        for (std::size_t other = one + 1; other < nodes.size(); ++other) {
            out += connection_section(lun, *nodes[one], *nodes[other]);
        }
    }
    return out;
}

/// A resync requests at most half of the buffers, of 4 KiB each, in every 100 ms.
std::int64_t buffers_for(std::int64_t rate_mib) {
    return std::clamp<std::int64_t>(64 * rate_mib, 8000, 131072);
}

std::string net_section(const Topology& topology, const Lun& lun, const std::string& secret) {
    std::string out = fmt::format("    net {{\n"
                                  "        protocol {};\n"
                                  "        ping-int {};\n"
                                  "        ping-timeout {};\n"
                                  "        timeout 15;\n"
                                  "        connect-int 3;\n"
                                  "        ko-count 7;\n"
                                  "        after-sb-0pri discard-zero-changes;\n"
                                  "        after-sb-1pri consensus;\n"
                                  "        after-sb-2pri disconnect;\n"
                                  "        rr-conflict disconnect;\n"
                                  "        verify-alg sha256;\n"
                                  "        csums-alg sha256;\n"
                                  "        csums-after-crash-only yes;\n"
                                  "        max-buffers {};\n"
                                  "        max-epoch-size 8000;\n",
                                  lun.mirror.protocol, drbd_ping_interval_s, drbd_ping_timeout_ds,
                                  buffers_for(share_of_wire(topology, lun)));
    if (is_nine(lun)) {
        out += fencing(lun);
    }
    if (!capabilities_of(lun).fails_over) {
        out += "        allow-two-primaries yes;\n";
    }
    if (lun.mirror.protocol == "A") {
        // Rather behind and known to be so than writes that wait for the link.
        out += "        sndbuf-size 10M;\n        on-congestion pull-ahead;\n"
               "        congestion-fill 8M;\n";
    }
    if (!secret.empty()) {
        out +=
            fmt::format("        cram-hmac-alg sha256;\n        shared-secret \"{}\";\n", secret);
    }
    if (lun.mirror.integrity) {
        out += "        data-integrity-alg crc32c;\n";
    }
    return out + "    }\n";
}

std::string handlers_section(const Lun& lun, const std::string& handler) {
    std::string out = "    handlers {\n";
    if (is_nine(lun)) {
        out += fmt::format("        unfence-peer \"{} unfence-peer\";\n", handler);
    }
    for (const char* event : {"fence-peer", "after-resync-target", "split-brain",
                              "initial-split-brain", "pri-lost-after-sb", "out-of-sync"}) {
        out += fmt::format("        {0} \"{1} {0}\";\n", event, handler);
    }
    return out + "    }\n";
}

} // namespace

std::int64_t resync_buffers_mib(const Topology& topology, const Node& node) {
    constexpr std::int64_t buffers_per_mib = 256;
    std::int64_t buffers = 0;
    std::map<Members, std::int64_t> in_turn;
    for (const Lun& lun : topology.luns) {
        if (!lun.has_replica_on(node.name)) {
            continue;
        }
        const std::int64_t own = buffers_for(share_of_wire(topology, lun));
        if (is_nine(lun)) { // its volumes share those of the connection
            buffers += own;
        } else {
            std::int64_t& largest = in_turn[members_of(lun)];
            largest = std::max(largest, own);
        }
    }
    for (const auto& [members, largest] : in_turn) {
        buffers += largest;
    }
    return (buffers + buffers_per_mib - 1) / buffers_per_mib;
}

std::string render_drbd_resource(const Topology& topology, const Lun& lun,
                                 const std::string& handler) {
    return render_drbd_resource(topology, lun, handler, {});
}

std::string render_drbd_resource(const Topology& topology, const Lun& lun,
                                 const std::string& handler, const std::string& secret) {
    std::string out = fmt::format("# /etc/drbd.d/{0}.res: LUN {0} of cluster {1}. Written by "
                                  "twinsite render; change the topology instead.\n"
                                  "resource {0} {{\n",
                                  lun.name, topology.cluster);
    out += is_nine(lun) ? options_section(lun) : "";
    out += net_section(topology, lun, secret) + disk_section(topology, lun) +
           handlers_section(lun, handler);
    if (lun.has_named_volumes()) {
        const ResyncQueue queue = resync_queue(topology, lun);
        for (const Volume& volume : lun.volumes) {
            out += volume_section(queue, volume);
        }
    }
    std::vector<const Node*> nodes;
    for (const std::string& member : lun.members()) {
        if (const Node* node = topology.node(member)) { // else lib/config refuses the topology
            nodes.push_back(node);
            out += host_section(topology, lun, *node);
        }
    }
    return out + connection_sections(lun, nodes) + "}\n";
}

} // namespace twinsite::site
