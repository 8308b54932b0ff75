#include "lib/deploy/subnet.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/requirements.hpp>
#include <twinsite/domain/source.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::deploy {

namespace {

/// Collects the problems of one host, each once, with the first LUN or VM that is affected.
class HostRequirements {
public:
    HostRequirements(const site::Node& node, const NodeReport& report, std::vector<Check>& checks)
        : node_(node)
        , report_(report)
        , host_(report.inventory)
        , checks_(checks) {}

    void of_lun(const site::Lun& lun) {
        const std::string subject = "LUN " + lun.name;
        if (lun.has_member(node_.name)) {
            drbd_version(subject, lun.mirror.drbd);
            drbd_tools(subject, lun.mirror.drbd);
        }
        if (!lun.has_replica_on(node_.name) || !site::capabilities_of(lun).iscsi) {
            return;
        }
        if (lun.target.implementation == "tgt" && host_.lacks_tgt) {
            add(subject, Verdict::error, "tgt is not installed: install the package tgt");
        }
        for (const site::Portal& portal : lun.portals()) {
            const auto is_portal = [&](const HostAddress& own) {
                return same_ip(own.ip, portal.ip);
            };
            if (portal.node == node_.name && knows_interfaces(subject) &&
                std::ranges::none_of(addresses_of(host_), is_portal)) {
                add(subject, Verdict::error,
                    fmt::format("no interface has the portal address {}: add it to this node's "
                                "network configuration, or correct it",
                                portal.ip));
            }
        }
        for (const site::Address& address : lun.addresses()) {
            if (!address.nic.empty()) {
                interface(subject, address.nic, false);
            } else if (knows_interfaces(subject) && !address_next_to(host_, address.ip)) {
                add(subject, Verdict::warning,
                    fmt::format(
                        "no interface is in the network of {}: correct the address, or set \"nic\"",
                        address.ip));
            }
        }
    }

    void of_vm(const site::Vm& vm, const site::Xml& domain) {
        const std::string subject = "VM " + vm.name;
        if (domain.get("type") == "kvm" && host_.cpus > 0 && !host_.kvm) {
            add(subject, Verdict::warning,
                "/dev/kvm does not exist, so KVM guests cannot start here: enable virtualization "
                "in the firmware");
        }
        const site::Xml* devices = domain.child("devices");
        if (devices == nullptr) {
            return;
        }
        for (const site::Xml& device : devices->children) {
            const domain::Source source = domain::source_of(device);
            if (!source.present) {
                continue;
            }
            if (device.name == "interface" && device.get("type") == "bridge") {
                interface(subject, domain::uplink_of(device).bridge, true);
            } else if (device.name == "interface" && device.get("type") == "direct") {
                interface(subject, domain::uplink_of(device).device, false);
            } else if (source.is_iscsi() && host_.lacks_qemu_iscsi) {
                add(subject, Verdict::error,
                    "QEMU has no iSCSI driver: install the package qemu-block-extra, or use a "
                    "multipath LUN");
            }
        }
    }

private:
    void add(const std::string& subject, Verdict verdict, const std::string& text) {
        if (reported_.insert(text).second) {
            checks_.push_back({node_.name, subject, verdict, text});
        }
    }

    [[nodiscard]] std::string version_of(const std::string& program) const {
        const auto found = report_.versions.find(program);
        return found == report_.versions.end() ? "" : found->second;
    }

    /// Earlier releases do not report them.
    void drbd_tools(const std::string& subject, const std::string& wanted) {
        const std::string version = version_of("drbd-utils");
        const auto parts = split(version, ".");
        const auto number = [&](std::size_t at) {
            return at < parts.size() ? parse_integer(parts[at], 0, INT32_MAX).value_or(0) : 0;
        };
        if (version.empty() && report_.versions.contains("drbd-utils")) {
            add(subject, Verdict::error, "drbdadm is missing: install the package drbd-utils");
        } else if (!version.empty() && wanted == "9" &&
                   (number(0) < 9 || (number(0) == 9 && number(1) < 22))) {
            add(subject, Verdict::error,
                fmt::format("drbd-utils {} is too old for DRBD 9: install drbd-utils 9.22 or later",
                            version));
        }
    }

