// A deployed cluster of four fake hosts, with the LUN "red" on h1 and h2 and the VM "web".
#pragma once

#include "tests/unit/operations/fake_hosts.hpp"

#include <twinsite/operations/edited_topology.hpp>
#include <twinsite/operations/provision.hpp>

#include <gmock/gmock.h>

namespace twinsite::operations {

using Hosts = std::shared_ptr<twinsite::testing::FakeHosts>;

class Provisioning : public ::testing::Test {
protected:
    /// The error message, or "".
    template <typename Request>
    static std::string execute(const Hosts& hosts, const Request& request) {
        return hosts->execute(make_operation("other", request)).error.value_or(Error()).message;
    }

    /// Returns the hosts of the run that was not interrupted.
    template <typename Request>
    static Hosts expect_contract(const std::function<Hosts()>& make, const Request& request) {
        Hosts first;
        twinsite::testing::expect_operation_contract([&] {
            const Hosts hosts = make();
            first = first ? first : hosts;
            return twinsite::testing::OperationCase{hosts, make_operation("tested", request),
                                                    [hosts] { return hosts->state(); }};
        });
        return first;
    }

    static void edit(const Hosts& hosts, const Edit& change) {
        hosts->put("h1", default_topology_file,
                   change(read_topology_text(hosts->env).value()).value());
    }

    static std::string topology_on(const Hosts& hosts, const std::string& node) {
        return read_file(hosts->on(node, default_topology_file)).value();
    }

    static Hosts undeployed() {
        auto hosts = std::make_shared<twinsite::testing::FakeHosts>();
        std::vector<std::string> nodes;
        for (const int n : {1, 2, 3, 4}) {
            nodes.push_back(fmt::format(R"("h{0}": {{"site": "{1}", "roles": ["storage", "compute"],
                "memory_mib": 8192, "cpus": 4, "pool": "vg0",
                "addresses": {{"cluster": ["192.0.2.{0}"], "storage": "192.0.2.{0}"}},
                "power": [{{"bmc": "192.0.2.5{0}", "user": "u", "secret_file": "@/etc/bmc"}}]}})",
                                        n, n % 2 == 1 ? "east" : "west"));
        }
        const std::string text = R"({"cluster": "twinsite", "sites": {"east": {}, "west": {}},
            "corosync": {"key_file": "@/etc/authkey"}, "migration": {"transport": "tcp"},
            "luns": {"red": {"home": "east", "mirror": {"port": 7789},
                "target": {"iqn": "iqn.2026-11.com.example:red"},
                "address": {"ip": "192.0.2.101", "prefix": 24},
                "volumes": {"web": {"number": 0, "size_mib": 64, "device": "/dev/drbd0",
                    "nodes": {"h1": "/dev/vg0/red_web", "h2": "/dev/vg0/red_web"}}}}},
            "vms": {"web": {"home": "east", "luns": ["red/web"], "config": "@/etc/web.xml",
                "memory_mib": 16}},
            "nodes": {)" + join(nodes, ",") +
                                 "}}";
        hosts->put("h1", default_topology_file, join(split(text, "@"), hosts->env.root.string()));
        hosts->put("h1", "/etc/bmc", "example\n");
        hosts->put("h1", "/etc/web.xml", R"(<domain type='kvm'><name>web</name>
            <memory unit='MiB'>16</memory><devices><disk type='network' device='disk'>
            <source protocol='iscsi' name='iqn.2026-11.com.example:red/0'><host name='192.0.2.101'/>
            </source><target dev='vda'/></disk></devices></domain>)");
        return hosts;
    }

    static Hosts running() {
        Hosts hosts = undeployed();
        EXPECT_EQ(execute(hosts, DeployRequest()), "") << hosts->reporter.text;
        hosts->cluster.state.resources["mirror_red"].running = {{"h1", true}, {"h2", false}};
        hosts->cluster.state.resources["vm_web"].running = {{"h1"}};
        return hosts;
    }

    template <typename Request>
    static std::function<Hosts()> after(const Request& request) {
        return [request] {
            Hosts hosts = running();
            EXPECT_EQ(execute(hosts, request), "");
            return hosts;
        };
    }

    const AddLunRequest green{{"green", "west", 32, "192.0.2.102", {}}};
    const AddVolumeRequest data{"red/data", 32};
    const RemoveVmRequest remove_web{{"web", "web"}};
};

} // namespace twinsite::operations
