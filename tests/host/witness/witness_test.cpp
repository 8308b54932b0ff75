// The transactions that keep two sites apart, against a real etcd on the loopback.
#include "tests/host/witness/etcd_server.hpp"
#include "tests/support/scratch_directory.hpp"

#include <twinsite/witness/witness.hpp>

#include <gtest/gtest.h>

namespace twinsite::witness {
namespace {

using arbiter::Transaction;

class WitnessTest : public ::testing::Test {
protected:
    testing::ScratchDirectory scratch;
    testing::EtcdServer etcd{scratch.path()};
    SystemClock clock;
    std::unique_ptr<Witness> one;
    std::unique_ptr<Witness> other;
    const arbiter::Hosts hosts{{{"a", {"a1", "a2"}}, {"b", {"b1", "b2"}}}};

    [[nodiscard]] Deadline soon() const { return Deadline::after(clock, Milliseconds(5'000)); }
    [[nodiscard]] Access access(const std::string& cluster = "test") const {
        // Nobody listens at port 1: there the next member is asked.
        return {.urls = {"http://127.0.0.1:1", etcd.url()}, .cluster = cluster};
    }
    Answer commit(Witness& witness, const Transaction& transaction) const {
        const auto answer = witness.commit(transaction, soon());
        EXPECT_TRUE(answer) << (answer ? "" : answer.error().message);
        return answer.value_or(Answer{});
    }
    arbiter::WitnessState seen() { return commit(*one, {}).state; }

    void SetUp() override {
        one = open(access(), clock).value();
        other = open(access(), clock).value();
        const bool up =
            poll_until(clock, Deadline::after(clock, Milliseconds(20'000)), Milliseconds(50),
                       [&] { return etcd.ended() || one->commit({}, soon()).has_value(); });
        if (etcd.missing()) {
            GTEST_SKIP() << "etcd is not installed: \"./run setup\" fetches it, where the mirror "
                            "has it";
        }
        ASSERT_TRUE(up && !etcd.ended());
    }
};

TEST_F(WitnessTest, a_lun_is_written_alone_by_one_site_only) {
    ASSERT_TRUE(one->renew_lease(Milliseconds(5'000), soon()));
    const arbiter::Presence a1{"boot-a1", "7", {"a1", "a2"}, true};
    EXPECT_TRUE(commit(*one, arbiter::renew("a1", a1)).done);
    EXPECT_EQ(seen().present.at("a1"), a1);

    const arbiter::Asker in_a{"a1", "a", seen().lead(hosts, "a")};
    const arbiter::Asker in_b{"b1", "b", seen().lead(hosts, "b")};
    const auto before = seen();
    EXPECT_TRUE(commit(*one, *arbiter::go_solo(before, "red", in_a)).done);
    EXPECT_FALSE(commit(*other, *arbiter::go_solo(before, "red", in_b)).done)
        << "it was free when b looked, but not any more";
    EXPECT_FALSE(arbiter::go_solo(seen(), "red", in_b));

    const arbiter::Solo old = seen().solos.at("red");
    EXPECT_TRUE(commit(*one, *arbiter::go_solo(seen(), "red", in_a)).done) << "a second cut";
    EXPECT_FALSE(commit(*one, arbiter::end_solo("red", old)).done)
        << "the end of the first one comes too late";
    EXPECT_TRUE(commit(*one, arbiter::end_solo("red", seen().solos.at("red"))).done);
    EXPECT_TRUE(seen().solos.empty());
}

TEST_F(WitnessTest, keys_of_a_newer_release_are_refused_and_not_changed) {
    EXPECT_TRUE(commit(*other, {{}, {{"version", "1"}}}).done);
    EXPECT_TRUE(commit(*one, {{}, {{"solo/red", "a"}}}).done);
    EXPECT_FALSE(other->commit({{}, {{"version", "2"}}}, soon()));
    for (int attempt = 0; attempt < 2; ++attempt) {
        // If this write took effect, the answer would be of version 1 again.
        const auto refused = one->commit({{}, {{"version", "1"}}}, soon());
        ASSERT_FALSE(refused);
        EXPECT_NE(refused.error().message.find("twinsite/test/ has format version 2"),
                  std::string::npos);
    }
}

TEST_F(WitnessTest, to_be_there_needs_no_more_writing) {
    ASSERT_TRUE(one->renew_lease(Milliseconds(5'000), soon()));
    const arbiter::Presence a1{"boot-a1", "7", {"a1", "a2"}, true};
    EXPECT_FALSE(commit(*one, arbiter::still_there("a1", a1)).done) << "not yet there";
    ASSERT_TRUE(commit(*one, arbiter::renew("a1", a1)).done);
    const Answer still = commit(*one, arbiter::still_there("a1", a1));
    EXPECT_TRUE(still.done);
    EXPECT_EQ(still.state.present.at("a1"), a1);
    ASSERT_TRUE(commit(*other, arbiter::condemn(seen(), hosts, "a2")).done);
    ASSERT_TRUE(commit(*other, arbiter::record_death(seen(), "a1", false)).done);
    EXPECT_FALSE(commit(*one, arbiter::still_there("a1", a1)).done) << "the outlets are off";
}

TEST_F(WitnessTest, who_lost_the_lead_of_its_site_gets_no_lun) {
    const arbiter::Asker isolated{"a1", "a", seen().lead(hosts, "a")};
    ASSERT_TRUE(commit(*other, arbiter::take_lead("a", {"a2"}, seen().lead(hosts, "a"))).done);
    EXPECT_FALSE(commit(*one, *arbiter::go_solo(seen(), "red", isolated)).done);
}

TEST_F(WitnessTest, a_lease_runs_out_and_a_death_is_of_one_start) {
    ASSERT_TRUE(one->renew_lease(Milliseconds(1'000), soon()));
    ASSERT_TRUE(commit(*one, arbiter::renew("a1", {"first", "1", {"a1"}, true})).done);
    EXPECT_FALSE(commit(*other, arbiter::record_death(seen(), "a1", true)).done) << "it is there";
    EXPECT_TRUE(poll_until(clock, Deadline::after(clock, Milliseconds(15'000)), Milliseconds(100),
                           [&] { return seen().present.empty(); }));
    EXPECT_TRUE(commit(*other, arbiter::record_death(seen(), "a1", true)).done);
    EXPECT_TRUE(seen().is_dead("a1"));

    ASSERT_TRUE(one->renew_lease(Milliseconds(5'000), soon())) << "a new lease";
    EXPECT_FALSE(commit(*one, arbiter::renew("a1", {"first", "1", {"a1"}, true})).done);
    EXPECT_TRUE(arbiter::must_end(seen(), "a1", "first"));
    EXPECT_FALSE(arbiter::must_end(seen(), "a1", "second"));
    EXPECT_TRUE(
        commit(*one, arbiter::return_to_life(seen(), "a1", {"second", "2", {"a1"}, false})).done);
    EXPECT_FALSE(seen().is_dead("a1"));
    EXPECT_EQ(seen().present.at("a1").boot, "second");
}

TEST_F(WitnessTest, clusters_that_share_it_do_not_see_each_other) {
    ASSERT_TRUE(commit(*one, arbiter::take_lead("a", {"a2"}, seen().lead(hosts, "a"))).done);
    const auto neighbour = open(access("test2"), clock).value();
    EXPECT_TRUE(commit(*neighbour, {}).state.leads.empty());
}

TEST(WitnessAccess, an_address_that_is_none_is_told) {
    SystemClock clock;
    for (const char* url : {"etcd.example:2379", "http://", "https://host:port", "ftp://host"}) {
        const auto opened = open({.urls = {url}, .cluster = "test"}, clock);
        ASSERT_FALSE(opened) << url;
        EXPECT_EQ(opened.error().kind, ErrorKind::invalid_config) << url;
    }
}

} // namespace
} // namespace twinsite::witness
