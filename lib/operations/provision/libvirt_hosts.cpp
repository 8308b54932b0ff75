// Requests to libvirt on the compute hosts.
#include "lib/operations/provision/vm_design.hpp"
#include "lib/operations/provision/xen_device_model.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/scsi_identity.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/site/domain_edit.hpp>
#include <twinsite/site/host_capabilities.hpp>
#include <twinsite/site/xen.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

// The first request makes libvirt start and probe QEMU.
constexpr Milliseconds libvirt_timeout{300000};
constexpr Milliseconds libvirt_ssh_timeout = libvirt_timeout + Milliseconds(30000);

deploy::Errand libvirt_request(const char* program, std::vector<std::string> argv,
                               std::string input = {}, const std::string& uri = "qemu:///system") {
    argv.insert(argv.begin(), {"env", "LC_ALL=C.UTF-8", "LANGUAGE=", program, "--connect", uri});
    deploy::Errand request;
    request.run = {.argv = std::move(argv), .input = std::move(input), .timeout = libvirt_timeout};
    return request;
}

Result<std::string> libvirt_reply(const std::string& host, const Result<deploy::Answer>& answer) {
    if (!answer) {
        return fail(ErrorKind::unreachable, answer.error().in(host).message);
    }
    if (constexpr int not_found = 127; answer->output.exit_code == not_found) {
        return fail(ErrorKind::not_installed,
                    fmt::format("{}: {}; install the packages virtinst and libvirt-clients", host,
                                answer->output.error_text()));
    }
    if (!answer->output.ok()) {
        return fail(
            ErrorKind::conflict,
            fmt::format("{}: {}", host, one_line(join(split(answer->output.err), " "), 600)));
    }
    return answer->output.out;
}

Answers ask_compute_hosts(Environment& env, const site::Topology& topology,
                          const deploy::Errand& request) {
    std::map<std::string, deploy::Errand> requests;
    for (const site::Node& node : present_nodes(env, topology.nodes)) {
        if (node.compute) {
            requests[node.name] = request;
        }
    }
    return env.remote.ask_each(requests, libvirt_ssh_timeout);
}

Result<std::map<std::string, site::Xml>> xml_from_compute_hosts(Environment& env,
                                                                const site::Topology& topology,
                                                                std::vector<std::string> argv) {
    std::map<std::string, site::Xml> documents;
    for (const auto& [host, answer] :
         ask_compute_hosts(env, topology,
                           libvirt_request("virsh", std::move(argv), {}, topology.libvirt_uri()))) {
        documents[host] = TRY(libvirt_reply(host, answer).and_then(cluster::parse_xml));
    }
    return documents;
}

/// HOST computes it.
Result<site::Xml> baseline_cpu(Environment& env, const site::Topology& topology,
                               const site::Platform& platform, const std::string& host) {
    const std::string machine = "--machine=" + platform.machine;
    const auto capabilities =
        TRY(xml_from_compute_hosts(env, topology, {"domcapabilities", "--virttype=kvm", machine}));
    std::string all;
    for (const auto& each : capabilities) {
        all += site::to_text(each.second);
    }
    const auto request = libvirt_request(
        "virsh",
        {"hypervisor-cpu-baseline", "/dev/stdin", "--virttype=kvm", machine, "--migratable"}, all);
    const auto cpu = libvirt_reply(host, env.remote.ask_one(host, request, libvirt_ssh_timeout));
    if (!cpu) {
        return fail(cpu.error().kind,
                    fmt::format("no CPU model was found that all compute hosts provide ({}); "
                                "choose one with --cpu-model",
                                cpu.error().message));
    }
    return cluster::parse_xml(*cpu).map(site::without_orphaned_features);
}

Status check_hardware_options(const AddVmRequest& add) {
    if (add.memory_mib == 0 || add.bridges.empty()) {
        return fail(ErrorKind::invalid_config,
                    "specify --memory and --bridge (or --network), a domain XML with --config, or "
                    "an existing VM with --like");
    }
    std::vector<std::string> names = add.bridges;
    names.insert(names.end(), {add.osinfo, add.cpu_model});
    for (const std::string& name : names) {
        // virt-install would read these as further options.
        if (name.find_first_of(",='\"\\ \t\n") != std::string::npos) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("\"{}\" is not a valid name; for further options, run "
                                    "\"virt-install --print-xml\" and use --config",
                                    printable(name)));
        }
    }
    return {};
}

