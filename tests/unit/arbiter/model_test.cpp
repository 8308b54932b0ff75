// The policy "arbitrated" as a whole: random faults on random clusters, and the events that it
// exists for. TWINSITE_MODEL_RUNS and TWINSITE_MODEL_SEED ask for more and for others.
#include "tests/unit/arbiter/world.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <functional>

namespace twinsite::arbiter::model {
namespace {

unsigned from_environment(const char* name, unsigned otherwise) {
    const char* text = std::getenv(name);
    return text == nullptr ? otherwise : static_cast<unsigned>(std::strtoul(text, nullptr, 10));
}

std::vector<Names> random_groups(World& world) {
    std::vector<Names> groups(2);
    if (world.between(0, 1) == 0) { // along the sites
        for (const auto& [site, hosts] : world.sites().by_site) {
            groups[site == world.sites().by_site.begin()->first ? 0 : 1] = hosts;
        }
        return groups;
    }
    groups.resize(static_cast<std::size_t>(world.between(2, 3)));
    for (const std::string& host : world.sites().all()) {
        groups[static_cast<std::size_t>(world.between(0, static_cast<Time>(groups.size()) - 1))]
            .insert(host);
    }
    return groups;
}

void random_fault(World& world) {
    const Names all = world.sites().all();
    const auto some_host = [&] {
        return *std::next(all.begin(), world.between(0, static_cast<Time>(all.size()) - 1));
    };
    const std::string site = world.between(0, 1) == 0 ? "a" : "b";
    switch (world.between(0, 10)) {
    case 0:
    case 1:
        world.partition(random_groups(world));
        break;
    case 2:
        world.partition(random_groups(world), true, false);
        break;
    case 3:
        world.partition(random_groups(world), false, true);
        break;
    case 4:
        world.heal();
        break;
    case 5:
        world.kill(some_host(), world.between(10, 90) * 1'000);
        break;
    case 6:
        for (const std::string& host : world.sites().of(site)) {
            world.kill(host, world.between(60, 90) * 1'000);
        }
        break;
    case 7:
        world.stop_arbiter(some_host(), world.between(2, 25) * 1'000);
        break;
    case 8:
        world.witness_sees(some_host(), world.between(0, 1) == 0);
        break;
    case 9:
        world.witness_forgets();
        break;
    default:
        world.witness_up(world.between(0, 2) != 0);
        break;
    }
}

void repair(World& world) {
    world.heal();
    world.witness_up(true);
    for (const std::string& host : world.sites().all()) {
        world.witness_sees(host, true);
    }
    for (const char* site : {"a", "b"}) {
        world.pdus_answer(site, site == std::string("a") ? "b" : "a", true);
    }
}

const std::vector<std::map<std::string, int>> clusters{{{"a", 1}, {"b", 1}},
                                                       {{"a", 2}, {"b", 2}},
                                                       {{"a", 2}, {"b", 1}},
                                                       {{"a", 3}, {"b", 2}},
                                                       {{"a", 3}, {"b", 3}}};

void strike(World& world) {
    if (world.between(0, 1) == 0) {
        world.pdus_answer("a", "b", false);
        world.pdus_answer("b", "a", false);
    }
    const int faults = world.between(1, 6);
    for (int fault = 0; fault < faults && world.violation().empty(); ++fault) {
        random_fault(world);
        world.run(world.between(1, 40) * 1'000);
    }
}

TEST(ArbitratedModel, no_acknowledged_write_is_lost_and_all_comes_home_by_itself) {
    const unsigned first = from_environment("TWINSITE_MODEL_SEED", 1);
    const unsigned runs = from_environment("TWINSITE_MODEL_RUNS", 40);
    for (unsigned seed = first; seed < first + runs; ++seed) {
        World world(clusters[seed % clusters.size()], seed);
        strike(world);
        repair(world);
        world.run(240'000);
        ASSERT_EQ(world.violation(), "") << "seed " << seed << "\n" << world.history();
        for (const auto& [site, hosts] : world.sites().by_site) {
            ASSERT_LT(world.standing(site), 1'000)
                << "seed " << seed << ": LUN " << site << " does not write\n"
                << world.history();
        }
    }
}

/// No PDU responds, so that everything depends on self-fencing.
void strike_with_unarmed_hosts(World& world) {
    for (const char* site : {"a", "b"}) {
        world.pdus_answer(site, "a", false);
        world.pdus_answer(site, "b", false);
    }
    for (int fault = 0; fault < 5 && world.violation().empty(); ++fault) {
        for (const std::string& host : world.sites().all()) {
            world.disarm(host, world.between(0, 1) == 0);
            world.run(world.between(0, 2'000));
            world.witness_sees(host, world.between(0, 2) != 0);
        }
        random_fault(world);
        world.run(world.between(1, 70) * 1'000);
    }
}

TEST(ArbitratedModel, an_unarmed_host_is_never_presumed_dead) {
    const unsigned first = from_environment("TWINSITE_MODEL_SEED", 1);
    for (unsigned seed = first; seed < first + from_environment("TWINSITE_MODEL_RUNS", 40);
         ++seed) {
        World world(clusters[seed % clusters.size()], seed);
        strike_with_unarmed_hosts(world);
        ASSERT_EQ(world.violation(), "") << "seed " << seed << "\n" << world.history();
    }
}

TEST(ArbitratedModel, would_find_a_proof_of_death_that_ignores_the_watchdog) {
    std::string found;
    for (unsigned seed = 1; seed < 400 && found.empty(); ++seed) {
        World world(clusters[seed % clusters.size()], seed, {.trusts_everyone = true});
        strike_with_unarmed_hosts(world);
        found = world.violation();
    }
    EXPECT_TRUE(found.ends_with("lives, but is proven dead by time")) << found;
}

/// The membership still has the dead, and has stood for long.
TEST(ArbitratedModel, a_witness_that_is_set_up_anew_just_when_a_site_dies_in_a_cut) {
    for (Time after = 0; after <= 12'000; after += 2'000) {
        World world({{"a", 2}, {"b", 2}}, 1);
        world.partition({world.sites().of("a"), world.sites().of("b")}, true, false);
        world.run(30'000);
        world.kill("b1", 0);
        world.kill("b2", 0);
        world.run(after);
        world.witness_forgets();
        world.run(120'000);
        ASSERT_EQ(world.violation(), "") << world.history();
    }
}

/// Every way in which HOSTS, from the one numbered NEXT on, can fall apart.
void fall_apart(const std::vector<std::string>& hosts, std::size_t next, std::vector<Names>& groups,
                const std::function<void()>& visit) {
    if (next == hosts.size()) {
        visit();
        return;
    }
    for (std::size_t group = 0; group < groups.size(); ++group) {
        groups[group].insert(hosts[next]);
        fall_apart(hosts, next + 1, groups, visit);
        groups[group].erase(hosts[next]);
    }
    groups.push_back({hosts[next]});
    fall_apart(hosts, next + 1, groups, visit);
    groups.pop_back();
}

std::vector<std::vector<Names>> all_partitions(const Names& names) {
    std::vector<std::vector<Names>> all;
    std::vector<Names> groups;
    fall_apart({names.begin(), names.end()}, 0, groups, [&] { all.push_back(groups); });
    return all;
}

/// Each way to fall apart, and then each other way, or the death of each host.
void play_all(const std::map<std::string, int>& cluster, bool twice) {
    const Names hosts = World(cluster, 1).sites().all();
    std::vector<std::function<void(World&)>> events{[](World& world) { world.heal(); }};
    for (const std::string& host : hosts) {
        events.emplace_back([host](World& world) { world.kill(host, 60'000); });
    }
    const auto partitions = all_partitions(hosts);
    for (const auto& groups : partitions) {
        if (twice) {
            events.emplace_back([&groups](World& world) { world.partition(groups); });
        }
    }
    for (const auto& first : partitions) {
        for (const auto& then : events) {
            World world(cluster, 1);
            world.partition(first);
            world.run(25'000);
            then(world);
            world.run(30'000);
            repair(world);
            world.run(200'000);
            ASSERT_EQ(world.violation(), "") << world.history();
            ASSERT_LT(world.standing("a"), 1'000) << world.history();
            ASSERT_LT(world.standing("b"), 1'000) << world.history();
        }
    }
}

TEST(ArbitratedModel, every_two_faults_of_the_smallest_clusters) {
    play_all({{"a", 1}, {"b", 1}}, true);
    play_all({{"a", 2}, {"b", 1}}, true);
}

TEST(ArbitratedModel, every_cut_of_two_and_two_hosts_and_a_death) {
    play_all({{"a", 2}, {"b", 2}}, false);
}

/// About one seed in 300 exposes this bug, so use TWINSITE_MODEL_RUNS=2000 after changing a
/// timeout. To save time, the search starts at a seed that is known to expose it.
TEST(ArbitratedModel, the_random_search_finds_a_proof_of_death_after_one_second) {
    Timing hasty;
    hasty.dead = {Milliseconds(1'000), Milliseconds(1'000)};
    std::string found;
    for (unsigned seed = 1'220; seed < 3'000 && found.empty(); ++seed) {
        World world(clusters[seed % clusters.size()], seed, hasty);
        strike(world);
        found = world.violation();
    }
    EXPECT_TRUE(found.ends_with("lives, but is proven dead by time")) << found;
}

TEST(ArbitratedModel, would_find_a_proof_of_death_that_comes_too_soon) {
    Timing hasty;
    hasty.dead = {Milliseconds(0), Milliseconds(0)};
    std::string found;
    for (unsigned seed = 1; seed < 40 && found.empty(); ++seed) {
        World world({{"a", 2}, {"b", 2}}, seed, hasty);
        world.pdus_answer("b", "a", false);
        world.witness_sees("b1", false);
        world.witness_sees("b2", false);
        world.partition({{"a1", "a2"}, {"b1", "b2"}});
        world.run(40'000);
        found = world.violation();
    }
    EXPECT_NE(found, "");
}

class Story : public testing::Test {
protected:
    World world{{{"a", 2}, {"b", 2}}, 7};
    std::vector<Names> sites{{"a1", "a2"}, {"b1", "b2"}};

    void TearDown() override {
        EXPECT_EQ(world.violation(), "");
        if (HasFailure()) {
            std::fputs(world.history().c_str(), stdout);
        }
    }
    /// The longest pause of both LUNs in the next DURATION.
    Time longest_pause(Time duration) {
        Time longest = 0;
        for (Time end = world.now() + duration; world.now() < end;) {
            world.run(tick);
            longest = std::max({longest, world.standing("a"), world.standing("b")});
        }
        return longest;
    }
};

TEST_F(Story, in_a_cut_both_sites_go_on_and_nobody_is_fenced) {
    world.partition(sites);
    EXPECT_LT(longest_pause(300'000), 20'000);
    EXPECT_TRUE(world.ended().empty());
    EXPECT_EQ(world.writer("a"), "a1");
    EXPECT_EQ(world.writer("b"), "b1");
    world.heal();
    EXPECT_LT(longest_pause(60'000), 1'000);
    EXPECT_TRUE(world.ended().empty());
}

TEST_F(Story, a_dead_site_is_taken_over) {
    world.pdus_answer("b", "a", false);
    world.kill("b1", 0);
    world.kill("b2", 0);
    world.run(60'000);
    EXPECT_EQ(world.writer("b"), "a1");
    EXPECT_LT(world.standing("b"), 1'000);
    EXPECT_TRUE(world.ended().empty());
}

TEST_F(Story, a_host_that_dies_in_a_cut_costs_its_site_nothing_else) {
    world.partition(sites);
    world.run(40'000);
    world.kill("b2", 20'000);
    world.run(60'000);
    EXPECT_EQ(world.writer("b"), "b1");
    EXPECT_LT(world.standing("b"), 1'000);
    EXPECT_TRUE(world.ended().empty());
}

TEST_F(Story, a_site_that_wrote_alone_and_died_is_not_taken_over) {
    world.partition(sites);
    world.run(40'000);
    world.kill("b1", 0);
    world.kill("b2", 0);
    world.run(120'000);
    EXPECT_EQ(world.writer("b"), "") << "its last writes are only there";
    EXPECT_EQ(world.writer("a"), "a1");
}

TEST_F(Story, an_isolated_host_ends_itself_and_its_lun_is_taken_over) {
    world.pdus_answer("b", "a", false);
    world.partition({{"a1", "a2", "b2"}, {"b1"}});
    world.run(70'000);
    EXPECT_EQ(world.writer("b"), "a1");
    EXPECT_LT(world.standing("b"), 1'000);
}

TEST_F(Story, without_the_witness_a_whole_cluster_goes_on) {
    world.witness_up(false);
    EXPECT_LT(longest_pause(60'000), 1'000);
    EXPECT_TRUE(world.ended().empty());
}

} // namespace
} // namespace twinsite::arbiter::model
