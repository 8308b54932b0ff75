// The mirror of a LUN, from its agent's parameters and DRBD's files.
#include "lib/site/importing/lun_parts.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/topology_fields.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>

namespace twinsite::site::importing {

namespace {

/// "100M" and, in KiB as DRBD counts, "102400"; 0 for what a topology cannot say.
std::int64_t mib_per_second(std::string_view rate) {
    if (rate.empty()) {
        return 0;
    }
    std::int64_t unit = 1;
    if (std::string_view("kKmMgG").find(rate.back()) != std::string_view::npos) {
        const char last = to_lower(rate.substr(rate.size() - 1)).front();
        unit = last == 'g' ? 1024 * 1024 : last == 'm' ? 1024 : 1;
        rate.remove_suffix(1);
    }
    const auto number = parse_integer(rate, 1, 1 << 30);
    const std::int64_t mib = number ? *number * unit / 1024 : 0;
    return mib >= 1 && mib <= 100000 ? mib : 0;
}

/// The FILE of <twinsite/site/topology_fields.hpp> that reads an agent's parameters back.
class ParameterReader {
public:
    explicit ParameterReader(Item& item)
        : item_(item) {}

    void value(std::string_view /*key*/, std::string& text, const Field& field) {
        if (!field.cib.empty()) {
            text = item_.take(field.cib);
        }
    }
    /// What is no number stays in the item, and is reported as left over.
    void value(std::string_view /*key*/, std::int64_t& number, const Field& field) {
        const auto said = parse_integer(item_.parameter(field.cib), 0, std::int64_t{1} << 40);
        if (said && !field.cib.empty()) {
            number = *said;
            static_cast<void>(item_.take(field.cib));
        }
    }
    void value(std::string_view /*key*/, bool& yes, const Field& field) {
        if (!field.cib.empty()) {
            yes = parse_boolean(item_.take(field.cib)).value_or(yes);
        }
    }
    void value(std::string_view /*key*/, const Disks& /*in DRBD's files*/, const Field& /*field*/) {
    }

    void value(std::string_view /*key*/, const Paths& /*in DRBD's files*/, const Field& /*field*/) {
    }

private:
    Item& item_;
};

/// Whether the topology can call something that.
bool is_name(std::string_view text) {
    const auto fits = [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               c == '-' || c == '_' || c == '.';
    };
    return !text.empty() && text.size() <= 63 &&
           std::string_view("-_.").find(text.front()) == std::string_view::npos &&
           std::all_of(text.begin(), text.end(), fits);
}

class MirrorReader {
public:
    MirrorReader(Working& work, Item& mirror, const DrbdResource* drbd, Lun& lun)
        : work_(work)
        , item_(mirror)
        , drbd_(drbd)
        , lun_(lun) {}

    void run() {
        agent_parameters();
        const auto kept_away = bans();
        if (drbd_ != nullptr) {
            from_files();
        } else {
            from_bans(kept_away);
            work_.not_known(
                fmt::format("/luns/{}/mirror", lun_.name),
                work_.sources.drbd.empty()
                    ? "disks, port and protocol are in the DRBD configuration"
                    : "no DRBD configuration file defines it: disks, port and protocol are missing",
                "Add them, or pass the resource file with --drbd.");
        }
        for (const Replica& replica : lun_.replicas()) {
            for (Node& node : work_.topology.nodes) {
                node.storage = node.storage || node.name == replica.node;
            }
        }
        // Bans that say where the copies are, are said by now.
        for (Preference* each : kept_away) {
            each->placed =
                each->placed || (!lun_.replicas().empty() && !lun_.has_member(each->node));
        }
    }

private:
    Working& work_;
    Item& item_;
    const DrbdResource* drbd_;
    Lun& lun_;
    std::vector<std::string> other_names_; ///< of hosts, where DRBD's are not the cluster's