deploy::Errand virt_install_request(const AddVmRequest& add, const site::Platform& platform) {
    std::vector<std::string> argv{
        "--print-xml", "--dry-run", "--import", "--name=" + add.vm.name,
        fmt::format("--memory={}", add.memory_mib),
        fmt::format("--vcpus={}", std::max<std::int64_t>(add.cpus, 1)), "--osinfo=" + add.osinfo,
        "--virt-type=" + platform.domain_type(), "--arch=" + platform.arch,
        "--machine=" + platform.machine,
        // For a network disk, virt-install neither opens storage nor defines a pool.
        "--disk=source.protocol=iscsi,source.name=volume/0,source.host.name=localhost",
        "--graphics=vnc,listen=socket", "--console=pty", "--memballoon=none",
        "--channel=unix,target.type=virtio,target.name=org.qemu.guest_agent.0"};
    for (const std::string& bridge : add.bridges) {
        argv.push_back(bridge == "none" ? "--network=none" : "--network=bridge=" + bridge);
    }
    if (!add.cpu_model.empty()) {
        argv.push_back("--cpu=" + add.cpu_model);
    }
    return libvirt_request("virt-install", std::move(argv));
}

/// The hosts that cannot provide CPU, a <cpu> with a model, to a domain of TYPE.
Result<std::vector<std::string>> hosts_lacking_cpu(Environment& env, const site::Topology& topology,
                                                   const std::string& type, const site::Xml& cpu) {
    const auto request =
        libvirt_request("virsh", {"hypervisor-cpu-compare", "/dev/stdin", "--virttype=" + type},
                        site::to_text(cpu));
    std::vector<std::string> hosts;
    for (const auto& [host, answer] : ask_compute_hosts(env, topology, request)) {
        if (answer && (answer->output.out.find("incompatible") != std::string::npos ||
                       answer->output.err.find("nknown CPU") != std::string::npos)) {
            hosts.push_back(host);
        } else if (const auto reply = libvirt_reply(host, answer); !reply) {
            return fail(reply.error());
        }
    }
    return hosts;
}

/// The hosts that cannot provide the CPU of some other host.
Result<std::vector<std::string>>
hosts_with_lesser_cpu(Environment& env, const site::Topology& topology, const std::string& type) {
    auto capabilities =
        TRY(xml_from_compute_hosts(env, topology, {"domcapabilities", "--virttype=" + type}));
    std::vector<site::Xml> models;
    for (auto& each : capabilities) {
        for (const site::Xml& mode : each.second.ensure("cpu").children) {
            site::Xml cpu{"cpu", {{"mode", "custom"}, {"match", "exact"}}, mode.children};
            if (mode.get("name") == "host-model" && std::ranges::count(models, cpu) == 0) {
                models.push_back(std::move(cpu));
            }
        }
    }
    std::vector<std::string> hosts;
    for (std::size_t i = 0; models.size() > 1 && i < models.size() && hosts.empty(); ++i) {
        hosts = TRY(hosts_lacking_cpu(env, topology, type, models[i]));
    }
    return hosts;
}

Status define_chap_secret(Environment& env, const site::Topology& topology, const site::Lun& lun) {
    const std::string password = TRY(read_secret_file(lun.target.chap_secret_file));
    const std::string usage = site::chap_secret_usage(lun);
    // libvirt redefines a secret only under the same UUID.
    const std::string uuid = scsi::derived_serial(usage, 0);
    const site::Xml secret{
        "secret",
        {{"ephemeral", "no"}, {"private", "yes"}},
        {{"uuid", {}, {}, uuid}, {"usage", {{"type", "iscsi"}}, {{"target", {}, {}, usage}}}}};
    for (const deploy::Errand& request :
         {libvirt_request("virsh", {"secret-define", "/dev/stdin"}, site::to_text(secret)),
          libvirt_request("virsh", {"secret-set-value", uuid, "--file", "/dev/stdin", "--plain"},
                          password)}) {
        for (const auto& [host, answer] : ask_compute_hosts(env, topology, request)) {
            TRY(libvirt_reply(host, answer).map([](const std::string&) {}));
        }
    }
    return {};
}

