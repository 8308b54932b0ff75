// No command lets a stop action wait for a guest, because Pacemaker would recover nothing
// meanwhile.
#include "tests/support/topologies.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/vm_conventions.hpp>
#include <twinsite/operations/power.hpp>
#include <twinsite/operations/prediction.hpp>
#include <twinsite/operations/vm_control.hpp>
#include <twinsite/site/drain.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/migration_hold.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::testing {
namespace {

using std::chrono::seconds;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

/// Runs "rot" and "rosa" on rz1-b, whose guests need a minute to shut down.
class SlowGuests : public FakeEnvironment {
public:
    struct Guest {
        std::string host = "rz1-b"; ///< as Pacemaker has recorded it
        std::string config{};       ///< with which it was started
        bool powered = true;
        bool obeys = true;
        std::optional<Deadline> off{};
        std::optional<Deadline> storage_returns{}; ///< set while it is paused
        bool failed = false;
    };

    explicit SlowGuests(const std::string& text = example_text())
        : FakeEnvironment(text)
        , topology(topology_from(text)) {
        cluster.running = true;
        for (const char* id : {"mirror_red", "address_red", "target_red"}) {
            cluster.state.resources[id].running = {{"rz1-a", true}};
        }
        for (const char* name : {"rot", "rosa"}) {
            guests[name].config = config_in(cluster.cib, name);
        }
        cluster.interpret = [this](const site::Xml& /*cib*/) { return act(); };
        cluster.schedule = [this](const site::Xml& cib) { return schedule(cib); };
        nodes.on_session = [this](const std::string& node) {
            return deploy::Session::over(node, [this, node](const deploy::Message& request) {
                requests[node].emplace_back(clock.now(), request);
                return deploy::Message();
            });
        };
        nodes.on_program = [this](const std::string& /*node*/, const deploy::Program& program) {
            return answer(program.argv);
        };
    }

    template <typename Request>
    std::string run(const Request& request) {
        return execute(operations::make_operation("test", request)).error.value_or(Error()).message;
    }

    std::string apply() {
        env.options.yes = true;
        const Status done = operations::apply_topology(env, topology, {.allow_restarts = true});
        act();
        return done ? "" : done.error().message;
    }

    site::Xml& primitive(const std::string& name) {
        return *cluster.cib.ensure("configuration").ensure("resources").child_with_id("vm_" + name);
    }

    /// The migration of another VM holds the transition, so no monitor is cancelled.
    void hold_transition() {
        held_ = true;
        cluster.state.resources["vm_blau"] = {
            .id = "vm_blau", .running = {{"rz2-a"}}, .pending = "Migrating"};
        cluster.cib.ensure("status")
            .add({"node_state", {{"uname", "rz1-b"}}, {}})
            .add({"lrm_resource", {{"id", "vm_rot"}}, {}})
            .add({"lrm_rsc_op", {{"interval", "10000"}}, {}});
    }

    [[nodiscard]] bool has_leases() const {
        return site::to_text(cluster.cib).find("twinsite.lease") != std::string::npos;
    }

    site::Topology topology;
    std::map<std::string, Guest> guests;
    std::vector<std::string> events;
    std::map<std::string, std::vector<std::pair<TimePoint, deploy::Message>>> requests;
    std::function<void()> on_poll = [] {};
    std::function<void()> on_failed_monitor = [] {};

private:
    static const site::Xml* find(const site::Xml& cib, const std::string& name) {
        return cib.child("configuration")->child("resources")->child_with_id("vm_" + name);
    }

    static bool says(const site::Xml& cib, const std::string& name, const char* text) {
        const site::Xml* found = find(cib, name);
        return found != nullptr && site::to_text(*found).find(text) != std::string::npos;
    }

    static std::string config_in(const site::Xml& cib, const std::string& name) {
        return std::string(find(cib, name)->child("instance_attributes")->children[0].get("value"));
    }

    [[nodiscard]] bool must_stop(const site::Xml& cib, const std::string& name) const {
        const auto bans = [&](const site::Xml& each) {
            return each.get("rsc") == "vm_" + name &&
                   each.get("id").starts_with(site::drain_prefix);
        };
        const bool displaced = name == "rosa" && says(cib, "blau", R"(value="Started")");
        return find(cib, name) == nullptr || says(cib, name, R"(value="Stopped")") || displaced ||
               std::ranges::any_of(cib.child("configuration")->child("constraints")->children,
                                   bans);
    }

    /// These guests cannot migrate.
    [[nodiscard]] bool must_restart(const site::Xml& cib, const std::string& name) const {
        return config_in(cib, name) != guests.at(name).config ||
               site::nodes_in_standby(cib).contains(guests.at(name).host);
    }

