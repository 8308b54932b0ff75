// The authority with its real store and gate, on a model of LIO.
#include "agents/iscsi-target/grant_access.hpp"
#include "lib/grant/codec.hpp"
#include "tests/unit/grant/fake_service.hpp"
#include "tests/unit/target/lio_fixture.hpp"

#include <twinsite/base/handle.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <future>

namespace twinsite::grant {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::UnorderedElementsAre;

class GrantAuthority : public target::LioTest {
protected:
    GrantAuthority() {
        wanted.luns = target::parse_luns("0=/dev/drbd0 1=/dev/drbd1 2=/dev/drbd2").value();
        EXPECT_TRUE(complete_identities(wanted, "", "", ""));
        fail_over();
    }

    void restart_service() {
        gate.emplace(tree, clock, wanted, iscsi_target::GrantSettings{.policy = policy});
        authority.emplace(medium, *gate, policy);
        EXPECT_TRUE(authority->open());
    }
    void fail_over() {
        EXPECT_TRUE(stop());
        wanted.access =
            iscsi_target::access_list(wanted, policy, Store(medium).load().value().record, "");
        EXPECT_TRUE(start());
        restart_service();
    }
    Result<Reply> ask(Verb verb, const std::string& owner = "rot", Claim claim = {1},
                      const std::string& name = "") {
        return authority->handle({verb, owner, {{owner, claim, name}}}, authority->generation());
    }
    /// Also logs in.
    std::string acquire(const std::string& owner = "rot", Claim claim = {1}) {
        std::string name = ask(Verb::acquire, owner, claim).value().grants.at(0).initiator;
        tree.set(acls + "/" + name + "/info", "InitiatorName: " + name);
        return name;
    }
    std::vector<std::string> writers(int lun = 1) {
        auto names = tree.directories(acls).value();
        std::erase_if(names, [&](const std::string& name) {
            return tree.read(fmt::format("{}/{}/lun_{}/write_protect", acls, name, lun))
                       .value_or("1") == "1";
        });
        return names;
    }
    /// Kills the service at its STEP-th write or ACL change; false if it has fewer.
    bool killed_at(int step, const std::function<void()>& action) {
        const auto count = [&] {
            EXPECT_LE(writers().size(), 1U);
            if (step-- == 0) {
                throw testing::Killed();
            }
            return Status();
        };
        const ScopeExit restore([&] {
            medium.during_write = [] { return Status(); };
            tree.after_change = [] {};
        });
        medium.during_write = count;
        tree.after_change = count;
        try {
            action();
            return false;
        } catch (const testing::Killed&) {
            return true;
        }
    }

