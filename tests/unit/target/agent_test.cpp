#include "agents/iscsi-target/settings.hpp"
#include "agents/iscsi-target/target_agent.hpp"
#include "tests/support/fake_clock.hpp"
#include "tests/support/scratch_directory.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::iscsi_target {
namespace {

using ocf::ExitCode;
using target::Exported;
using target::Presence;
using target::Specification;
using ::testing::HasSubstr;

/// Exports what it is told to.
class FakeEngine final : public target::Engine {
public:
    Result<Exported> found = Exported{};
    Status start_result{};
    Status stop_result{};
    Status change_result{};
    std::function<void(Exported&)> spoil = [](Exported&) {};
    int starts = 0;
    int stops = 0;
    int changes = 0;

    static Exported as_wanted(const Specification& wanted) {
        Exported made;
        made.presence = Presence::ours;
        made.enabled = true;
        made.open_to_all = true;
        for (const auto& portal : wanted.portals) {
            made.portals.push_back(portal.text());
        }
        for (const auto& lun : wanted.luns) {
            made.luns.push_back({.number = lun.number,
                                 .path = lun.path,
                                 .active = true,
                                 .identity = lun.identity,
                                 .attributes = {}});
        }
        made.incoming = wanted.incoming;
        made.authenticated = !wanted.incoming.empty();
        return made;
    }

    [[nodiscard]] std::string_view name() const override { return "fake"; }
    Result<Exported> observe(const Specification&) override { return found; }
    Status start(const Specification& wanted, const target::Progress&) override {
        ++starts;
        if (start_result) {
            found = as_wanted(wanted);
            spoil(*found);
        }
        return start_result;
    }
    Status change_luns(const Specification& wanted, const Exported&,
                       const target::Progress&) override {
        ++changes;
        if (change_result) {
            found = as_wanted(wanted);
        }
        return change_result;
    }
    Status stop(std::string_view, const target::Progress&) override {
        ++stops;
        if (stop_result) {
            found = Exported{};
        }
        return stop_result;
    }
};

class FakeNetwork final : public NetworkCheck {
public:
    Status result{};
    int checks = 0;
    std::vector<target::Portal> portals{};
    Status check(const Specification& wanted) override {
        ++checks;
        portals = wanted.portals;
        return result;
    }
};

class FakeAddresses final : public LocalAddresses {
public:
    Result<std::set<std::string>> addresses = std::set<std::string>{"192.0.2.1"};
    Result<std::set<std::string>> all() override { return addresses; }
};

class FakeBacking final : public BackingWatch {
public:
    std::string answer{};
    unsigned warn = 0;
    int remembered = 0;
    void remember(const Specification&) override { ++remembered; }
    std::string warning(const Specification&, unsigned pool_warn) override {
        warn = pool_warn;
        return answer;
    }
};

class AgentTest : public ::testing::Test {
protected:
    ocf::Outcome act(const char* action, ocf::Outcome (TargetAgent::*what)()) {
        const auto request = ocf::parse_request(description(), action, environment, clock);
        if (!request) {
            return ocf::Outcome::of(request.error());
        }
        TargetAgent agent(*request, {engine, network, addresses, backing, [](const std::string&) {},
                                     [this](const Specification&) { return free_mirrors(); }});
        return (agent.*what)();
    }
    ocf::Outcome start() { return act("start", &TargetAgent::start); }
    ocf::Outcome reload() { return act("reload-agent", &TargetAgent::reload); }
    ocf::Outcome stop() { return act("stop", &TargetAgent::stop); }
    ocf::Outcome monitor() { return act("monitor", &TargetAgent::monitor); }
    ocf::Outcome validate() { return act("validate-all", &TargetAgent::validate); }