/// Neither is a dependency of Debian's Xen packages.
Status check_xen_boot_files(Environment& env, const site::Topology& topology,
                            const site::Xml& domain) {
    const site::Xml* kernel = domain.child("os")->child("kernel");
    deploy::Errand request;
    request.run = {{"test", "-e", kernel == nullptr ? xen_device_model : kernel->text}, {}};
    for (const auto& [host, answer] : ask_compute_hosts(env, topology, request)) {
        if (answer && answer->output.exit_code == 1) {
            return fail(ErrorKind::not_installed,
                        fmt::format("{} has no {}; install the package {} on every compute host",
                                    host, request.run->argv.back(),
                                    kernel == nullptr ? "qemu-system-xen" : "grub-xen-host"));
        }
        TRY(libvirt_reply(host, answer).map([](const std::string&) {}));
    }
    return {};
}

Result<DomainFile> generate_xen_domain(Environment& env, const site::Topology& topology,
                                       const AddVmRequest& add,
                                       const std::map<std::string, site::Xml>& capabilities) {
    if (!add.cpu_model.empty()) {
        return fail(ErrorKind::invalid_config, "--cpu-model does not apply to Xen guests");
    }
    const std::string type = TRY(site::common_xen_type(capabilities, add.xen_type));
    if (type != "hvm" && !add.cdroms.empty()) {
        return fail(ErrorKind::invalid_config,
                    "only an HVM guest can boot from --cdrom; use --image");
    }
    if (type != "hvm" && add.xen_type.empty()) {
        env.reporter.warning(fmt::format(
            "notice: not all hosts support HVM, so {} will be a PV guest", add.vm.name));
    }
    site::XenGuest guest{add.vm.name, type, add.memory_mib, std::max<std::int64_t>(add.cpus, 1),
                         add.bridges};
    std::erase(guest.bridges, "none");
    const site::Xml domain = site::xen_domain(guest);
    TRY(check_xen_boot_files(env, topology, domain));
    return DomainFile::parse(site::to_text(domain), "the generated domain XML");
}

} // namespace

Result<DomainFile> generate_domain(Environment& env, const site::Topology& topology,
                                   const AddVmRequest& add) {
    TRY(check_hardware_options(add));
    const auto capabilities = TRY(xml_from_compute_hosts(env, topology, {"capabilities"}));
    if (capabilities.empty()) {
        return fail(ErrorKind::unreachable, "all compute hosts are down");
    }
    if (topology.xen()) {
        return generate_xen_domain(env, topology, add, capabilities);
    }
    const site::Platform platform = TRY(site::common_platform(capabilities));
    const std::string host =
        capabilities.contains(env.node) ? env.node : capabilities.begin()->first;
    std::string text = TRY(libvirt_reply(
        host, env.remote.ask_one(host, virt_install_request(add, platform), libvirt_ssh_timeout)));
    const DomainFile file = TRY(DomainFile::parse(std::move(text), "the output of virt-install"));
    site::Xml domain = file.domain;
    if (!platform.without_kvm.empty()) {
        env.reporter.warning(fmt::format(
            "notice: KVM is not available on {}, so {} will be emulated, which is much slower",
            join(platform.without_kvm, ", "), add.vm.name));
    } else if (add.cpu_model.empty()) {
        site::Xml cpu = TRY(baseline_cpu(env, topology, platform, host));
        if (const site::Xml* layout = domain.ensure("cpu").child("topology")) {
            cpu.add(*layout);
        }
        domain.ensure("cpu") = std::move(cpu);
    }
    return DomainFile{file.text_of(domain), domain};
}

std::string qemu_owner(Environment& env) {
    const auto request = libvirt_request("virsh", {"capabilities"});
    auto capabilities =
        libvirt_reply(env.node, env.remote.ask_one(env.node, request, std::chrono::minutes(1)))
            .and_then(cluster::parse_xml)
            .value_or(site::Xml());
    for (const site::Xml& model : capabilities.ensure("host").children) {
        const site::Xml* name = model.child("model");
        const site::Xml* label = model.child("baselabel");
        if (name != nullptr && name->text == "dac" && label != nullptr &&
            label->text.starts_with('+')) {
            return label->text;
        }
    }
    return "libvirt-qemu:";
}