    void agent_parameters() {
        ParameterReader parameters(item_);
        describe(parameters, MirrorOf{lun_});
        parameters.value({}, work_.topology.policy.failback_delay, {.cib = "failback_delay"});
        static_cast<void>(item_.take("drbdconf")); // where DRBD's files are, not what they say
        static_cast<void>(item_.take("service_addresses")); // follows from the LUN's addresses
        const auto promotable = item_.meta.find("promotable");
        const bool plain =
            item_.clone.empty() ||
            (promotable != item_.meta.end() && !parse_boolean(promotable->second).value_or(true));
        if (plain) {
            work_.not_placed(item_.id, "it is not a promotable clone",
                             "twinsite creates the mirror as a promotable clone; remove the "
                             "existing resource first.");
        }
    }

    /// What keeps the clone away from nodes, in any role.
    std::vector<Preference*> bans() {
        std::vector<Preference*> bans;
        for (const std::string& id : {item_.id, item_.clone}) {
            const auto found = work_.preferences_of.find(id);
            if (found == work_.preferences_of.end()) {
                continue;
            }
            for (const std::size_t index : found->second) {
                Preference& each = work_.preferences[index];
                if (each.score == -infinity && !each.promoted && each.times.empty()) {
                    bans.push_back(&each);
                }
            }
        }
        return bans;
    }

    void from_bans(const std::vector<Preference*>& bans) {
        std::vector<const Node*> nodes;
        for (const Node& node : work_.topology.nodes) {
            if (std::none_of(bans.begin(), bans.end(),
                             [&](const Preference* each) { return each->node == node.name; })) {
                nodes.push_back(&node);
            }
        }
        if (nodes.size() == 2) {
            for (const Node* node : nodes) {
                lun_.volumes.front().replicas.push_back({node->name, ""});
            }
            return;
        }
        work_.not_known(
            fmt::format("/luns/{}/mirror/nodes", lun_.name),
            fmt::format("{} nodes may run the mirror, but exactly two must hold the data",
                        nodes.size()),
            "Specify the two nodes, or pass the resource file with --drbd.");
    }

    [[nodiscard]] const Node* node_of(const DrbdHost& host) const {
        if (!host.name.empty()) {
            return node_called(work_.topology, host.name);
        }
        const auto& nodes = work_.topology.nodes;
        const auto found = std::find_if(nodes.begin(), nodes.end(), [&](const Node& node) {
            const auto& addresses = node.cluster_addresses;
            return std::find(addresses.begin(), addresses.end(), host.address) != addresses.end();
        });
        return found == nodes.end() ? nullptr : &*found;
    }

    /// As twinsite would write it. Any other would need new metadata, or another node.
    [[nodiscard]] bool is_third(const DrbdHost& host) const {
        const std::string protocol = drbd_->option("net protocol");
        const auto others =
            std::count_if(drbd_->hosts.begin(), drbd_->hosts.end(), [&](const DrbdHost& each) {
                return each.has_copy() && each.node_id != 2 && node_of(each) != node_of(host);
            });
        return drbd_->hosts.size() == 3 && others == 2 && host.node_id == 2 &&
               node_of(host) != nullptr && !item_.is_promoted_twice() &&
               (protocol.empty() || protocol == "C");
    }

    void tiebreaker(const DrbdHost& host) {
        lun_.mirror.tiebreaker = node_of(host)->name;
        storage_address(lun_.mirror.tiebreaker, host.address);
        for (Preference& each : work_.preferences) {
            each.placed =
                each.placed || (each.resource == item_.clone && each.promoted &&
                                each.score == -infinity && each.node == lun_.mirror.tiebreaker);
        }
    }