    testing::FakeClock clock;
    FakeEngine engine;
    FakeNetwork network;
    FakeAddresses addresses;
    FakeBacking backing;
    std::function<bool()> free_mirrors = [] { return false; };
    ocf::Environment environment{{"OCF_RESKEY_iqn", "iqn.2026-11.example:red"},
                                 {"OCF_RESKEY_luns", "0=/dev/drbd0"}};
};

TEST_F(AgentTest, start_is_verified_and_idempotent) {
    EXPECT_EQ(start().code, ExitCode::success);
    EXPECT_EQ(start().code, ExitCode::success);
    EXPECT_EQ(engine.starts, 1);
}

TEST_F(AgentTest, a_lun_that_joins_or_leaves_interrupts_nothing) {
    ASSERT_EQ(start().code, ExitCode::success);
    for (const char* luns : {"0=/dev/drbd0 1=/dev/drbd1", "0=/dev/drbd0"}) {
        environment["OCF_RESKEY_luns"] = luns;
        EXPECT_EQ(reload().code, ExitCode::success) << luns;
        EXPECT_EQ(monitor().code, ExitCode::success) << luns;
    }
    EXPECT_EQ(engine.changes, 2);
    EXPECT_EQ(engine.starts, 1);
    EXPECT_EQ(engine.stops, 0);
    EXPECT_EQ(backing.remembered, 3);
}

TEST_F(AgentTest, a_reload_that_cannot_be_done_is_told) {
    EXPECT_EQ(reload().code, ExitCode::not_running);
    ASSERT_EQ(start().code, ExitCode::success);
    engine.change_result = fail(ErrorKind::not_found, "LUN 1: /dev/drbd1 is not there");
    environment["OCF_RESKEY_luns"] = "0=/dev/drbd0 1=/dev/drbd1";
    EXPECT_EQ(reload().code, ExitCode::error);
    EXPECT_EQ(reload().reason, "LUN 1: /dev/drbd1 is not there");
}

TEST_F(AgentTest, a_half_built_target_is_built_anew) {
    engine.found->presence = Presence::ours;
    EXPECT_EQ(start().code, ExitCode::success);
    EXPECT_EQ(engine.starts, 1);
}

TEST_F(AgentTest, monitor_tells_absent_different_and_unknown_apart) {
    EXPECT_EQ(monitor().code, ExitCode::not_running);
    ASSERT_EQ(start().code, ExitCode::success);
    EXPECT_EQ(monitor().code, ExitCode::success);
    engine.found->luns[0].path = "/dev/drbd7";
    EXPECT_EQ(monitor().code, ExitCode::error);
    EXPECT_EQ(monitor().reason, "LUN 0 is /dev/drbd7 instead of /dev/drbd0");
    engine.found = fail(ErrorKind::unreachable, "configfs is not mounted");
    EXPECT_EQ(monitor().code, ExitCode::error);
}

TEST_F(AgentTest, registrations_that_a_move_would_lose_are_degraded) {
    ASSERT_EQ(start().code, ExitCode::success);
    engine.found->luns[0].registrations = 0;
    EXPECT_EQ(monitor().code, ExitCode::success);
    engine.found->luns[0].registrations = 2;
    EXPECT_EQ(monitor().code, ExitCode::degraded);
    EXPECT_EQ(monitor().reason,
              "LUN 0 has 2 registrations for persistent reservations: a move would lose them");
}

TEST_F(AgentTest, trouble_below_is_degraded_and_does_not_hide_a_difference) {
    environment["OCF_RESKEY_pool_warn"] = "70";
    ASSERT_EQ(start().code, ExitCode::success);
    backing.answer = "LUN 0: the mirror's own disk is lost (Diskless)";
    EXPECT_EQ(monitor().code, ExitCode::degraded);
    EXPECT_EQ(monitor().reason, backing.answer);
    EXPECT_EQ(backing.warn, 70U);
    EXPECT_EQ(start().code, ExitCode::success);
    engine.found->luns[0].path = "/dev/drbd7";
    EXPECT_EQ(monitor().code, ExitCode::error);
}

TEST_F(AgentTest, a_foreign_target_is_not_ours_running) {
    engine.found->presence = Presence::foreign;
    engine.found->detail = "its lun_0 is core/iblock_0/mydisk";
    EXPECT_EQ(monitor().code, ExitCode::not_running);
    EXPECT_THAT(monitor().reason, HasSubstr("mydisk"));
}

TEST_F(AgentTest, what_is_left_over_is_failed_so_that_a_stop_comes) {
    engine.found->presence = Presence::leftover;
    engine.found->detail = "a backing store is left over: core/iblock_7/x";
    EXPECT_EQ(monitor().code, ExitCode::error);
    EXPECT_EQ(monitor().reason, engine.found->detail);
    EXPECT_EQ(start().code, ExitCode::success);
}

TEST_F(AgentTest, a_stop_needs_nothing_but_the_name) {
    environment["OCF_RESKEY_luns"] = "nonsense";
    environment["OCF_RESKEY_portals"] = "nonsense";
    environment["OCF_RESKEY_incoming_username"] = "u";
    EXPECT_EQ(stop().code, ExitCode::success);
    EXPECT_EQ(engine.stops, 1);
}

TEST_F(AgentTest, a_name_that_could_never_start_is_stopped) {
    for (const char* impossible : {"../../etc", "iqn.2026-11.example:a b", "red"}) {
        environment["OCF_RESKEY_iqn"] = impossible;
        EXPECT_EQ(stop().code, ExitCode::success) << impossible;
        EXPECT_EQ(start().code, ExitCode::not_configured) << impossible;
        EXPECT_EQ(monitor().code, ExitCode::not_configured) << impossible;
    }
    EXPECT_EQ(engine.stops, 0);
    EXPECT_EQ(engine.starts, 0);
}

TEST_F(AgentTest, a_start_that_does_not_look_right_afterwards_leaves_nothing_open) {
    engine.spoil = [](Exported& made) { made.authenticated = true; };
    EXPECT_EQ(start().code, ExitCode::error);
    EXPECT_EQ(engine.stops, 1);
    EXPECT_EQ(monitor().code, ExitCode::not_running);
    engine.spoil = [](Exported& made) { made = {}; };
    EXPECT_EQ(start().reason, "the target does not exist");
    engine.stop_result = fail(ErrorKind::conflict, "LUN 0 still has I/O in flight on /dev/drbd0");
    EXPECT_EQ(start().reason, "the target does not exist; rollback also failed: LUN 0 still has "
                              "I/O in flight on /dev/drbd0");
}

TEST_F(AgentTest, bad_parameters_are_named_and_change_nothing) {
    const std::vector<std::tuple<const char*, const char*, const char*>> cases{
        {"iqn", "red", "parameter iqn: \"red\" is not an iSCSI name"},
        {"luns", "0", "parameter luns: \"0\" is not NUMBER=PATH"},
        {"read_only_luns", "4", "parameter read_only_luns: LUN 4 is not listed in luns"},
        {"portals", "storage", "parameter portals: \"storage\" is not a numeric IP address"},
        {"allowed_initiators", "host", "parameter allowed_initiators: \"host\" is not"},
        {"incoming_username", "u",
         "incoming_username and incoming_password_file must be set together"},
        {"incoming_username", "a b", "parameter incoming_username: the CHAP user name"},
        {"vendor_id", "far-too-long", "vendor_id \"far-too-long\": at most 8"}};
    for (const auto& [name, value, message] : cases) {
        const ocf::Environment before = environment;
        environment[std::string("OCF_RESKEY_") + name] = value;
        if (std::string_view(value) == "a b") {
            environment["OCF_RESKEY_incoming_password_file"] = "/none";
        }
        const auto outcome = start();
        EXPECT_EQ(outcome.code, ExitCode::not_configured) << name;
        EXPECT_THAT(outcome.reason, HasSubstr(message));
        EXPECT_EQ(validate().code, ExitCode::not_configured) << name;
        environment = before;
    }
    EXPECT_EQ(engine.starts, 0);
}

TEST_F(AgentTest, a_secret_others_can_read_is_refused) {
    const testing::ScratchDirectory scratch;
    environment["OCF_RESKEY_incoming_username"] = "u";
    environment["OCF_RESKEY_incoming_password_file"] =
        scratch.write("pw", "geheim123456\n", 0644).string();
    EXPECT_EQ(start().code, ExitCode::permission);
    EXPECT_EQ(engine.starts, 0);
    EXPECT_EQ(monitor().code, ExitCode::not_running) << "a probe needs no secret";
}

class PasswordFile : public AgentTest {
protected:
    PasswordFile() {
        environment["OCF_RESKEY_incoming_username"] = "u";
        environment["OCF_RESKEY_incoming_password_file"] = file.string();
        EXPECT_EQ(start().code, ExitCode::success);
    }
    testing::ScratchDirectory scratch;
    std::filesystem::path file = scratch.write("pw", "geheim123456\n", 0600);
};

TEST_F(PasswordFile, that_is_not_as_it_should_be_takes_no_serving_target_down) {
    struct Case {
        const char* content;
        unsigned mode;
        const char* reason;
        ExitCode start;
    };
    for (const Case& one : std::vector<Case>{
             {"geheim123456\n", 0644, "can be read by others: run chmod 600", ExitCode::permission},
             {nullptr, 0, "No such file", ExitCode::error},
             {"", 0600, "is empty", ExitCode::error},
             {"has blanks\n", 0600, "the CHAP password is empty", ExitCode::error}}) {
        std::filesystem::remove(file);
        if (one.content != nullptr) {
            static_cast<void>(scratch.write("pw", one.content, one.mode));
        }
        environment["OCF_CHECK_LEVEL"] = "10";
        const auto outcome = monitor();
        EXPECT_EQ(outcome.code, ExitCode::degraded) << one.reason;
        EXPECT_THAT(outcome.reason, HasSubstr(one.reason));
        EXPECT_THAT(outcome.reason, ::testing::Not(HasSubstr("geheim")));
        EXPECT_EQ(validate().code, one.start) << one.reason;
        EXPECT_EQ(start().code, one.start) << one.reason;
        const Exported healthy = *engine.found;
        engine.found->luns.clear();
        EXPECT_EQ(monitor().code, ExitCode::error) << "a difference is told all the same";
        engine.found = healthy;
        engine.found->incoming.user = "other";
        EXPECT_EQ(monitor().code, ExitCode::error) << "the users are parameters";
        engine.found = healthy;
    }
    EXPECT_EQ(network.checks, 0) << "no login without the password";
    EXPECT_EQ(engine.starts, 1);
}

TEST_F(PasswordFile, of_single_initiators_leaves_open_what_it_says) {
    environment["OCF_RESKEY_allowed_initiators"] = "iqn.x:a";
    environment["OCF_RESKEY_initiator_credentials_file"] =
        scratch.write("own", "iqn.x:a own eigen1234567\n", 0644).string();
    engine.found->open_to_all = false;
    engine.found->initiators = {
        {.name = "iqn.x:a", .luns = {0}, .incoming = {"own", "eigen1234567"}}};
    EXPECT_EQ(monitor().code, ExitCode::degraded);
    EXPECT_THAT(monitor().reason, HasSubstr("own can be read by others"));
    engine.found->initiators.clear();
    EXPECT_EQ(monitor().code, ExitCode::error);
}

TEST_F(AgentTest, depth_10_looks_through_the_network) {
    ASSERT_EQ(start().code, ExitCode::success);
    network.result = fail(ErrorKind::unreachable, "cannot log in to 192.0.2.1:3260");
    EXPECT_EQ(monitor().code, ExitCode::success);
    environment["OCF_CHECK_LEVEL"] = "10";
    EXPECT_EQ(monitor().code, ExitCode::error);
    EXPECT_EQ(monitor().reason, "cannot log in to 192.0.2.1:3260");
    network.result = {};
    EXPECT_EQ(monitor().code, ExitCode::success);
}

/// As while a mirror that has lost its peer waits for the fencing: a stop would hang, and the node
/// that is left be fenced for it.
TEST_F(AgentTest, a_lun_that_keeps_a_read_waiting_is_not_stopped) {
    ASSERT_EQ(start().code, ExitCode::success);
    environment["OCF_CHECK_LEVEL"] = "10";
    network.result = fail(ErrorKind::timeout, "LUN 0 keeps a read waiting");
    EXPECT_EQ(monitor().code, ExitCode::degraded);
    EXPECT_EQ(monitor().reason, "LUN 0 keeps a read waiting");
}

TEST(LoginCheckProgram, tells_a_silent_lun_from_a_broken_one) {
    const testing::ScratchDirectory scratch;
    const SystemClock clock;
    process::SystemCommandRunner runner;
    Specification wanted;
    wanted.iqn = "iqn.2026-11.example:red";
    wanted.luns = target::parse_luns("0=/dev/drbd0").value();
    wanted.portals = target::parse_portals("192.0.2.1:3260").value();
    for (const auto& [code, kind] :
         {std::pair{3, ErrorKind::timeout}, {1, ErrorKind::unreachable}}) {
        const auto program =
            scratch.write("check", fmt::format("#!/bin/sh\ncat >/dev/null\nexit {}\n", code), 0755);
        const auto checked =
            LoginCheck(runner, Deadline::after(clock, Milliseconds(10'000)), program).check(wanted);
        ASSERT_FALSE(checked);
        EXPECT_EQ(checked.error().kind, kind);
    }
}

TEST_F(AgentTest, a_portal_whose_address_is_not_here_is_degraded_and_not_logged_in_to) {
    environment["OCF_RESKEY_portals"] = "192.0.2.1:3260 192.0.2.11:3260 [2001:db8::1]:3260";
    EXPECT_EQ(start().code, ExitCode::success) << "with tgt the address comes after the target";
    EXPECT_EQ(monitor().code, ExitCode::degraded);
    EXPECT_EQ(monitor().reason, "portal 192.0.2.11:3260: this node does not have the address");
    environment["OCF_CHECK_LEVEL"] = "10";
    EXPECT_EQ(monitor().code, ExitCode::degraded);
    EXPECT_EQ(network.portals, target::parse_portals("192.0.2.1:3260").value());
    addresses.addresses->insert({"192.0.2.11", "2001:db8::1"});
    EXPECT_EQ(monitor().code, ExitCode::success);
    EXPECT_EQ(network.portals.size(), 3U);
    addresses.addresses = fail(ErrorKind::internal, "getifaddrs: no memory");
    EXPECT_EQ(monitor().code, ExitCode::success) << "not known is not absent";
}

TEST_F(AgentTest, wildcards_and_loopback_are_on_every_node) {
    addresses.addresses->clear();
    environment["OCF_RESKEY_portals"] = "0.0.0.0:3260 [::]:3261 127.0.0.2:3260";
    ASSERT_EQ(start().code, ExitCode::success);
    EXPECT_EQ(monitor().code, ExitCode::success);
}

TEST(SystemLocalAddresses, are_those_of_this_machine) {
    const auto all = SystemLocalAddresses().all();
    ASSERT_TRUE(all);
    EXPECT_TRUE(all->contains("127.0.0.1"));
    EXPECT_FALSE(all->contains("203.0.113.9"));
}

TEST_F(AgentTest, too_many_sessions_are_degraded_not_failed) {
    environment["OCF_RESKEY_session_limit"] = "2";
    ASSERT_EQ(start().code, ExitCode::success);
    engine.found->sessions = 2;
    EXPECT_EQ(monitor().code, ExitCode::success);
    engine.found->sessions = 3;
    EXPECT_EQ(monitor().code, ExitCode::degraded);
    EXPECT_EQ(monitor().reason, "3 sessions, more than session_limit 2");
}

TEST_F(AgentTest, credentials_of_single_initiators_come_from_their_file) {
    const testing::ScratchDirectory scratch;
    environment["OCF_RESKEY_allowed_initiators"] = "iqn.x:a";
    const auto credentials = [&](const char* text) {
        environment["OCF_RESKEY_initiator_credentials_file"] =
            scratch.write("chap", text, 0600).string();
        return start();
    };
    EXPECT_THAT(credentials("iqn.x:a user\n").reason, HasSubstr("line 1: expected INITIATOR USER"));
    EXPECT_THAT(credentials("# names\niqn.x:b user geheim123456\n").reason,
                HasSubstr("line 2: the initiator is not listed in allowed_initiators"));
    EXPECT_EQ(engine.starts, 0);
}

TEST_F(AgentTest, invalid_grant_parameters_fail_a_start_but_not_a_stop) {
    environment["OCF_RESKEY_implementation"] = "lio";
    environment["OCF_RESKEY_allowed_initiators"] = "iqn.x:a";
    environment["OCF_RESKEY_grant_lun"] = "0";
    EXPECT_EQ(validate().code, ExitCode::success);
    const ocf::Environment valid = environment;
    const std::vector<std::pair<std::string, std::string>> mistakes{
        {"grant_lun", "1"},        {"grant_lun", "x"},        {"grant_port", "0"},
        {"grant_key_file", "key"}, {"implementation", "tgt"}, {"read_only_luns", "0"},
        {"external_luns", "0"}};
    for (const auto& [name, value] : mistakes) {
        environment = valid;
        environment["OCF_RESKEY_" + name] = value;
        EXPECT_THAT(start().reason, HasSubstr("grant_")) << name;
        EXPECT_EQ(stop().code, ExitCode::success) << name;
    }
    EXPECT_EQ(engine.starts, 0);
}

TEST_F(AgentTest, a_failed_start_has_the_engines_reason) {
    engine.start_result = fail(ErrorKind::conflict, "opening /dev/drbd0 for LUN 0: busy");
    EXPECT_EQ(start().code, ExitCode::error);
    EXPECT_EQ(start().reason, "opening /dev/drbd0 for LUN 0: busy");
}

/// A volume group of the guest's, which LVM activates when the mirror is promoted: the LUN would be
/// down on every node.
TEST_F(AgentTest, what_nobody_uses_keeps_no_lun_from_its_export) {
    engine.start_result = fail(ErrorKind::conflict, "opening /dev/drbd0 for LUN 0: busy");
    free_mirrors = [&] {
        engine.start_result = {};
        return true;
    };
    EXPECT_EQ(start().code, ExitCode::success);
    EXPECT_EQ(engine.starts, 2);
}

TEST_F(AgentTest, keeps_what_its_paths_lead_to_once_for_each_start) {
    ASSERT_EQ(start().code, ExitCode::success);
    ASSERT_EQ(start().code, ExitCode::success);
    EXPECT_EQ(backing.remembered, 1);
}

} // namespace
} // namespace twinsite::iscsi_target