    const std::string acls = fmt::format("iscsi/{}/tpgt_1/acls", target::red);
    testing::MemoryMedium medium;
    Policy policy{{1, 2}};
    std::optional<iscsi_target::LioGate> gate;
    std::optional<Authority> authority;
};

TEST_F(GrantAuthority, admits_only_the_newest_instance_across_a_failover) {
    EXPECT_THAT(writers(), IsEmpty());
    const std::string other = acquire("rosa", {2});
    const std::string old = acquire();
    const std::string current = acquire();
    EXPECT_NE(old, current);
    EXPECT_THAT(writers(), ElementsAre(current));
    EXPECT_EQ(tree.read(acls + "/" + current + "/auth/password").value(), "geheim123456");
    fail_over();
    EXPECT_THAT(writers(), ElementsAre(current));
    EXPECT_THAT(writers(2), ElementsAre(other));
    EXPECT_THAT(differences_now(), IsEmpty());
    wanted.incoming.password = "another123456";
    EXPECT_THAT(differences_now(), ElementsAre(HasSubstr("CHAP")));
}

TEST_F(GrantAuthority, survives_a_crash_at_every_step) {
    const std::string other = acquire("rosa", {2});
    for (const bool node_fails : {false, true}) {
        int step = 0;
        for (bool killed = true; killed; ++step) {
            const std::string revoked = acquire();
            const std::string old = acquire();
            killed = killed_at(step, [&] { acquire(); });
            node_fails ? fail_over() : restart_service();
            ASSERT_EQ(writers().size(), 1U) << step;
            EXPECT_NE(writers().front(), revoked) << step;
            EXPECT_EQ(writers().front() == old, step == 0) << step;
            EXPECT_EQ(tree.read(acls + "/" + writers().front() + "/auth/userid").value(), "user");
            EXPECT_THAT(writers(2), ElementsAre(other));
        }
        EXPECT_GT(step, 10);
    }
}

TEST_F(GrantAuthority, ends_the_sessions_of_a_name_that_loses_one_of_its_luns) {
    const std::string witness = acls + "/iqn.x:old/witness"; // disappears with the ACL
    bool killed = true;
    for (int step = 1; killed; ++step) {
        ASSERT_TRUE(ask(Verb::adopt, "rot", {1}, "iqn.x:OLD"));
        ASSERT_TRUE(ask(Verb::adopt, "rot", {2}, "iqn.x:OLD"));
        tree.set(witness, "1");
        killed = killed_at(step, [&] { EXPECT_TRUE(ask(Verb::revoke)); });
        restart_service();
        EXPECT_FALSE(tree.read(witness)) << step;
        EXPECT_THAT(writers(), IsEmpty());
        EXPECT_THAT(writers(2), ElementsAre("iqn.x:old"));
    }
}

TEST_F(GrantAuthority, loses_nothing_with_either_copy) {
    acquire();
    const std::string current = acquire();
    for (const unsigned copy : {0U, 1U, 0U}) {
        medium.damage(copy);
        fail_over();
        EXPECT_THAT(writers(), ElementsAre(current));
    }
}

TEST_F(GrantAuthority, keeps_a_valid_copy_through_repeated_write_errors) {
    const std::string old = acquire();
    int writes = 0;
    medium.during_write = [&] {
        return ++writes == 1 ? Status() : fail(ErrorKind::internal, "EIO");
    };
    EXPECT_FALSE(ask(Verb::acquire));
    EXPECT_FALSE(ask(Verb::acquire));
    EXPECT_THAT(writers(), ElementsAre(old));
    medium.during_write = [] { return Status(); };
    EXPECT_EQ(Store(medium).load().value().condition, Condition::intact);
}

TEST_F(GrantAuthority, issues_nothing_if_the_revocation_fails) {
    const std::string old = acquire();
    tree.failures[old] = EBUSY;
    EXPECT_FALSE(ask(Verb::acquire));
    EXPECT_THAT(writers(), ElementsAre(old));
}

TEST_F(GrantAuthority, admits_nobody_with_a_damaged_record_until_it_is_recovered) {
    const std::string old = acquire();
    const std::string current = acquire();
    medium.damage(0);
    medium.damage(1);
    fail_over();
    EXPECT_THAT(writers(), IsEmpty());
    EXPECT_FALSE(lio.observe(wanted).value().open_to_all);
    EXPECT_THAT(ask(Verb::acquire).error().message, HasSubstr("twinsite grant recover"));
    EXPECT_TRUE(ask(Verb::reset));
    EXPECT_TRUE(ask(Verb::adopt, "rot", {1}, current));
    EXPECT_FALSE(ask(Verb::adopt, "rot", {1}, old));
    EXPECT_TRUE(ask(Verb::format)); // repeating it keeps an intact record
    fail_over();
    EXPECT_THAT(writers(), ElementsAre(current));
}

TEST_F(GrantAuthority, overwrites_unknown_data_only_on_request) {
    medium.bytes.assign(medium.bytes.size(), '\0').back() = 'x';
    const std::string before = medium.bytes;
    fail_over();
    EXPECT_FALSE(ask(Verb::acquire));
    EXPECT_THAT(ask(Verb::reset).error().message, HasSubstr("--overwrite"));
    EXPECT_TRUE(medium.bytes == before);
    EXPECT_TRUE(ask(Verb::format));
    EXPECT_TRUE(ask(Verb::acquire));
    EXPECT_EQ(medium.bytes.back(), 'x');
}

TEST_F(GrantAuthority, reads_version_1_and_never_overwrites_a_newer_one) {
    const auto store = [&](int version) {
        const std::string body = fmt::format(
            R"({{"version":{},"generation":7,"grants":[{{"owner":"rot","initiator":"iqn.x:v1",)"
            R"("generation":7,"lun":1,"access":"exclusive","offset":0,"size":0}}]}})",
            version);
        EXPECT_TRUE(medium.write(0, fmt::format("twinsite-grants {} {}\n{}", body.size(),
                                                keyed_digest("twinsite-grants", body), body)));
        fail_over();
    };
    store(1);
    EXPECT_THAT(writers(), ElementsAre("iqn.x:v1"));
    store(2);
    EXPECT_THAT(writers(), IsEmpty());
    EXPECT_THAT(ask(Verb::format).error().message, HasSubstr("upgrade twinsite"));
}

TEST_F(GrantAuthority, rejects_a_request_that_was_overtaken) {
    const auto seen = authority->generation();
    const std::string current = acquire();
    EXPECT_FALSE(authority->handle({Verb::acquire, "rot", {{.claim = {1}}}}, seen));
    EXPECT_TRUE(authority->handle({Verb::acquire, "rosa", {{.claim = {2}}}}, seen));
    EXPECT_THAT(writers(), ElementsAre(current));
}

TEST_F(GrantAuthority, takes_a_volume_from_another_owner_only_after_its_logout) {
    const std::string first = acquire();
    EXPECT_EQ(ask(Verb::acquire, "rosa").error().message, "LUN 1 is in use by rot");
    EXPECT_FALSE(ask(Verb::extend));
    tree.set(acls + "/" + first + "/info", "No active iSCSI Session for Initiator Endpoint");
    const std::string second = acquire("rosa");
    EXPECT_THAT(writers(), ElementsAre(second));
}

TEST_F(GrantAuthority, lets_slices_shareable_disks_and_readers_coexist) {
    const std::string low = acquire("a", {1, Access::exclusive, 0, 100});
    const std::string high = acquire("b", {1, Access::exclusive, 100, 100});
    acquire("c", {1, Access::read});
    EXPECT_FALSE(ask(Verb::acquire, "d", {1, Access::exclusive, 199, 100}));
    EXPECT_FALSE(ask(Verb::acquire, "d", {1, Access::shared}));
    EXPECT_THAT(writers(), UnorderedElementsAre(low, high));
    acquire("e", {2, Access::shared});
    const std::string peer = acquire("f", {2, Access::shared});
    const std::string restarted = acquire("e", {2, Access::shared});
    EXPECT_THAT(writers(2), UnorderedElementsAre(peer, restarted));
}

TEST_F(GrantAuthority, revokes_the_destination_of_a_disk_move_at_the_next_start) {
    const std::string source = acquire();
    EXPECT_TRUE(ask(Verb::extend, "rot", {2}));
    EXPECT_THAT(writers(), ElementsAre(source));
    EXPECT_EQ(writers(2).size(), 1U);
    acquire();
    EXPECT_THAT(writers(2), IsEmpty());
}

TEST_F(GrantAuthority, forgets_the_grant_of_a_removed_volume) {
    acquire();
    policy.luns = {2};
    restart_service();
    policy.luns = {1, 2};
    fail_over();
    EXPECT_THAT(writers(), IsEmpty());
}

TEST_F(GrantAuthority, confines_listed_initiators_to_external_volumes) {
    policy.external = {2};
    fail_over();
    EXPECT_THAT(writers(), IsEmpty());
    EXPECT_THAT(writers(2), ElementsAre("iqn.x:a", "iqn.x:b"));
    EXPECT_FALSE(ask(Verb::acquire, "rot", {2}));
    EXPECT_FALSE(ask(Verb::acquire, "rot", {0}));
    policy.enforced = false;
    fail_over();
    EXPECT_THAT(writers(), ElementsAre("iqn.x:a", "iqn.x:b"));
    EXPECT_THAT(writers(0), IsEmpty());
}

TEST_F(GrantAuthority, adopts_neither_shared_nor_invalid_names) {
    EXPECT_TRUE(ask(Verb::adopt, "rot", {1}, "iqn.x:host"));
    for (const char* name : {"iqn.x:host", "", "..", "a/b", "a b"}) {
        EXPECT_FALSE(ask(Verb::adopt, "rosa", {2}, name)) << name;
    }
}

TEST_F(GrantAuthority, answers_monitors_while_a_write_is_blocked) {
    acquire();
    medium.during_write = [&] {
        EXPECT_TRUE(std::async(std::launch::async, [&] {
                        return ask(Verb::verify) && ask(Verb::list);
                    }).get());
        return Status();
    };
    acquire();
}

TEST_F(GrantAuthority, a_joined_name_lasts_as_long_as_its_grant) {
    const std::string issued = acquire();
    const std::string joined = joined_name(issued, "rz1-b");
    EXPECT_FALSE(ask(Verb::join, "rosa", {1}, joined));
    EXPECT_FALSE(ask(Verb::join, "rot", {2}, joined));
    EXPECT_FALSE(ask(Verb::join, "rot", {1}, issued + ":/x"));
    EXPECT_TRUE(ask(Verb::join, "rot", {1}, joined));
    EXPECT_TRUE(ask(Verb::join, "rot", {1}, joined));
    fail_over();
    EXPECT_THAT(writers(), UnorderedElementsAre(issued, joined));
    const std::string successor = acquire();
    EXPECT_FALSE(ask(Verb::join, "rot", {1}, joined));
    const std::string reader = acquire("rosa", {1, Access::read});
    EXPECT_TRUE(ask(Verb::join, "rosa", {1}, joined_name(reader, "rz1-b")));
    EXPECT_THAT(writers(), ElementsAre(successor));
}

} // namespace
} // namespace twinsite::grant