    void from_files() {
        std::vector<const DrbdHost*> copies;
        for (const DrbdHost& host : drbd_->hosts) {
            if (host.has_copy()) {
                copies.push_back(&host);
            } else if (is_third(host)) {
                tiebreaker(host);
            } else {
                work_.means_less(
                    subject(),
                    "a diskless member (disk none) is imported only as the tiebreaker for two "
                    "replicas, and must be a cluster node with node-id 2",
                    "The witness and fencing replace it; see docs/admin/isolation.md.");
            }
        }
        volumes(copies.empty() ? drbd_->hosts : std::vector{*copies.front()});
        version();
        lun_.mirror.protocol = drbd_->option("net protocol");
        lun_.mirror.protocol = lun_.mirror.protocol.empty() ? "C" : lun_.mirror.protocol;
        const std::string integrity = drbd_->option("net data-integrity-alg");
        lun_.mirror.integrity = !integrity.empty() && integrity != "none";
        lun_.mirror.resync_mib = resync_rate().value_or(lun_.mirror.resync_mib);
        lun_.mirror.al_extents =
            parse_integer(drbd_->option("disk al-extents"), 67, 6433).value_or(0);
        const auto third = std::stable_partition(
            copies.begin(), copies.end(), [&](const DrbdHost* host) { return !is_third(*host); });
        if (third - copies.begin() != 2) {
            lun_.mirror.port = copies.empty() ? 0 : copies.front()->port;
            work_.not_known(
                fmt::format("/luns/{}/mirror/nodes", lun_.name),
                fmt::format("DRBD keeps {} cop{} of it; a LUN has one in each site, and optionally "
                            "a third with node-id 2",
                            copies.size(), copies.size() == 1 ? "y" : "ies"),
                "Specify two nodes, and remove the others from the DRBD configuration.");
            return;
        }
        for (const DrbdHost* host : copies) {
            replica(*host);
        }
        if (!in_one_site()) {
            numbers(copies);
        }
        if (!other_names_.empty()) {
            work_.means_less(
                subject(),
                fmt::format(
                    "DRBD uses the host names {}; the generated file uses the cluster node names",
                    join(other_names_, " and ")),
                "The node names must match the output of \"uname -n\" on each host.");
        }
        if (drbd_->by_linstor) {
            work_.means_less(
                subject(), "LINSTOR manages its configuration file and would overwrite twinsite's",
                "Remove the resource from LINSTOR before you use the generated file.");
        }
    }

    /// Each wants a file of its own, and many files can be read by both.
    void version() {
        const std::string said = drbd_->version();
        const int loaded = work_.sources.drbd_module;
        lun_.mirror.drbd = said == "9" || loaded >= 9 ? "9" : "8.4";
        if (said.empty() && loaded == 0) {
            work_.not_known(
                fmt::format("/luns/{}/mirror/drbd", lun_.name),
                "its file is valid for both DRBD 8.4 and 9; assuming 8.4",
                "Set \"9\" if /proc/drbd reports that version: the generated files differ.");
        }
    }

    [[nodiscard]] bool in_one_site() {
        const auto& copies = lun_.replicas();
        const std::string site = copies.empty() ? "" : work_.site_of(copies.front().node);
        const bool one =
            copies.size() == 2 && !site.empty() && site == work_.site_of(copies.back().node);
        if (one) {
            work_.not_known(
                fmt::format("/luns/{}/mirror/nodes", lun_.name),
                fmt::format("both replicas are in the site {}; a LUN needs one in each site", site),
                "Move a replica to the other site first, or leave the LUN out of the topology.");
        }
        return one;
    }

    /// DRBD 9 attaches no copy whose metadata have another number than its file.
    void numbers(const std::vector<const DrbdHost*>& copies) {
        for (const DrbdHost* host : copies) {
            const Node* node = node_of(*host);
            const auto& sites = work_.topology.sites;
            const auto site =
                node == nullptr ? sites.end() : std::find(sites.begin(), sites.end(), node->site);
            if (host->node_id != DrbdHost::no_id && site != sites.end() && !is_third(*host) &&
                host->node_id != site - sites.begin()) {
                return work_.in_the_way(
                    subject(),
                    fmt::format("its replicas have node-id {} and {} in their metadata, but "
                                "twinsite uses {}: DRBD would not attach them",
                                copies[0]->node_id, copies[1]->node_id,
                                "0 in the first site, 1 in the second"),
                    "Remove the LUN from the topology, or move its data to a new LUN.");
            }
        }
    }

