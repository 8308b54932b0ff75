// Hosts with files, logical volumes, DRBD and cluster services, for the provisioning operations.
#pragma once

#include "lib/deploy/host_probe.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/generations.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <fstream>

namespace twinsite::testing {

class FakeHosts : public FakeEnvironment {
public:
    enum class Metadata { none, unused, used };
    struct Disk {
        std::int64_t mib = 0;
        Metadata metadata = Metadata::none;
    };
    struct Host {
        bool member = false;
        std::map<std::string, Disk> disks;
        std::map<std::string, std::set<std::string>> devices; ///< of each running mirror
        std::set<std::string> files;
        bool has_bridge = false; ///< br0
        std::function<void(deploy::NodeReport&)> fault{};
    };
    std::map<std::string, Host> hosts{{"h1", {}}, {"h2", {}}, {"h3", {}},
                                      {"h4", {}}, {"h5", {}}, {"h6", {}}};
    std::set<std::string> dead_addresses; ///< of hosts or of their BMCs

    FakeHosts()
        : FakeEnvironment("") {
        env.node = nodes.local = "h1";
        cluster.cib.set("validate-with", "pacemaker-3.9");
        for (const char* section : {"crm_config", "nodes", "resources", "constraints"}) {
            cluster.cib.ensure("configuration").ensure(section);
        }
        nodes.on_request = std::bind_front(&FakeHosts::answer, this);
        nodes.on_session = [this](const std::string& node) {
            return deploy::Session::over(node, std::bind_front(&FakeHosts::serve, this, node));
        };
    }

    /// Where NODE has PATH, which may already be below the local root.
    [[nodiscard]] std::filesystem::path on(const std::string& node, std::string path) const {
        path.erase(0, path.starts_with(env.root.string()) ? env.root.string().size() : 0);
        return env.path(node == env.node ? path : node + path);
    }

    void put(const std::string& node, const std::string& path, const std::string& content) {
        const auto file = on(node, path);
        create_directories(file.parent_path());
        std::ofstream(file) << content;
        permissions(file, std::filesystem::perms::owner_read | std::filesystem::perms::owner_write);
        hosts[node].files.insert(file);
    }

    /// Everything but random contents.
    [[nodiscard]] std::string state() const {
        std::string text;
        for (const auto& [name, host] : hosts) {
            text += fmt::format("{} {} {}\n", name, host.member,
                                read_file(on(name, env.topology_file)).value_or(""));
            for (const auto& [path, disk] : host.disks) {
                text += fmt::format("{} {} {}\n", path, disk.mib, static_cast<int>(disk.metadata));
            }
            for (const auto& [mirror, devices] : host.devices) {
                text += fmt::format("{} {}\n", mirror, devices.size());
            }
            for (const std::string& file : host.files) {
                const std::string content = read_file(file).value_or("");
                text += file.find("/etc/") == std::string::npos
                            ? ""
                            : fmt::format("{} {}\n", file, std::ranges::count(content, '<'));
            }
        }
        return text;
    }

private:
    using Words = std::vector<std::string>;
    std::int64_t mirror_mib_ = 64;
    std::int64_t extended_mib_ = 0;

    static std::string after(const Words& argv, const char* option) {
        return *std::next(std::ranges::find(argv, option));
    }

    [[nodiscard]] std::set<std::string> named_in(const std::string& node, const std::string& path,
                                                 const char* prefix) const {
        Words words = split(read_file(on(node, path)).value_or(""), " \t\n;\"");
        std::erase_if(words, [&](const std::string& word) { return !word.starts_with(prefix); });
        return {words.begin(), words.end()};
    }

    Result<deploy::Answer> answer(const std::string& node, const deploy::Errand& request) {
        for (const deploy::NodeFile& file : request.write) {
            put(node, file.path, file.content);
        }
        if (request.run && std::ranges::any_of(dead_addresses, [&](const std::string& address) {
                return request.run->input.find("ip=" + address + "\n") != std::string::npos;
            })) {
            return deploy::Answer{{1, "", "Connection timed out"}, {}};
        }
        return deploy::Answer{request.run ? run(node, request.run->argv) : process::Output(),
                              request.look ? probe(node, *request.look) : deploy::NodeReport()};
    }

    Result<Words> serve(const std::string& node, const Words& request) {
        if (request[0] == "get") {
            return read_file(on(node, request[1])).map([](const std::string& text) {
                return Words{text};
            });
        }
        const auto output = request[0] == "run" ? run(node, {request.begin() + 3, request.end()})
                                                : process::Output();
        return output.ok() ? Result<Words>(Words{output.out}) : fail(ErrorKind::internal, "failed");
    }

