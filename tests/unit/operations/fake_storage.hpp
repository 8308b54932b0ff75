// Deployed hosts whose volumes have contents and snapshots, and whose guest can copy its disk.
#pragma once

#include "tests/unit/operations/fake_hosts.hpp"

#include <twinsite/backup/blocks.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/move_disk.hpp>
#include <twinsite/operations/provision.hpp>
#include <twinsite/site/backup_schedule.hpp>
#include <twinsite/site/disk_move.hpp>

#include <gtest/gtest.h>

namespace twinsite::testing {

/// VM web uses red/v0; red/v1 is unused. Both replicas of a volume are one file.
class FakeStorage : public FakeHosts {
public:
    using Words = deploy::Message;
    static constexpr std::size_t volume_bytes = 8192;

    std::map<std::string, std::string> snapshots; ///< the tags of each
    std::optional<site::Xml> guest;               ///< its live XML, on h1
    bool paused = false;
    int requests_until_failure = -1;
    std::string failing_verb; ///< of virsh
    /// Answers a command of a session in place of these hosts.
    std::function<std::optional<Result<std::string>>(const Words&)> intercept;
    std::string mount_point = "/"; ///< of the backups

    FakeStorage() {
        write_configuration();
        const auto deployed = execute(make_operation("deploy", operations::DeployRequest()));
        EXPECT_FALSE(deployed.error) << deployed.error->message << reporter.text;
        cluster.state.resources["mirror_red"].running = {{"h1", true}, {"h2", false}};
        cluster.state.resources["vm_web"].running = {};
        fill(0, 'a');
        fill(1, 'b');
        create_directories(env.path("/backups"));
        nodes.on_session = [this](const std::string& node) {
            return deploy::Session::over(
                node, [this, node, undo = std::vector<Words>()](const Words& request) mutable {
                    return in_session(node, request, undo);
                });
        };
        nodes.on_program = [this](const std::string& node, const deploy::Program& program) {
            return process::Output{0, output_of(node, program.argv, program.input), ""};
        };
        nodes.on_request = [this, plain = nodes.on_request](const auto& node, const auto& request) {
            if (request.run && std::ranges::count(request.run->argv, "record-disk-move") > 0) {
                EXPECT_TRUE(operations::record_disk_move(env, "web"));
                put(node, env.topology_file, read_topology_text(env).value());
                put(node, "/etc/web.xml", read_file(env.path("/etc/web.xml")).value());
            }
            return plain(node, request);
        };
    }

    void start_guest() {
        guest = read_file(env.path("/etc/web.xml")).and_then(cluster::parse_xml).value();
        cluster.state.resources["vm_web"].running = {{"h1"}};
    }
    void fill(int volume, char byte) {
        std::ofstream(file_of(std::to_string(volume))) << std::string(volume_bytes, byte);
    }
    /// The byte that fills each volume, or "?".
    [[nodiscard]] std::string contents() const {
        std::string all;
        for (const char* volume : {"0", "1"}) {
            const std::string bytes = read_file(file_of(volume)).value();
            all += bytes == std::string(volume_bytes, bytes[0]) ? bytes[0] : '?';
        }
        return all;
    }

private:
    site::Xml new_disk_;
    std::map<std::string, std::string> snapshot_nodes_;

