// Arbiters with a Corosync and a witness that tests can turn.
#pragma once

#include "arbiter/arbiter.hpp"
#include "tests/support/fake_clock.hpp"
#include "tests/support/scratch_directory.hpp"
#include "tests/unit/arbiter/world.hpp"

#include <gtest/gtest.h>

namespace twinsite::arbiter {

class FakeDevice final : public quorum::Device {
public:
    quorum::Membership members{"1.4", {1, 2, 3, 4}};
    bool has_quorum = true;
    std::vector<bool> votes;

    [[nodiscard]] int descriptor() const override { return -1; }
    Status look() override { return {}; }
    [[nodiscard]] const quorum::Membership& membership() const override { return members; }
    [[nodiscard]] bool quorate() const override { return has_quorum; }
    [[nodiscard]] bool joined() const override { return true; }
    [[nodiscard]] bool is_attached() const override { return true; }
    Status attach() override { return {}; }
    Status vote(bool yes) override {
        votes.push_back(yes);
        return {};
    }
};

/// One host's way to the witness that all share.
class FakeWitness final : public witness::Witness {
public:
    FakeWitness(model::Witness& shared, std::string owner)
        : shared_(shared)
        , owner_(std::move(owner)) {}

    bool answers = true;
    int changes = 0;

    Status renew_lease(Milliseconds /*life*/, const Deadline& /*deadline*/) override {
        shared_.renew_lease(owner_, 1'000'000);
        return answers ? Status{} : fail(ErrorKind::unreachable, "no answer from etcd");
    }
    Result<witness::Answer> commit(const Transaction& transaction,
                                   const Deadline& /*deadline*/) override {
        if (!answers) {
            return fail(ErrorKind::unreachable, "no answer from etcd");
        }
        const bool done = shared_.commit(transaction, owner_);
        changes += done && !transaction.then.empty() ? 1 : 0;
        return witness::Answer{done, shared_.read()};
    }

private:
    model::Witness& shared_;
    std::string owner_;
};

inline Plan plan_for(const std::string& own) {
    return {.own = own,
            .hosts = {{{"a", {"a1", "a2"}}, {"b", {"b1", "b2"}}}},
            .names = {{1, "a1"}, {2, "a2"}, {3, "b1"}, {4, "b2"}},
            .luns = {{"red", {"a", {"a1", "b1"}}}, {"blue", {"b", {"a1", "b1"}}}},
            .vms = {{"home", {"blue"}}, {"moving", {"red"}}, {"here", {"red"}}},
            .bounds = {},
            .notice = Milliseconds(5'000),
            .lease = Milliseconds(8'000),
            .witness = {}};
}

struct OneHost {
    OneHost(const std::string& name, model::Witness& shared, Clock& clock)
        : witness(shared, name)
        , arbiter(plan_for(name), "boot-" + name, scratch.path() / "witness",
                  {device, witness, clock, [this] { return activity; },
                   [this](bool /*idle*/) { return armed; }}) {
        turn();
    }

    void turn() {
        EXPECT_TRUE(arbiter.look());
        arbiter.turn();
        EXPECT_TRUE(arbiter.vote());
    }
    void join(std::string ring, std::vector<std::uint32_t> ids) {
        device.members = {std::move(ring), std::move(ids)};
        turn();
    }

    testing::ScratchDirectory scratch;
    Activity activity;
    bool armed = true;
    FakeDevice device;
    FakeWitness witness;
    Arbiter arbiter;
};

class Service : public ::testing::Test {
protected:
    testing::FakeClock clock;
    model::Witness shared;
    OneHost a1{"a1", shared, clock};
    OneHost b1{"b1", shared, clock};

    /// Both have seen their mirrors whole under this witness.
    void trust() {
        clock.pause(Milliseconds(61'000));
        for (OneHost* host : {&a1, &b1}) {
            host->turn();
            host->arbiter.answer({"solo", "red"});
            host->arbiter.answer({"solo", "blue"});
        }
    }
    void cut() {
        a1.join("1.8", {1, 2});
        b1.join("3.8", {3, 4});
    }
    static Proof proof(OneHost& host, const std::vector<std::string>& words) {
        const Reply reply = host.arbiter.answer(words);
        return reply.proof;
    }
};

} // namespace twinsite::arbiter
