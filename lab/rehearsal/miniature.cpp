#include "lab/rehearsal/miniature.hpp"

#include <twinsite/base/text.hpp>

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace twinsite::lab {

namespace {

using site::Isolation;

constexpr std::int64_t host_mib = 448;     // kernel, Pacemaker and libvirt
constexpr std::int64_t guest_mib = 48;     // a counting guest and its qemu
constexpr std::int64_t other_mib = 768;    // witness, PDUs and wires
constexpr std::int64_t emulator_mib = 256; // mostly the translated code of a real guest
constexpr std::int64_t disk_mib = 64;
constexpr std::int64_t most_guests_on_a_disk = 60; // 1 MiB each
constexpr std::size_t most_disks = 15;             // lab/README.md
constexpr std::int64_t most_nodes_on_a_cpu = 3;
constexpr std::int64_t token_ms_per_node = 1250; // of those on one CPU, beyond that
constexpr std::int64_t most_outlets = 128;
constexpr std::int64_t shutdown_s = 3; // the counting guest has no power button
/// RFC 2544: for tests, so in nobody's topology.
constexpr std::string_view spare_network = "198.18.78";

bool is_ipv4(const std::string& text) {
    in_addr parsed{};
    return ::inet_pton(AF_INET, text.c_str(), &parsed) == 1;
}

Status refuse(std::string why) {
    return fail(ErrorKind::conflict, std::move(why));
}

Status check_addresses(const site::Topology& topology) {
    std::vector<std::string> all;
    for (const site::Node& node : topology.nodes) {
        std::ranges::copy(node.addresses(), std::back_inserter(all));
    }
    for (const site::Lun& lun : topology.luns) {
        std::ranges::transform(lun.addresses(), std::back_inserter(all), &site::Address::ip);
    }
    const auto other = std::ranges::find_if_not(all, is_ipv4);
    return other == all.end()
               ? Status()
               : refuse(fmt::format("the lab's networks have IPv4 addresses only, not {}", *other));
}

Status check_storage(const site::Topology& topology) {
    std::map<std::string, std::size_t> disks;
    for (const site::Lun& lun : topology.luns) {
        if (lun.multipath() || lun.is_datastore()) {
            return refuse(fmt::format("{} is a {}, which a rehearsal does not support: remove it "
                                      "and its VMs from a copy of the topology",
                                      lun.name, lun.multipath() ? "multipath LUN" : "datastore"));
        }
        if (lun.members().size() > 2) {
            return refuse(
                fmt::format("{} has three nodes, and the lab's DRBD 8.4 takes two", lun.name));
        }
        for (const std::string& node : lun.members()) {
            if ((disks[node] += lun.volumes.size()) > most_disks) {
                return refuse(fmt::format("{} has more than the {} disks of a node of the lab: "
                                          "rehearse with some of its LUNs",
                                          node, most_disks));
            }
        }
        const auto on_it = [&](const site::Vm& vm) { return vm.luns.front() == lun.name; };
        if (std::ranges::count_if(topology.vms, on_it) > most_guests_on_a_disk) {
            return refuse(fmt::format("{} has more than the {} VMs that a LUN of the lab carries",
                                      lun.name, most_guests_on_a_disk));
        }
    }
    return {};
}

void scale_witness(Miniature& small, Isolation policy) {
    site::Topology& topology = small.topology;
    const std::string spare = fmt::format("{}.1", spare_network);
    if (policy != topology.policy.isolation) {
        topology.witness = policy == Isolation::majority ? spare : "";
    } else if (!topology.witness.empty() && !is_ipv4(topology.witness)) {
        topology.witness = spare;
    }
    topology.policy.isolation = policy;
    topology.arbitration = {};
    if (policy == Isolation::arbitrated) {
        topology.arbitration.urls = {fmt::format("http://{}:2379", spare)};
        small.stand_ins.insert("Under arbitrated the witness is one etcd, without TLS.");
    }
    if (policy != Isolation::keep_home) {
        small.stand_ins.insert("Watchdogs are the kernel's softdog.");
    }
    for (site::Node& node : topology.nodes) {
        node.watchdog = policy == Isolation::keep_home || node.remote ? "" : "/dev/watchdog1";
    }
}

void replace_bmc(Miniature& small, site::Node& node) {
    node.bmc.reset();
    if (!node.power.empty()) {
        small.stand_ins.insert("There are no BMCs: hosts are fenced by their outlets at once.");
        return;
    }
    small.stand_ins.insert("An outlet replaces each BMC. Unlike a BMC, it responds when its host "
                           "has lost power: see twinsite whatif --fail power:NODE.");
    const std::string name = "bmc-" + node.name;
    site::Pdu pdu{.name = name, .site = node.site, .address = {}};
    pdu.snmp.version = "2c";
    small.topology.pdus.push_back(std::move(pdu));
    node.power = {{name, "1"}};
}

/// The simulator knows its outlets by plain numbers.
void number_outlets(Miniature& small, site::Pdu& pdu) {
    std::vector<site::Outlet*> outlets;
    bool plain = true;
    for (site::Node& node : small.topology.nodes) {
        for (site::Outlet& outlet : node.power) {
            if (outlet.pdu == pdu.name) {
                outlets.push_back(&outlet);
                plain = plain && parse_integer(outlet.outlet, 1, most_outlets);
            }
        }
    }
    if (plain) {
        return;
    }
    small.stand_ins.insert(pdu.name + " is an APC whose outlets are numbered from 1.");
    pdu.model = "auto";
    for (std::size_t at = 0; at < outlets.size(); ++at) {
        outlets[at]->outlet = std::to_string(at + 1);
    }
}

void scale_power(Miniature& small) {
    for (site::Node& node : small.topology.nodes) {
        if (node.bmc) {
            replace_bmc(small, node);
        }
    }
    int spare = 1;
    for (site::Pdu& pdu : small.topology.pdus) {
        if (!is_ipv4(pdu.address)) {
            pdu.address = fmt::format("{}.{}", spare_network, ++spare);
        }
        pdu.snmp.secret_file = fmt::format("/etc/twinsite/{}.secret", pdu.name);
        pdu.snmp.priv_secret_file.clear();
        number_outlets(small, pdu);
    }
}

void scale_luns(Miniature& small) {
    small.topology.drbd.clear();
    std::string nic; // the storage network is one wire
    for (site::Lun& lun : small.topology.luns) {
        if (lun.mirror.drbd != "8.4") {
            small.stand_ins.insert("DRBD 8.4 with one path replaces DRBD 9.");
        }
        lun.mirror.drbd = "8.4";
        lun.mirror.paths.clear();
        lun.mirror.secret_file.clear();
        site::Target open;
        open.iqn = lun.target.iqn;
        if (lun.target != open || !lun.second_address.ip.empty()) {
            small.stand_ins.insert("Targets use LIO, have one address, and accept any initiator.");
        }
        lun.target = open;
        lun.second_address = {};
        nic = nic.empty() ? lun.address.nic : nic;
        lun.address.nic = lun.address.nic.empty() ? "" : nic;
        for (site::Volume& volume : lun.volumes) {
            volume.size_mib = disk_mib;
        }
    }
}

void scale_vms(Miniature& small) {
    if (small.topology.xen()) {
        small.stand_ins.insert("QEMU replaces Xen.");
        small.topology.hypervisor = "kvm";
    }
    for (site::Vm& vm : small.topology.vms) {
        if (vm.disks().size() > 1) {
            small.stand_ins.insert("A VM with several disks writes to its first one only.");
        }
        const auto lun = std::ranges::find(small.topology.luns, vm.luns.front(), &site::Lun::name);
        if (lun->has_named_volumes() && vm.disks().front() == lun->name) {
            vm.volumes.push_back(lun->name + "/" + lun->volumes.front().name);
        }
        vm.config = fmt::format("/etc/twinsite/vm/{}.xml", vm.name);
        vm.shutdown_timeout = shutdown_s;
        vm.monitor_scripts.clear();
        vm.guest_check.clear();
        if (!vm.restart_on_failure) {
            small.stand_ins.insert(
                "VMs with \"on_failure\": \"stop\" are restarted like the others.");
            vm.restart_on_failure = true;
        }
    }
    small.topology.migration = {};
    small.topology.migration.transport = "tcp";
}

/// When the smaller site has to run all of them, and has lost a host as well.
std::int64_t most_guests_on_a_host(const site::Topology& topology) {
    std::int64_t hosts = std::ssize(topology.nodes);
    for (const std::string& site : topology.sites) {
        const auto there = [&](const auto& node) { return node.compute && node.site == site; };
        hosts = std::min<std::int64_t>(hosts, std::ranges::count_if(topology.nodes, there));
    }
    hosts = std::max<std::int64_t>(1, hosts - 1);
    return std::max<std::int64_t>(4, (std::ssize(topology.vms) + hosts - 1) / hosts);
}

/// Their images lie one after the other behind the counters (lab/twinsite_lab/real_guest.py).
Status add_real_guests(Miniature& small, const GuestImage& image) {
    site::Topology& topology = small.topology;
    for (const std::string& name : image.vms) {
        const auto vm = std::ranges::find(topology.vms, name, &site::Vm::name);
        if (vm == topology.vms.end()) {
            return fail(ErrorKind::invalid_config, "there is no VM " + printable(name));
        }
        site::Lun& lun = *std::ranges::find(topology.luns, vm->luns.front(), &site::Lun::name);
        const auto its = std::ranges::find_if(lun.volumes, [&](const site::Volume& volume) {
            return vm->disks().front() == lun.name + "/" + volume.name;
        });
        // And room for DRBD's metadata.
        (its == lun.volumes.end() ? lun.volumes.front() : *its).size_mib +=
            image.size_mib + image.size_mib / 1024 + 1;
        small.images_mib += image.size_mib * std::ssize(lun.members());
    }
    small.node_mib += (image.memory_mib + emulator_mib) *
                      std::min(std::ssize(image.vms), most_guests_on_a_host(topology));
    small.stand_ins.insert(fmt::format("{} boot{} {} with {} MiB and an emulated CPU: slowly.",
                                       join(image.vms, ", "), image.vms.size() == 1 ? "s" : "",
                                       image.file.filename().string(), image.memory_mib));
    return {};
}

} // namespace

std::int64_t Miniature::needed_mib() const {
    return node_mib * std::ssize(topology.nodes) + other_mib;
}

void allow_for_cpus(Miniature& small, unsigned cpus) {
    const std::int64_t nodes = std::ssize(small.topology.nodes);
    const std::int64_t crowd = nodes / std::max(cpus, 1U);
    std::int64_t& token_ms = small.topology.wire.token_ms;
    if (crowd > most_nodes_on_a_cpu && token_ms < crowd * token_ms_per_node) {
        token_ms = crowd * token_ms_per_node;
        small.stand_ins.insert(fmt::format("{} nodes share {} CPUs, so Corosync's token is {} ms: "
                                           "failures are detected later than on your cluster.",
                                           nodes, cpus, token_ms));
    }
}

Result<Miniature> scale_down(const site::Topology& real, Isolation policy,
                             const std::optional<GuestImage>& image) {
    if (real.vms.empty() ||
        std::ranges::any_of(real.vms, [](const site::Vm& vm) { return vm.luns.empty(); })) {
        return fail(ErrorKind::conflict, "a rehearsal is judged by what VMs write: it needs VMs, "
                                         "and each of them a LUN");
    }
    TRY(check_addresses(real));
    TRY(check_storage(real));
    Miniature small{real, host_mib + guest_mib * most_guests_on_a_host(real)};
    small.topology.wire.key_file = site::Wire().key_file;
    scale_witness(small, policy);
    scale_power(small);
    scale_luns(small);
    scale_vms(small);
    if (image) {
        TRY(add_real_guests(small, *image));
    }
    small.stand_ins.insert(fmt::format(
        "Each host has {} MiB and each disk {} MiB{}; VMs are placed by the sizes in the file.",
        small.node_mib, disk_mib, image ? " beside its images" : ""));
    small.stand_ins.insert(fmt::format("Each {}VM is a tiny guest that writes on its disk. Real "
                                       "ones take longer to boot and to migrate.",
                                       image ? "other " : ""));
    return small;
}

} // namespace twinsite::lab