    deploy::NodeReport probe(const std::string& node, const deploy::Questions& questions) {
        Host& host = hosts[node];
        deploy::NodeReport report{node, "Debian", {}, env.unix_time_ms(), "UTC", 8192};
        for (const char* program : {"Pacemaker", "Corosync", "DRBD", "libvirt", "QEMU"}) {
            report.versions[program] = "8.4.11";
        }
        report.cluster_runs = host.member;
        report.cluster = host.member ? "twinsite" : "";
        report.inventory = {.cpus = 4,
                            .kvm = true,
                            .interfaces = {{"eth0", false, {"192.0.2." + node.substr(1) + "/24"}}},
                            .pools = {{"vg0", 1000}}};
        if (host.has_bridge) {
            report.inventory.interfaces.push_back({"br0", true});
        }
        if (questions.libvirt) {
            report.libvirt = deploy::probe_libvirt(nodes, clock, on(node, "/"));
        }
        for (const deploy::NodeFile& file : questions.files) {
            const auto content = read_file(on(node, file.path));
            if (content != file.content) {
                report.differing.push_back(file.path);
            }
            report.files[file.path].digest = content ? deploy::content_digest(*content) : "";
        }
        report.generations = read_file(on(node, deploy::generations_file)).value_or("");
        for (const std::string& path : questions.disks) {
            const Disk disk = host.disks.contains(path) ? host.disks[path] : Disk();
            report.disks.push_back({path, disk.mib,
                                    disk.metadata == Metadata::none ? Words() : Words{"drbd"}, true,
                                    disk.mib == 0, disk.mib == 0 ? "missing" : ""});
        }
        for (const std::string& name : questions.mirrors) {
            using enum deploy::Copy;
            const auto disks = named_in(node, "/etc/drbd.d/" + name + ".res", "/dev/vg0/");
            const auto metadata = disks.empty() || !host.disks.contains(*disks.begin())
                                      ? Metadata::none
                                      : host.disks.at(*disks.begin()).metadata;
            report.mirrors.push_back(
                {name, disks.empty()
                           ? not_configured
                           : std::array{none, fresh, data}.at(static_cast<std::size_t>(metadata))});
        }
        for (const std::string& address : questions.addresses) {
            report.reach.push_back({address, dead_addresses.contains(address) ? "no answer" : ""});
        }
        if (host.fault) {
            host.fault(report);
        }
        return report;
    }

    void set_member(const std::string& node, bool member) {
        auto& known = cluster.cib.ensure("configuration").ensure("nodes").children;
        const auto is_it = [&](const site::Xml& each) { return each.get("uname") == node; };
        std::erase_if(cluster.state.nodes, [&](const auto& each) { return each.name == node; });
        if (!member) {
            std::erase_if(known, is_it);
            return;
        }
        cluster.state.nodes.push_back({.name = node, .online = true, .attributes = {}});
        if (std::ranges::none_of(known, is_it)) {
            known.push_back({"node", {{"id", node.substr(1)}, {"uname", node}}, {}});
        }
    }

    std::string drbdadm(const std::string& node, const Words& argv) {
        const std::string name = argv.back().substr(0, argv.back().find('/'));
        const std::string file = "/etc/drbd.d/" + name + ".res";
        Host& host = hosts[node];
        std::string out = argv[1] == "dstate" ? "UpToDate/UpToDate" : "";
        if (argv[1] == "--config-file" && host.devices.contains(name)) {
            const auto wanted = named_in(node, argv[2], "/dev/drbd");
            Words changed;
            std::ranges::set_symmetric_difference(wanted, host.devices[name],
                                                  std::back_inserter(changed));
            for (const std::string& device : changed) {
                out += fmt::format("drbdsetup {} {} 9\n",
                                   wanted.contains(device) ? "new-minor " + name : "del-minor",
                                   device.substr(9));
            }
        } else if (argv[1] == "adjust") {
            host.devices[name] = named_in(node, file, "/dev/drbd");
        } else if (std::ranges::count(argv, "resize") > 0) {
            mirror_mib_ = extended_mib_;
        }
        for (const std::string& disk : named_in(node, file, "/dev/vg0/")) {
            if (argv[1] == "create-md") {
                host.disks.at(disk).metadata = Metadata::unused;
            } else if (argv[1] == "down") { // the end of its initialization
                host.disks.at(disk).metadata = Metadata::used;
            }
        }
        return out;
    }

    process::Output run(const std::string& node, const Words& argv) {
        Host& host = hosts[node];
        const std::string& name = argv[0];
        const std::string& last = argv.back();
        process::Output output;
        if (name == "drbdadm") {
            output.out = drbdadm(node, argv);
        } else if (name == "drbdmeta") {
            host.disks.at(argv[3]).metadata = Metadata::used;
            output.out = last == "dump-md" ? "metadata of " + argv[3] : "";
        } else if (name == "lvcreate") {
            const Disk disk{std::stol(after(argv, "--size"))};
            output.exit_code =
                host.disks.emplace("/dev/vg0/" + after(argv, "--name"), disk).second ? 0 : 5;
        } else if (name == "lvextend") {
            host.disks.at(last).mib = extended_mib_ = std::stol(after(argv, "--size"));
        } else if (name == "lvremove") {
            host.disks.erase("/dev/vg0/" + split(join(argv, " "), "\"").at(1));
        } else if (name == "blockdev") {
            output.out = std::to_string(host.disks.at(last).mib << 20);
        } else if (name == "cat") {
            output.out = last.starts_with("/sys/") ? std::to_string(mirror_mib_ << 11)
                                                   : read_file(on(node, last)).value_or("");
        } else if (name == "test" || name == "corosync-cmapctl") {
            output.exit_code = exists(on(node, last)) || host.disks.contains(last) ? 0 : 1;
        } else if (name == "rm") {
            remove_all(on(node, last));
            std::erase_if(host.files,
                          [](const auto& file) { return !std::filesystem::exists(file); });
        } else if (name == "systemctl" && last == "pacemaker") {
            host.member = argv[1] == "enable";
            set_member(node, true);
            cluster.state.nodes.back().online = host.member;
        } else if (name == "crm_node") {
            set_member(last, false);
        }
        return output;
    }
};

} // namespace twinsite::testing