    [[nodiscard]] std::vector<site::Movement> schedule(const site::Xml& cib) const {
        std::vector<site::Movement> movements;
        for (const auto& [name, guest] : guests) {
            if (!guest.host.empty() && (must_stop(cib, name) || must_restart(cib, name))) {
                movements.push_back({"vm_" + name, site::MovementKind::stop, guest.host, "", ""});
            }
        }
        if (cib != cluster.cib && says(cib, "blau", R"(value="Started")")) {
            movements.push_back({"vm_blau", site::MovementKind::start, "", "rz1-b", ""});
        }
        return movements;
    }

    void manage(const std::string& name, Guest& guest) {
        const site::Xml& cib = cluster.cib;
        if (!guest.host.empty() && (must_stop(cib, name) || must_restart(cib, name))) {
            events.push_back((guest.powered ? "slow stop " : "stop ") + name);
            guest.host.clear();
            guest.powered = false;
        }
        EXPECT_TRUE(guest.host.empty() || guest.powered) << name << " would be recovered";
        if (guest.host.empty() && !must_stop(cib, name)) {
            events.push_back("start " + name);
            guest = {.host = "rz2-b", .config = config_in(cib, name), .failed = guest.failed};
        }
    }

    site::ClusterState act() {
        site::ClusterState state = cluster.state;
        for (auto& [name, guest] : guests) {
            site::ResourceState& resource = state.resources["vm_" + name];
            resource.id = "vm_" + name;
            resource.managed = !says(cluster.cib, name, R"(name="maintenance")");
            resource.disabled = says(cluster.cib, name, R"(value="Stopped")");
            if (resource.managed) {
                manage(name, guest);
            }
            if (!guest.host.empty()) {
                resource.running = {{guest.host}};
            }
        }
        if (!held_) {
            state.resources["vm_blau"].id = "vm_blau";
        }
        if (says(cluster.cib, "blau", R"(value="Started")")) {
            state.resources["vm_blau"].running = {{"rz1-b"}};
        }
        return state;
    }

    std::string list(bool only_paused) {
        on_poll();
        std::string names;
        for (auto& [name, guest] : guests) {
            if (guest.powered && !guest.storage_returns && guest.off && guest.off->passed(clock)) {
                events.push_back("shut down " + name);
                guest.powered = false;
                guest.failed = held_;
                on_failed_monitor();
            }
            names += guest.powered && (!only_paused || guest.storage_returns) ? name + "\n" : "";
        }
        return names;
    }

    process::Output virsh(const std::string& verb, const std::string& name) {
        Guest& guest = guests.at(name);
        if (verb == "domstate") {
            return {0, guest.storage_returns ? "paused (I/O error)\n" : "running (booted)\n", ""};
        }
        if (verb == "shutdown" && guest.storage_returns) {
            return {1, "", "domain is not running"};
        }
        if (verb == "shutdown" && guest.obeys && !guest.off) {
            guest.off = env.deadline(seconds(60));
        } else if (verb == "resume" && guest.storage_returns->passed(clock)) {
            guest.storage_returns.reset();
        } else if (verb == "destroy") {
            events.push_back("destroy " + name);
            guest.powered = false;
        }
        return {};
    }

    process::Output answer(const std::vector<std::string>& argv) {
        if (argv[0] == "cat") {
            const std::string name = std::filesystem::path(argv.back()).stem();
            return {0, fmt::format("<domain><name>{}</name></domain>", name), ""};
        }
        if (argv[0] == "env") {
            return virsh(argv[3], argv.back());
        }
        if (argv[0] == "virsh") {
            return argv[1] == "list" ? process::Output{0, list(argv.size() > 3), ""}
                                     : virsh(argv[1], argv.back());
        }
        if (argv[0] == "crm_resource" && argv[1] == "--cleanup") {
            Guest& guest = guests.at(argv[3].substr(3));
            EXPECT_EQ(guest.host, "") << "the agent's stop would be skipped";
            guest.failed = false;
        }
        return {0, argv[0] == "crmadmin" ? "S_IDLE" : "", ""};
    }