Status check_host_capabilities(Environment& env, const site::Topology& topology,
                               const AddVmRequest& add, site::Xml domain) {
    if (!add.xen_type.empty() && (!topology.xen() || !add.like.empty() || !add.vm.config.empty())) {
        return bad_request(
            "--xen-type requires Xen hosts, and cannot be combined with --like or --config");
    }
    const bool uefi = add.firmware.starts_with("uefi");
    if (!uefi && add.max_cpus == 0) {
        return {};
    }
    std::vector<std::string> argv{"domcapabilities",
                                  fmt::format("--virttype={}", domain.get("type"))};
    if (const site::Xml& type = domain.ensure("os").ensure("type"); type.has("machine")) {
        argv.push_back(fmt::format("--machine={}", type.get("machine")));
    }
    auto hosts = TRY(xml_from_compute_hosts(env, topology, argv));
    for (auto& [host, offered] : hosts) {
        const auto& firmwares = offered.ensure("os").ensure("enum").children;
        if (uefi && std::ranges::count(firmwares, "efi", &site::Xml::text) == 0) {
            return fail(
                ErrorKind::conflict,
                host + " has no UEFI firmware; install the package ovmf on every compute host");
        }
        // More would need an IOMMU with extended interrupt mode.
        constexpr std::int64_t without_iommu = 255;
        const auto most = parse_integer(offered.ensure("vcpu").get("max"), 1, without_iommu)
                              .value_or(without_iommu);
        if (add.max_cpus > most) {
            return fail(ErrorKind::conflict,
                        fmt::format("--max-cpus can be at most {} on {}", most, host));
        }
    }
    return {};
}

Result<std::vector<site::Finding>> check_host_cpus(Environment& env, const site::Topology& topology,
                                                   const std::vector<site::VmDomain>& domains) {
    std::vector<site::Finding> findings;
    std::map<std::string, std::vector<std::string>> lacking; // most VMs have the same CPU
    for (const auto& [vm, domain] : domains) {
        const site::Xml* given = domain.child("cpu");
        site::Xml cpu = given == nullptr ? site::Xml{} : *given;
        const bool from_host = cpu.has("mode") && cpu.get("mode") != "custom";
        if (topology.xen() || (!from_host && cpu.child("model") == nullptr)) {
            continue;
        }
        std::erase_if(cpu.children, [](const site::Xml& part) {
            return part.name != "model" && part.name != "vendor" && part.name != "feature";
        });
        const std::string type(domain.get("type"));
        const std::string key = from_host ? type : type + site::to_text(cpu);
        if (!lacking.contains(key)) {
            lacking[key] = TRY(from_host ? hosts_with_lesser_cpu(env, topology, type)
                                         : hosts_lacking_cpu(env, topology, type, cpu));
        }
        if (!lacking[key].empty()) {
            findings.push_back(
                {"vm-cpu-unavailable", site::Severity::warning, vm.config,
                 fmt::format("the CPU that {} {} is not available on {}", vm.name,
                             from_host ? "gets on another host" : "requires",
                             join(lacking[key], ", ")),
                 "Use a CPU model that all hosts provide (\"virsh hypervisor-cpu-baseline\")."});
        }
    }
    return findings;
}

Plan plan_chap_secrets(Environment& env, const site::Topology& topology,
                       const std::vector<site::VmDomain>& domains) {
    Plan result;
    const auto shared = std::make_shared<site::Topology>(topology);
    for (const site::Lun& lun : topology.luns) {
        const auto uses = [&](const auto& each) {
            return site::uses_chap_secret(each.domain, lun);
        };
        if (!lun.target.chap_secret_file.empty() && std::ranges::any_of(domains, uses)) {
            result.add(
                {.node = env.node,
                 .name = fmt::format("store the CHAP password of {} in libvirt", lun.name),
                 .run = [&env, shared, lun] { return define_chap_secret(env, *shared, lun); }});
        }
    }
    return result;
}

} // namespace twinsite::operations