    /// Those of the first of HOSTS: all have the same. DRBD has no names for them, so they get
    /// those of their disks.
    void volumes(const std::vector<DrbdHost>& hosts) {
        if (hosts.empty()) {
            return;
        }
        const auto& all = hosts.front().volumes;
        const bool only = all.size() == 1 && all.contains(0);
        std::set<std::string> names;
        lun_.volumes.clear();
        for (const auto& [number, disk] : all) {
            Volume& volume = lun_.volumes.emplace_back();
            volume.device = disk.device;
            if (!only) {
                volume.number = number;
                volume.name = disk.disk.substr(disk.disk.rfind('/') + 1);
                if (!is_name(volume.name) || !names.insert(volume.name).second) {
                    volume.name = fmt::format("volume{}", number);
                }
            }
        }
    }

    /// Twinsite's own files say the rate of a free wire as c-max-rate, others mostly as
    /// resync-rate.
    [[nodiscard]] std::optional<std::int64_t> resync_rate() const {
        const bool ours =
            drbd_->option("handlers fence-peer").find("drbd-handler") != std::string::npos;
        const std::vector<const char*> names =
            ours ? std::vector{"disk c-max-rate"}
                 : std::vector{"disk resync-rate", "disk c-max-rate"};
        for (const char* name : names) {
            if (const std::int64_t rate = mib_per_second(drbd_->option(name)); rate > 0) {
                return rate;
            }
        }
        return std::nullopt;
    }

    [[nodiscard]] std::string subject() const {
        return fmt::format("DRBD resource {}", printable(lun_.name));
    }

    void replica(const DrbdHost& host) {
        if (host.port != 0 && lun_.mirror.port != 0 && lun_.mirror.port != host.port) {
            work_.means_less(
                subject(), "its hosts listen on different ports; a LUN uses the same port on both",
                "The first port was imported; make sure that it is free on both hosts.");
        } else if (host.port != 0) {
            lun_.mirror.port = host.port;
        }
        const Node* node = node_of(host);
        if (node == nullptr) {
            work_.not_known(fmt::format("/luns/{}/mirror/nodes", lun_.name),
                            fmt::format("the DRBD host {} is not a cluster node",
                                        printable(host.name.empty() ? host.address : host.name)),
                            "Specify the node that holds this replica.");
            return;
        }
        if (!host.name.empty() && node->name != host.name) {
            other_names_.push_back(printable(host.name));
        }
        if (lun_.has_replica_on(node->name)) {
            work_.not_known(fmt::format("/luns/{}/mirror/nodes", lun_.name),
                            fmt::format("two DRBD hosts map to the node {}", node->name),
                            "Specify the node that holds the other replica.");
            return;
        }
        auto volume = lun_.volumes.begin();
        for (const auto& [number, disk] : host.volumes) {
            volume->replicas.push_back({node->name, disk.disk});
            ++volume;
        }
        storage_address(node->name, host.address);
    }

    /// A node has one address for storage; the first cluster address when it states none.
    void storage_address(const std::string& name, const std::string& address) {
        for (Node& node : work_.topology.nodes) {
            if (node.name != name || address.empty()) {
                continue;
            }
            const std::string first =
                node.cluster_addresses.empty() ? std::string{} : node.cluster_addresses.front();
            const std::string known = node.storage ? node.storage_address : address;
            const std::string mine = address == first ? std::string{} : address;
            if (node.storage && known != mine) {
                work_.means_less(subject(),
                                 "it replicates over a different address than the node's other "
                                 "mirrors; a node has only one storage address",
                                 "Set \"storage\" to the address that all mirrors should use.");
            } else {
                node.storage_address = mine;
            }
        }
    }
};

} // namespace

bool is_device_of(std::string_view path, std::string_view name, const DrbdResource* drbd) {
    constexpr std::string_view prefix = "/dev/drbd";
    if (const std::string named = names_resource(path); !named.empty()) {
        return named == name &&
               (path.ends_with("/" + named) ||
                (drbd == nullptr ? path.ends_with("/0") : drbd->volume_at(path).has_value()));
    }
    const bool numbered = path.starts_with(prefix) &&
                          parse_integer(path.substr(prefix.size()), 0, 1048575).has_value();
    return drbd != nullptr ? drbd->is_device(path) : numbered;
}

void read_mirror(Working& work, Item& mirror, const DrbdResource* drbd, Lun& lun) {
    MirrorReader(work, mirror, drbd, lun).run();
}

} // namespace twinsite::site::importing