    void write_configuration() {
        Words members;
        Words volumes;
        for (const int n : {0, 1}) {
            members.push_back(
                fmt::format(R"("h{0}": {{"site": "s{0}", "roles": ["storage", "compute"],
                "memory_mib": 8192, "cpus": 4, "pool": "vg0",
                "addresses": {{"cluster": ["192.0.2.{0}"], "storage": "192.0.2.{0}"}},
                "power": [{{"bmc": "192.0.2.5{0}", "user": "u", "secret_file": "@/etc/bmc"}}]}})",
                            n + 1));
            volumes.push_back(fmt::format(R"("v{0}": {{"number": {0}, "size_mib": 64,
                "device": "/dev/drbd{0}", "nodes": {{"h1": "/dev/vg0/v{0}", "h2": "/dev/vg0/v{0}"}}}})",
                                          n));
        }
        const std::string text = R"({"cluster": "twinsite", "sites": {"s1": {}, "s2": {}},
            "corosync": {"key_file": "@/etc/authkey"}, "migration": {"transport": "tcp"},
            "backup": {"to": "@/backups", "keep": 2},
            "vms": {"web": {"home": "s1", "luns": ["red/v0"], "config": "@/etc/web.xml",
                "memory_mib": 16}},
            "luns": {"red": {"home": "s1", "mirror": {"port": 7789},
                "target": {"iqn": "iqn.2026-11.com.example:red"},
                "address": {"ip": "192.0.2.101", "prefix": 24},
                "volumes": {)" + join(volumes, ",") +
                                 R"(}}}, "nodes": {)" + join(members, ",") + "}}";
        put("h1", env.topology_file, join(split(text, "@"), env.root.string()));
        put("h1", "/etc/bmc", "example\n");
        put("h1", "/etc/web.xml", R"(<domain type='kvm'><name>web</name>
            <memory unit='MiB'>16</memory><devices><disk type='network' device='disk'>
            <source protocol='iscsi' name='iqn.2026-11.com.example:red/0'><host name='192.0.2.101'/>
            </source><target dev='vda'/></disk></devices></domain>)");
    }

    [[nodiscard]] std::string file_of(const std::string& device) const {
        return env.root / device.substr(std::min(device.find('+'), device.size() - 1));
    }

    void copy(const std::string& from, const std::string& to) const {
        std::ofstream(file_of(to)) << read_file(file_of(from)).value();
    }

    Result<Words> in_session(const std::string& node, Words request, std::vector<Words>& undo) {
        const std::string verb = request[0];
        if (verb != "undo" && requests_until_failure-- == 0) {
            return fail(ErrorKind::unreachable, "injected");
        }
        if (verb == "run" && request.size() > 4 && request[4] == failing_verb) {
            return fail(ErrorKind::internal, "virsh failed");
        }
        if (auto reply = verb == "run" && intercept
                             ? intercept({request.begin() + 3, request.end()})
                             : std::nullopt) {
            return reply->map([](const std::string& text) { return Words{text}; });
        }
        if (verb == "run") {
            return Words{output_of(node, {request.begin() + 3, request.end()}, request[2])};
        }
        if (verb == "defer" && request.size() > 2) {
            undo.emplace(undo.begin(), request.begin() + 2, request.end());
        } else if (verb == "undo") {
            for (const Words& argv : std::exchange(undo, {})) {
                output_of(node, argv, "");
            }
        } else if (verb == "commit") {
            undo.clear();
        } else if (verb != "defer" && verb != "version" && !verb.starts_with("lock")) {
            request[1] = request[1].starts_with("/dev/") ? file_of(request[1])
                                                         : on(node, request[1]).string();
            return backup::answer(request);
        }
        return Words();
    }

    std::string lvm(const std::string& node, const Words& argv) {
        std::string listing;
        if (argv[0] == "lvcreate") {
            const std::string path = "/dev/vg0/" + argv.at(5);
            snapshots[path] = join(argv, ",");
            snapshot_nodes_[path] = node;
            copy(argv.back(), path);
        } else if (argv[0] == "lvchange") {
            snapshots.at(argv.back()) += "," + argv[2];
        } else if (argv[0] == "lvremove") {
            snapshots.erase(split(argv.back(), "\"").at(1));
        }
        auto all = snapshots;
        std::erase_if(all,
                      [&](const auto& each) { return snapshot_nodes_.at(each.first) != node; });
        all.insert({{"/dev/vg0/v0", ""}, {"/dev/vg0/v1", ""}});
        for (const auto& [path, tags] : all) {
            listing += fmt::format(
                "LVM2_LV_PATH={0}|LVM2_LV_FULL_NAME=vg0/"
                "{1}|LVM2_LV_NAME={1}|LVM2_VG_NAME=vg0|LVM2_VG_FREE=999999999|LVM2_LV_TAGS={2}\n",
                path, path.substr(9), tags);
        }
        return listing;
    }

    std::string virsh(const Words& argv, const std::string& input) {
        site::Xml& disk = *site::disk_called(*guest, "vda");
        if (argv[1] == "list") {
            return argv.back() == (paused ? "--state-running" : "--state-paused") ? "" : "web\n";
        }
        if (argv[1] == "blockcopy") {
            new_disk_ = cluster::parse_xml(input).value();
            disk.ensure("mirror").set("ready", "yes");
            copy("0", "1");
        } else if (argv.back() == "--pivot") {
            disk = new_disk_;
        } else if (argv.back() == "--abort") {
            disk.children.pop_back();
        }
        paused = argv[1] == "suspend" || (paused && argv[1] != "resume");
        return argv[1] == "dumpxml" ? to_text(*guest) : fmt::format("Capacity: {}", volume_bytes);
    }

    void edit_cib(const std::string& verb, const site::Xml& xml) {
        site::Xml& configuration = cluster.cib.ensure("configuration");
        const bool is_record = xml.name == "crm_config";
        site::Xml& parent = *configuration.ensure("resources").child_with_id("vm_web");
        const site::Xml& set = verb == "--modify" ? xml.children.at(0) : xml;
        if (is_record) {
            const site::Xml& pair = set.children.at(0);
            site::set_backup_fact(cluster.cib, std::string(pair.get("name")),
                                  std::string(pair.get("value")));
            return;
        }
        std::erase_if(parent.children,
                      [&](const auto& each) { return each.get("id") == set.get("id"); });
        if (verb != "--delete") {
            parent.add(set);
        }
    }

    std::string output_of(const std::string& node, const Words& argv, const std::string& input) {
        if (argv[0].starts_with("lv")) {
            return lvm(node, argv);
        }
        if (argv[0] == "virsh") {
            return guest && node == "h1" ? virsh(argv, input) : "";
        }
        if (argv[0] == "drbdadm") {
            const char* role = node == "h1" ? "Primary/Secondary" : "Secondary/Primary";
            return argv[1] == "role" ? role : "UpToDate/UpToDate";
        }
        if (argv[0] == "stat") {
            return mount_point;
        }
        if (argv[0] == "mv") {
            std::filesystem::rename(argv.end()[-2], argv.back());
        }
        if (argv[0] == "cibadmin") {
            edit_cib(argv[1], cluster::parse_xml(input).value());
        }
        return argv[0] == "head" ? read_file(argv.back()).value()
                                 : std::to_string(volume_bytes / 512);
    }
};

} // namespace twinsite::testing