    bool held_ = false;
};

const operations::StopVmRequest restart_rot{.name = "rot", .restart = true};

TEST(GuestShutdown, precedes_the_removal_of_a_vm) {
    SlowGuests fake;
    fake.topology.vms.erase(fake.topology.vms.begin());
    ASSERT_EQ(fake.apply(), "");
    EXPECT_THAT(fake.events, ElementsAre("shut down rot", "stop rot"));
    EXPECT_THAT(site::to_text(fake.cluster.cib), Not(HasSubstr("vm_rot")));
}

TEST(GuestShutdown, precedes_a_restart_by_apply_in_the_reverse_order_of_the_starts) {
    SlowGuests fake(example_with(R"("priority": 5)", R"("after": ["rot"])"));
    fake.topology.vms[0].config = "/srv/rot.xml";
    fake.topology.vms[1].config = "/srv/rosa.xml";
    ASSERT_EQ(fake.apply(), "");
    EXPECT_THAT(fake.events, ElementsAre("shut down rosa", "stop rosa", "shut down rot", "stop rot",
                                         "start rosa", "start rot"));
    EXPECT_EQ(fake.guests["rot"].config, "/srv/rot.xml");
    EXPECT_FALSE(fake.has_leases());
}

TEST(GuestShutdown, by_apply_does_not_count_as_a_failure_of_the_host) {
    SlowGuests fake;
    fake.primitive("rot")
        .ensure("meta_attributes")
        .add({"nvpair", {{"id", "mark"}, {"name", vm_attribute::active}, {"value", "true"}}, {}});
    fake.topology.vms[0].config = "/srv/rot.xml";
    ASSERT_EQ(fake.apply(), "");
    EXPECT_THAT(site::to_text(fake.primitive("rot")), Not(HasSubstr(vm_attribute::active)));
}

TEST(GuestShutdown, by_apply_powers_off_each_guest_after_its_own_timeout) {
    SlowGuests fake(example_with(R"("priority": 5)", R"("shutdown_timeout": 20)"));
    fake.topology.vms.erase(fake.topology.vms.begin(), fake.topology.vms.begin() + 2);
    fake.guests["rosa"].obeys = false;
    ASSERT_EQ(fake.apply(), "");
    EXPECT_THAT(fake.events, ElementsAre("destroy rosa", "shut down rot", "stop rosa", "stop rot"));
    EXPECT_THAT(fake.reporter.text,
                HasSubstr("rosa did not shut down within 20 s and was powered off"));
}

TEST(GuestShutdown, is_left_to_the_agent_without_ssh_or_with_its_own_stop_method) {
    for (const std::string parameter : {"", "snapshot", "force_stop"}) {
        SlowGuests fake;
        if (parameter.empty()) {
            fake.nodes.unreachable = {"rz1-b"};
        } else {
            fake.primitive("rot")
                .ensure("instance_attributes")
                .add({"nvpair", {{"id", "own"}, {"name", parameter}, {"value", "true"}}, {}});
        }
        fake.topology.vms.erase(fake.topology.vms.begin());
        ASSERT_EQ(fake.apply(), "");
        EXPECT_THAT(fake.events, ElementsAre("slow stop rot")) << parameter;
        EXPECT_THAT(fake.reporter.text, HasSubstr("Pacemaker stops rot"));
    }
}

TEST(GuestShutdown, by_apply_is_undone_if_the_configuration_changes_meanwhile) {
    SlowGuests fake;
    fake.topology.vms[0].config = "/srv/rot.xml";
    fake.on_poll = [&] { fake.primitive("cyan").set("description", "new"); };
    EXPECT_THAT(fake.apply(), HasSubstr("another client changed the configuration"));
    EXPECT_THAT(fake.events, ElementsAre("shut down rot", "stop rot", "start rot"));
    EXPECT_EQ(fake.primitive("cyan").get("description"), "new");
    EXPECT_FALSE(fake.has_leases());
}

TEST(GuestShutdown, by_apply_is_not_in_vain_if_a_migration_fails_meanwhile) {
    SlowGuests fake;
    fake.topology.vms[0].config = "/srv/rot.xml";
    const site::Lease hold{site::hold_token("vm_cyan"), INT32_MAX};
    fake.on_poll = [&] { hold.set_meta(fake.primitive("cyan"), "migration_reason", "refused"); };
    ASSERT_EQ(fake.apply(), "");
    EXPECT_THAT(fake.events, ElementsAre("shut down rot", "stop rot", "start rot"));
    EXPECT_EQ(fake.guests["rot"].config, "/srv/rot.xml");
    EXPECT_EQ(site::leases_in(fake.cluster.cib, "vm_cyan", hold.token).size(), 1U);
}

TEST(GuestShutdown, precedes_an_evacuation_on_battery) {
    SlowGuests fake;
    fake.env.options.allow_restarts = true;
    fake.cluster.state.resources["mirror_red"].running.clear();
    fake.nodes.on_program = [others = fake.nodes.on_program](const std::string& node,
                                                             const deploy::Program& program) {
        return program.argv[0] == "upsc" ? process::Output{0, "OB\n", ""} : others(node, program);
    };
    ASSERT_EQ(fake.run(operations::UpsRequest{{"ups"}}), "");
    ASSERT_TRUE(fake.cluster.state_in(fake.cluster.cib));
    EXPECT_THAT(fake.events, ElementsAre("shut down rosa", "shut down rot", "stop rosa", "stop rot",
                                         "start rosa", "start rot"));
    EXPECT_FALSE(fake.has_leases());
}

TEST(GuestShutdown, precedes_a_start_that_displaces_the_guest) {
    SlowGuests fake;
    fake.env.options.allow_restarts = true;
    ASSERT_EQ(fake.run(operations::StartVmRequest{"blau"}), "");
    EXPECT_THAT(fake.events, ElementsAre("shut down rosa", "stop rosa"));
    EXPECT_FALSE(fake.has_leases());
}

TEST(GuestShutdown, resumes_a_guest_whose_storage_has_returned) {
    for (const bool before_request : {true, false}) {
        SlowGuests fake;
        const Deadline returns = fake.env.deadline(seconds(40));
        if (before_request) {
            fake.guests["rot"].storage_returns = returns;
        }
        fake.on_poll = [&] {
            if (!returns.passed(fake.clock)) {
                fake.guests["rot"].storage_returns = returns;
            }
        };
        EXPECT_EQ(fake.run(operations::StopVmRequest{"rot"}), "");
        EXPECT_THAT(fake.events, ElementsAre("shut down rot", "stop rot"));
    }
}

TEST(GuestShutdown, leaves_a_guest_without_storage_paused_and_managed) {
    SlowGuests fake;
    fake.guests["rot"].storage_returns = fake.env.deadline(std::chrono::hours(1));
    EXPECT_THAT(fake.run(operations::StopVmRequest{"rot"}), HasSubstr("within 180 s"));
    EXPECT_THAT(fake.events, IsEmpty());
    EXPECT_FALSE(fake.has_leases());
}

TEST(GuestShutdown, a_restart_survives_the_failure_of_the_host) {
    SlowGuests fake;
    const Deadline failure = fake.env.deadline(seconds(20));
    fake.on_poll = [&] {
        if (failure.passed(fake.clock)) {
            fake.nodes.unreachable = {"rz1-b"};
            fake.cluster.state.nodes[1].online = false;
            fake.guests["rot"] = {.host = "", .powered = false};
        }
    };
    const Deadline soon = fake.env.deadline(seconds(25));
    EXPECT_EQ(fake.run(restart_rot), "");
    EXPECT_FALSE(soon.passed(fake.clock));
    EXPECT_THAT(fake.events, ElementsAre("start rot"));
    EXPECT_FALSE(fake.has_leases());
}

TEST(GuestShutdown, another_node_ends_the_lease_if_this_one_falls_silent) {
    SlowGuests fake;
    ASSERT_EQ(fake.run(operations::StopVmRequest{"rot"}), "");
    fake.requests.erase(fake.env.node);
    ASSERT_EQ(fake.requests.size(), 1U);
    const auto& requests = fake.requests.begin()->second;
    EXPECT_THAT(requests.front().second,
                ElementsAre("defer", "30000", ::testing::_, "end-lease", ::testing::_));
    EXPECT_GE(requests.back().first - requests.front().first, seconds(60));
    for (std::size_t i = 1; i < requests.size(); ++i) {
        EXPECT_LT(requests[i].first - requests[i - 1].first, seconds(5));
    }
}

TEST(GuestShutdown, during_a_migration_neither_waits_for_the_monitor_nor_leaves_its_failure) {
    SlowGuests fake;
    fake.hold_transition();
    const Deadline soon = fake.env.deadline(seconds(70));
    EXPECT_EQ(fake.run(restart_rot), "");
    EXPECT_FALSE(soon.passed(fake.clock));
    EXPECT_THAT(fake.events, ElementsAre("shut down rot", "stop rot", "start rot"));
    EXPECT_FALSE(fake.guests["rot"].failed);
}

TEST(GuestShutdown, during_a_migration_does_not_trigger_the_restart_policy) {
    SlowGuests fake;
    fake.hold_transition();
    fake.on_failed_monitor = [&] {
        fake.primitive("rot")
            .ensure("meta_attributes")
            .add({"nvpair", {{"id", "agent"}, {"name", "target-role"}, {"value", "Stopped"}}, {}});
    };
    const auto ban = [](site::Xml& cib, const std::string& vm) {
        site::Xml& constraints = cib.ensure("configuration").ensure("constraints");
        constraints.add(
            {"rsc_location", {{"id", std::string(site::drain_prefix)}, {"rsc", "vm_" + vm}}, {}});
    };
    ASSERT_TRUE(shut_down_guests(fake.env, fake.topology, {"rot"}, {.keep_stopped = ban}));
    EXPECT_THAT(site::to_text(fake.primitive("rot")), Not(HasSubstr("Stopped")));
}

} // namespace
} // namespace twinsite::testing
