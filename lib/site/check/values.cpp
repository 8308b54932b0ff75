#include "lib/site/check/values.hpp"

#include "lib/site/model/drbd_syntax.hpp"

#include <twinsite/base/canonical.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/value_rules.hpp>
#include <twinsite/site/storage.hpp>

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::site {

namespace {

/// The IPv4 address that the resolver reads in TEXT, or "".
std::string numeric_ipv4(const std::string& text) {
    in_addr address{};
    return ::inet_aton(text.c_str(), &address) != 0 ? ::inet_ntoa(address) : "";
}

class ValueCheck {
public:
    explicit ValueCheck(const Topology& topology)
        : topology_(topology) {}

    std::vector<Finding> run() {
        for (const Node& node : topology_.nodes) {
            check_node(node, "/nodes/" + node.name);
        }
        for (const Pdu& pdu : topology_.pdus) {
            check_host(pdu.address, "/pdus/" + pdu.name + "/address");
        }
        for (const Lun& lun : topology_.luns) {
            const std::string path = "/luns/" + lun.name;
            check_mirror(lun, path);
            check_replication_addresses(lun, path);
            check_service_address(lun.address, path + "/address");
            check_service_address(lun.second_address, path + "/second_address");
            check_portals_and_clients(lun, path + "/target");
            if (!lun.target.chap_secret_file.empty()) {
                apply(value_rules::chap_user(lun.target.chap_user), path + "/target/chap_user",
                      "Use up to 255 printable ASCII characters.");
            }
        }
        check_vms();
        check_corosync();
        check_witness();
        return std::move(findings_);
    }

private:
    const Topology& topology_;
    std::vector<Finding> findings_;
    std::set<std::string> reported_;

    void reject(const std::string& path, std::string problem, std::string_view remedy,
                Severity severity = Severity::error) {
        if (reported_.insert(path).second) {
            findings_.push_back(
                {"value-rejected", severity, path, std::move(problem), std::string(remedy)});
        }
    }

    void apply(const Status& rule, const std::string& path, std::string_view remedy) {
        if (!rule) {
            reject(path, rule.error().message, remedy);
        }
    }

    void check_host(const std::string& host, const std::string& path) {
        if (host.empty()) {
            return;
        }
        // The resolver accepts 10.1 and 10.0.0.010, so such a cluster may be running.
        if (ip_bytes(host).empty() && !numeric_ipv4(host).empty()) {
            reject(path, fmt::format("\"{}\" is read as {}", host, numeric_ipv4(host)),
                   "Write four decimal numbers without leading zeros.", Severity::warning);
        }
        apply(value_rules::host(host), path, "Specify the host's IP address or DNS name.");
    }

    void check_node(const Node& node, const std::string& path) {
        for (std::size_t i = 0; i < node.cluster_addresses.size(); ++i) {
            check_host(node.cluster_addresses[i], fmt::format("{}/addresses/cluster/{}", path, i));
        }
        check_host(node.storage_address, path + "/addresses/storage");
        check_host(node.migration_address, path + "/addresses/migration");
        if (node.bmc) {
            check_host(node.bmc->address, path + "/power/0/bmc");
        }
        if (node.id > UINT16_MAX) {
            reject(path + "/id", "Corosync's knet transport supports node IDs up to 65535",
                   "Choose a lower ID.");
        }
    }

    void check_corosync() {
        std::map<std::size_t, std::string> first_on_link;
        for (const Node& node : topology_.nodes) {
            for (std::size_t link = 0; !node.remote && link < node.cluster_addresses.size();
                 ++link) {
                const std::string& address = node.cluster_addresses[link];
                if (ip_bytes(address).empty() && numeric_ipv4(address).empty()) {
                    continue;
                }
                const std::string& first = first_on_link.emplace(link, address).first->second;
                if (numeric_ipv4(first).empty() != numeric_ipv4(address).empty()) {
                    reject(fmt::format("/nodes/{}/addresses/cluster/{}", node.name, link),
                           fmt::format("Corosync link {} mixes IPv4 and IPv6: {} and {}", link,
                                       first, address),
                           "List the networks in the same order on every node.");
                }
            }
        }
        constexpr std::size_t longest_key_path = 497; // a line of corosync.conf has 510 characters
        const Wire& wire = topology_.wire;
        if (wire.encryption && (wire.key_file.empty() || wire.key_file.size() > longest_key_path)) {
            reject("/corosync/key_file",
                   fmt::format("Corosync needs a key file whose path has 1 to {} characters",
                               longest_key_path),
                   "Omit \"key_file\" to use the default.");
        }
    }

    void check_witness() {
        check_host(topology_.witness, "/witness/address");
        check_host(topology_.arbitration.host, "/witness/host");
        const auto& urls = topology_.arbitration.urls;
        for (std::size_t i = 0; i < urls.size(); ++i) {
            const std::string path = fmt::format("/witness/etcd/{}", i);
            if (const auto url = value_rules::witness_url(urls[i])) {
                check_host(url->host, path);
            } else {
                reject(path, url.error().message, "Specify the client URL of the etcd member.");
            }
        }
    }

    /// Quotes do not help: the fence handler runs on the output of "drbdadm dump", which drops
    /// them.
    void check_drbd_name(const Lun& lun, const std::string& name, const std::string& path) {
        if (is_drbd_token(name, lun.mirror.drbd)) {
            reject(path,
                   fmt::format("DRBD {} reads the name \"{}\" as a keyword or a number",
                               lun.mirror.drbd, name),
                   "Choose another name.");
        }
    }

    void check_mirror(const Lun& lun, const std::string& path) {
        apply(value_rules::drbd_resource_name(lun.name), path, "Choose another name.");
        check_drbd_name(lun, lun.name, path);
        for (const std::string& member : lun.members()) {
            check_drbd_name(lun, member, "/nodes/" + member);
            const std::string short_name = to_lower(member.substr(0, member.find('.')));
            if (lun.mirror.drbd == "9" && short_name.size() < member.size() &&
                std::ranges::count(lun.members(), short_name, to_lower) > 0) {
                reject("/nodes/" + member,
                       fmt::format("DRBD 9 treats {} and {} as one host", member, short_name),
                       "Rename one of them.");
            }
        }
        if (const std::string& window = lun.mirror.verify_window; !window.empty()) {
            apply(value_rules::time_window(window).map([](auto) {}), path + "/mirror/verify_window",
                  "Correct the times.");
        }
        if (lun.mirror.max_behind_mib > INT32_MAX) {
            reject(path + "/mirror/max_behind_mib",
                   fmt::format("the mirror agent accepts at most {}", INT32_MAX),
                   "Specify MiB, or 0 for no limit.");
        }
        for (const Volume& volume : lun.volumes) {
            check_volume(lun, volume);
        }
    }

    void check_volume(const Lun& lun, const Volume& volume) {
        const std::string path = lun.place_of(volume);
        const std::string device = fmt::format("/dev/drbd{}", volume.drbd_minor());
        if (volume.device != device) {
            reject(path + "/device", fmt::format("the kernel does not create {}", volume.device),
                   fmt::format("Write {}.", device));
        }
        for (const Replica& replica : volume.replicas) {
            const std::string where = path + "/nodes/" + replica.node;
            if (replica.disk.size() > longest_drbd_disk) {
                reject(where,
                       fmt::format("DRBD accepts a device path of at most {} characters",
                                   longest_drbd_disk),
                       "Use a shorter name of the device.");
            } else if (canonical_device(replica.disk) == device) {
                reject(where, fmt::format("{} is the DRBD device itself", device),
                       "Specify the disk or logical volume that stores the replica.");
            }
        }
    }

    void check_replication_addresses(const Lun& lun, const std::string& path) {
        for (std::size_t i = 0; i < lun.mirror.paths.size(); ++i) {
            for (const auto& [node, address] : lun.mirror.paths[i]) {
                check_host(address, fmt::format("{}/mirror/paths/{}/{}", path, i, node));
            }
        }
        std::set<std::size_t> families;
        for (const std::string& member : lun.members()) {
            const Node* node = topology_.node(member);
            if (node == nullptr || !lun.mirror.paths.empty()) {
                continue;
            }
            const std::string address = replication_address(*node);
            if (ip_bytes(address).empty()) {
                reject("/nodes/" + member + "/addresses",
                       fmt::format("DRBD needs an IP address, not \"{}\"", printable(address)),
                       "Add \"storage\" with the node's IP address in the replication network.");
            } else {
                families.insert(ip_bytes(canonical_address(address)).size());
            }
        }
        if (families.size() > 1) {
            reject(path + "/mirror", "the replication addresses of its nodes mix IPv4 and IPv6",
                   fmt::format("Give {} \"storage\" addresses of one family.",
                               join(lun.members(), ", ")));
        }
    }

    void check_service_address(const Address& address, const std::string& path) {
        if (address.ip.empty()) {
            return;
        }
        for (const Status& rule :
             {value_rules::unicast_address(address.ip), value_rules::portal_address(address.ip),
              value_rules::address_in_subnet(address.ip, static_cast<unsigned>(address.prefix))}) {
            apply(rule, path + "/ip", "Choose an unused address in the storage network.");
        }
        const std::string nic = address.nic.substr(0, address.nic.find(':'));
        const std::string label = nic == address.nic ? "" : address.nic.substr(nic.size() + 1);
        for (const Status& rule :
             {value_rules::network_name(nic), value_rules::address_label(nic, label)}) {
            apply(rule, path + "/nic", "Specify the interface as \"ip link\" shows it.");
        }
    }

    void check_portals_and_clients(const Lun& lun, const std::string& path) {
        for (const Portal& portal : lun.portals()) {
            for (const Status& rule : {value_rules::unicast_address(portal.ip),
                                       value_rules::portal_address(portal.ip)}) {
                apply(rule, fmt::format("{}/portals/{}/{}", path, portal.fabric, portal.node),
                      "Specify the node's own address in this fabric.");
            }
        }
        for (std::size_t i = 0; i < lun.target.clients.size(); ++i) {
            apply(value_rules::chap_user(lun.target.clients[i].chap_user),
                  fmt::format("{}/clients/{}/chap_user", path, i),
                  "Use up to 255 printable ASCII characters.");
        }
        if (lun.has_grants() && (lun.target.grant_port == 3260 ||
                                 (capabilities_of(lun).several_paths &&
                                  std::ranges::any_of(topology_.luns, [&](const Lun& each) {
                                      return each.mirror.port == lun.target.grant_port;
                                  })))) {
            reject(path + "/grant_port", "iSCSI or DRBD uses this port", "Choose another port.");
        }
    }

    void check_vms() {
        for (const Vm& vm : topology_.vms) {
            apply(value_rules::absolute_path(vm.config), "/vms/" + vm.name + "/config",
                  "Omit \"config\" to use the default.");
            if (!vm.guest_check.empty()) {
                apply(value_rules::guest_program(vm.guest_check.front()),
                      "/vms/" + vm.name + "/guest_check/0",
                      "Specify the full path in the guest, like /usr/bin/systemctl or "
                      "C:/Windows/System32/sc.exe.");
            }
        }
        constexpr std::string_view remedy = "Use only letters, digits, '-', '.' and '_'.";
        const Migration& migration = topology_.migration;
        apply(value_rules::uri_component(migration.user), "/migration/user", remedy);
        apply(value_rules::uri_component(migration.network_suffix), "/migration/network_suffix",
              remedy);
    }
};

} // namespace

std::vector<Finding> check_values(const Topology& topology) {
    return ValueCheck(topology).run();
}

} // namespace twinsite::site