    void drbd_version(const std::string& subject, const std::string& wanted) {
        const auto fits = [&](const std::string& version) {
            return version.empty() || version.starts_with(wanted + ".");
        };
        const std::string installed = version_of("DRBD");
        if (fits(installed)) {
            if (const std::string loaded = version_of("loaded DRBD"); !fits(loaded)) {
                add(subject, Verdict::error,
                    fmt::format("DRBD {} is loaded, but the topology specifies {}: reboot this "
                                "node to load the installed module",
                                loaded, wanted));
            }
            return;
        }
        // During an upgrade to DRBD 9, a running node has the new module on disk only.
        const bool upgrading = report_.cluster_runs && wanted != "9";
        add(subject, upgrading ? Verdict::warning : Verdict::error,
            fmt::format("the topology specifies DRBD {}, but the installed module is {}: correct "
                        "\"drbd\", or install that version",
                        wanted, installed));
    }

    bool knows_interfaces(const std::string& subject) {
        if (!host_.interface_error.empty()) {
            add(subject, Verdict::warning,
                "the interfaces were not checked: " + host_.interface_error);
        }
        return host_.cpus > 0 && host_.interface_error.empty();
    }

    void interface(const std::string& subject, std::string_view name, bool bridge) {
        if (!knows_interfaces(subject)) {
            return;
        }
        std::vector<std::string> others;
        for (const Interface& each : host_.interfaces) {
            if (bridge && !each.bridge) {
                continue;
            }
            if (each.name == name || std::ranges::count(each.alternative_names, name) > 0) {
                return;
            }
            others.push_back(each.name);
        }
        add(subject, Verdict::error,
            fmt::format(
                "there is no {} {} (found: {}): create it on this node, or correct the name",
                bridge ? "bridge" : "interface", printable(name),
                others.empty() ? "none" : printable(join(others, ", "), 100)));
    }

    const site::Node& node_;
    const NodeReport& report_;
    const Inventory& host_;
    std::vector<Check>& checks_;
    std::set<std::string> reported_;
};

bool may_host(const site::Topology& topology, const site::Node& node, const site::Vm& vm) {
    return node.compute && std::ranges::none_of(topology.luns, [&](const site::Lun& lun) {
               return !site::capabilities_of(lun).fails_over && !lun.has_replica_on(node.name) &&
                      std::ranges::count(vm.luns, lun.name) > 0;
           });
}

/// A LUN's own address may not be up yet, so a replica's address in its network is tried instead.
bool is_in_iscsi_network(const site::Lun& lun, const std::string& ip) {
    return std::ranges::any_of(lun.addresses(), [&](const site::Address& address) {
        const std::int64_t customary = address.ip.find(':') == std::string::npos ? 24 : 64;
        return subnet_contains(
            fmt::format("{}/{}", address.ip, address.prefix > 0 ? address.prefix : customary), ip);
    });
}

} // namespace

std::vector<Check> check_requirements(const site::Topology& topology, const Reports& reports,
                                      const std::map<std::string, site::Xml>& domains) {
    std::vector<Check> checks;
    for (const auto& [name, report] : reports) {
        const site::Node& node = *topology.node(name);
        if (report.protocol == 1) {
            checks.push_back(
                {name, "twinsite", Verdict::warning,
                 "version 0.1.0 does not report interfaces or certificates: upgrade it"});
        }
        HostRequirements host(node, report, checks);
        for (const site::Lun& lun : topology.luns) {
            host.of_lun(lun);
        }
        for (const site::Vm& vm : topology.vms) {
            if (domains.contains(vm.name) && may_host(topology, node, vm)) {
                host.of_vm(vm, domains.at(vm.name));
            }
        }
    }
    return checks;
}

std::vector<std::string> required_addresses(const site::Topology& topology,
                                            const site::Node& node) {
    std::vector<std::string> all;
    const auto add = [&](const std::string& address) {
        if (!address.empty() && std::ranges::count(all, address) == 0) {
            all.push_back(address);
        }
    };
    for (const site::Node& other : topology.nodes) {
        if (other.name == node.name) {
            continue;
        }
        if (node.remote || other.remote) {
            add(other.cluster_addresses.front());
        } else {
            std::ranges::for_each(other.cluster_addresses, add);
        }
        for (const site::Lun& lun : topology.luns) {
            const bool peers = lun.has_member(node.name) && lun.has_member(other.name);
            if ((peers && lun.mirror.paths.empty()) ||
                (node.compute && lun.has_replica_on(other.name) &&
                 is_in_iscsi_network(lun, other.storage_address))) {
                add(other.storage_address);
            }
            for (const site::Portal& portal : lun.portals()) {
                if (portal.node == other.name && (node.compute || peers)) {
                    add(portal.ip);
                }
            }
            for (const site::MirrorPath& path : lun.mirror.paths) {
                if (peers && path.contains(other.name)) {
                    add(path.at(other.name));
                }
            }
        }
        if (node.compute && other.compute) {
            add(other.migration_address);
        }
    }
    return all;
}

} // namespace twinsite::deploy
