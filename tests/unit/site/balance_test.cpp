#include "tests/support/topologies.hpp"

#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/capacity.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/move.hpp>
#include <twinsite/site/what_if.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>
#include <set>
#include <utility>

namespace twinsite::site {
namespace {

using ::testing::ElementsAre;

bool has_errors(const Topology& topology) {
    return std::ranges::count(check(topology), Severity::error, &Finding::severity) > 0;
}

void add_lun_like(Topology& topology, Lun lun, unsigned i) {
    lun.name = fmt::format("lun{}", i);
    lun.target.iqn += lun.name;
    lun.address.ip = fmt::format("10.77.{}.{}", 2 + i / 100, 110 + i % 100);
    lun.mirror.port = 7800 + i;
    lun.volumes[0].device = fmt::format("/dev/drbd{}", i);
    for (Replica& replica : lun.volumes[0].replicas) {
        replica.disk = "/dev/vg0/" + lun.name;
    }
    topology.luns.push_back(std::move(lun));
}

std::pair<Topology, Load> random_cluster(unsigned seed) {
    std::mt19937 random(seed);
    const auto below = [&](std::size_t end) { return static_cast<unsigned>(random() % end); };
    Topology topology = testing::example_topology();
    Load load;
    for (Node& node : topology.nodes) {
        node.memory_mib = node.reserve_mib + 4000 + below(8000);
        node.cpus = 4 + below(8);
    }
    for (unsigned i = 2 + below(4); i > 1; --i) {
        add_lun_like(topology, topology.luns[below(2)], i);
        load.written[topology.luns.back().name] = below(80);
    }
    topology.vms.assign(3 + below(12), {});
    for (Vm& vm : topology.vms) {
        const Lun& lun = topology.luns[below(topology.luns.size())];
        vm.name = fmt::format("vm{}", &vm - topology.vms.data());
        vm.config = "/" + vm.name;
        vm.luns = {lun.name};
        vm.home = lun.home;
        vm.group = below(6) == 0 ? vm.home : "";
        vm.host = below(4) == 0 ? vm.home + "-a" : "";
        vm.memory_mib = 200 + below(2000);
        load.vms[vm.name].cpus = {10, 1.0 * below(40)};
        load.traffic[{"vm0", vm.name}] = below(3) == 0 ? below(50) : 0;
    }
    return {topology, load};
}

void expect_no_worse(const Topology& before, const Topology& after) {
    EXPECT_FALSE(has_errors(testing::topology_from(config::to_text(after)))) << "impure, for one";
    const auto then = capacity(before).losses;
    const auto now = capacity(after).losses;
    for (std::size_t i = 0; i < then.size(); ++i) {
        EXPECT_LE(now.at(i).verdict, then[i].verdict) << then[i].name;
    }
    std::map<std::string, std::string> home_of_group;
    for (const Vm& vm : after.vms) {
        EXPECT_TRUE(vm.group.empty() ||
                    home_of_group.emplace(vm.group, vm.home).first->second == vm.home);
    }
}

TEST(Balance, is_never_worse_never_impure_and_comes_to_rest) {
    std::array<unsigned, 2> moves{};
    for (unsigned seed = 0; seed < 300; ++seed) {
        SCOPED_TRACE(seed);
        auto [topology, load] = random_cluster(seed);
        for (unsigned round = 0; !has_errors(topology); ++round) {
            ASSERT_LT(round, 30U);
            const Balance plan = balance(topology, load, 1);
            if (plan.moves.empty()) {
                EXPECT_EQ(plan.after, topology);
                break;
            }
            ++moves.at(plan.moves[0].luns.empty() ? 0 : 1);
            EXPECT_LE(imbalance(plan.after, load), imbalance(topology, load) - least_gain);
            expect_no_worse(topology, plan.after);
            const auto were = what_if(topology, {}).vms;
            const auto are = what_if(plan.after, {}).vms;
            for (std::size_t i = 0; i < were.size(); ++i) {
                EXPECT_EQ(were[i].from != are[i].from,
                          std::ranges::count(plan.moves[0].vms, are[i].vm) == 1)
                    << "those move that are named: " << are[i].vm;
            }
            topology = plan.after;
        }
    }
    EXPECT_GT(std::ranges::min(moves), 100U);
}

TEST(Balance, a_whole_plan_is_safe_and_names_each_moved_vm_once) {
    unsigned long_plans = 0;
    for (unsigned seed = 0; seed < 300; ++seed) {
        SCOPED_TRACE(seed);
        const auto [topology, load] = random_cluster(seed);
        const Balance plan = has_errors(topology) ? Balance() : balance(topology, load);
        if (plan.moves.empty()) {
            continue;
        }
        long_plans += plan.moves.size() > 2 ? 1 : 0;
        expect_no_worse(topology, plan.after);
        EXPECT_NEAR(plan.moves.back().imbalance, imbalance(plan.after, load), 1e-9);
        EXPECT_LE(plan.moves.back().imbalance, imbalance(topology, load) - least_gain);
        std::multiset<std::string> named;
        for (const Balance::Move& move : plan.moves) {
            named.insert(move.vms.begin(), move.vms.end());
        }
        const auto were = what_if(topology, {}).vms;
        const auto are = what_if(plan.after, {}).vms;
        for (std::size_t i = 0; i < were.size(); ++i) {
            EXPECT_EQ(named.count(are[i].vm), were[i].from == are[i].from ? 0U : 1U) << are[i].vm;
        }
    }
    EXPECT_GT(long_plans, 20U);
}

/// VMS[i] equal VMs on the i-th host, each host with room for SLOTS; five VMs share a LUN.
Topology crowded(std::int64_t slots, const std::array<std::int64_t, 4>& vms) {
    Topology topology = testing::example_topology();
    const std::vector<Lun> models = std::exchange(topology.luns, {});
    topology.vms.clear();
    for (std::size_t host = 0; host < vms.size(); ++host) {
        Node& node = topology.nodes[host];
        node.memory_mib = node.reserve_mib + slots * 100;
        for (std::int64_t i = 0; i < vms[host]; ++i) {
            if (i % 5 == 0) {
                add_lun_like(topology, models[host / 2],
                             static_cast<unsigned>(topology.luns.size()));
            }
            Vm& vm = topology.vms.emplace_back();
            vm.name = fmt::format("vm{}", topology.vms.size());
            vm.config = "/" + vm.name;
            vm.luns = {topology.luns.back().name};
            vm.home = node.site;
            vm.host = node.name;
            vm.memory_mib = 100;
        }
    }
    EXPECT_FALSE(has_errors(topology));
    return topology;
}

void expect_level(const Topology& topology, double share) {
    for (const HostLoad& host : host_loads(topology, {})) {
        EXPECT_NEAR(host.memory.value_or(0), share, 0.06) << host.node;
    }
    EXPECT_TRUE(balance(topology, {}).moves.empty());
}

TEST(Balance, gives_the_same_advice_for_large_and_small_vms) {
    for (const std::int64_t n : {1, 5, 50}) {
        SCOPED_TRACE(n);
        const Topology uneven = crowded(20 * n, {14 * n, 0, 14 * n, 0});
        const Balance plan = balance(uneven, {});
        expect_level(plan.after, 0.35);
        EXPECT_EQ(plan.after.luns, uneven.luns) << "the sites are level";
        EXPECT_LE(std::ssize(plan.moves), 14 * n);
        EXPECT_TRUE(balance(crowded(20 * n, {13 * n, 7 * n, 10 * n, 10 * n}), {}).moves.empty());
        EXPECT_FALSE(balance(crowded(20 * n, {14 * n, 6 * n, 10 * n, 10 * n}), {}).moves.empty());
    }
}

TEST(Balance, levels_the_sites_with_many_small_luns) {
    expect_level(balance(crowded(1000, {480, 480, 0, 0}), {}).after, 0.24);
}

TEST(Balance, brings_together_who_talks_much_and_leaves_a_quiet_cluster_alone) {
    const Topology topology = testing::example_topology();
    Load load;
    EXPECT_TRUE(balance(topology, load, 9).moves.empty());
    load.traffic[{"blau", "rot"}] = 80;
    const Topology after = balance(topology, load, 9).after;
    EXPECT_EQ(after.luns[0].home, after.luns[1].home);
}

TEST(Balance, what_is_not_known_is_not_idle) {
    Topology topology = testing::example_topology();
    for (Vm& vm : topology.vms) {
        vm.cpus = vm.name == "cyan" ? 8 : 2;
    }
    Load load;
    load.vms["rot"].cpus = {10, 15};
    load.vms["rosa"].cpus = {10, 5};
    EXPECT_THAT(estimate_unseen(topology, load), ElementsAre("blau", "cyan"));
    EXPECT_EQ(load.vms["cyan"].cpus.mean(), 4);
    topology.nodes[0].cpus = 0;
    EXPECT_FALSE(host_loads(topology, load)[0].cpu);
    EXPECT_TRUE(host_loads(topology, load)[0].memory);
}

TEST(Balance, cpus_are_admitted_up_to_the_overcommit) {
    Topology topology = testing::example_topology();
    for (Node& node : topology.nodes) {
        node.cpus = 4;
    }
    const auto said = [&](std::int64_t overcommit, std::int64_t cpus) {
        topology.policy.cpu_overcommit = overcommit;
        topology.vms[0].cpus = topology.vms[1].cpus = cpus;
        std::vector<Severity> all;
        for (const Finding& finding : check(topology)) {
            if (finding.code == "cpu-overcommitted" && finding.where == "/sites/rz1") {
                all.push_back(finding.severity);
            }
        }
        return all;
    };
    EXPECT_THAT(said(0, 99), ElementsAre());
    EXPECT_THAT(said(2, 4), ElementsAre());
    EXPECT_THAT(said(2, 5), ElementsAre(Severity::warning));
    EXPECT_THAT(said(2, 9), ElementsAre(Severity::error));
}

/// In the forms of libvirt 9.0 and Linux 6.1.
Reading reading(int cpu_seconds, int mib) {
    Reading all =
        read_domstats(fmt::format("Domain: 'web 1'\n  cpu.time={}000000000\n  balloon.rss=4096\n"
                                  "  block.0.name=vda\n  block.0.wr.bytes={}\n",
                                  cpu_seconds, mib << 20));
    read_addresses(all, "web 1",
                   " eth0  52:54:00:00:00:01  ipv6  fd00::1/64\n - - ipv4 172.17.0.1/16");
    read_addresses(all, "db",
                   " eth0  52:54:00:00:00:02  ipv6  fd00::2/64\n - - ipv4 172.17.0.1/16");
    read_connection(
        all, owners_of_addresses(all),
        fmt::format("ipv6 10 tcp 6 300 ESTABLISHED src={0}1 dst={0}2 sport=4000 dport=5432 "
                    "packets=9 bytes={1} "
                    "src={0}2 dst={0}1 sport=5432 dport=4000 packets=9 bytes={1} [ASSURED] mark=0",
                    "fd00:0000:0000:0000:0000:0000:0000:000", mib << 20));
    return parse_history(to_text(all) + "nan\t1\t1\tcpu\tdb\n1\t-1\t1\tcpu\tdb\n\t\n");
}

TEST(LoadHistory, adds_up_over_nodes_and_is_not_fooled_by_restarts) {
    History history = between(reading(100, 10), reading(130, 70), 60);
    add(history, between(reading(500, 10), reading(590, 70), 60));
    add(history, between(reading(590, 70), reading(5, 0), 60));
    add(history, between({}, reading(9000, 900), 60));
    EXPECT_EQ(owners_of_addresses(history).size(), 2U);
    const Load load = load_of(history, {{"web 1", "rot"}, {"db", "blau"}});
    EXPECT_EQ(load.vms.at("rot").cpus, (Series{120, 120, 1.5}));
    EXPECT_EQ(load.vms.at("rot").disk_mib.mean(), 1);
    EXPECT_EQ(load.traffic.at({"blau", "rot"}), 2);
    EXPECT_EQ(load.vms.size(), 1U);
    Topology topology = testing::example_topology();
    topology.vms[0].cpus = 8;
    topology.vms[0].memory_mib = 16;
    EXPECT_THAT(sizing_hints(topology, load, 120),
                ElementsAre("rot never used more than 1.5 of its 8 CPUs.",
                            "rot never used more than 4 of its 16 MiB."));
    EXPECT_THAT(sizing_hints(topology, load, 121), ElementsAre());
}

} // namespace
} // namespace twinsite::site
