// With service_port, a client that connects during a move is neither refused nor has to retransmit.
#include "tests/host/vip/world.hpp"

#include <fmt/format.h>

#include <string>

namespace twinsite::testing {
namespace {

constexpr const char* connecting_client = R"py(
import socket, sys
address, port = sys.argv[1:]
try: result = socket.create_connection((address, int(port)), 60) and "connected"
except OSError as error: result = error.strerror
open(f"/run/client/{port}", "w").write(result)
)py";

constexpr const char* listening_server = R"py(
import socket, sys, time
family = socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET
server = socket.create_server((sys.argv[1], 3260), family=family)
time.sleep(60)
)py";

class Handover : public World, public ::testing::WithParamInterface<std::string> {
protected:
    static void act(const Host& host, const std::string& action, const std::string& port = "3260") {
        const auto run =
            host.agent(action, {{"ip", GetParam()}, {"nic", "eth0"}, {"service_port", port}});
        EXPECT_EQ(run.exit_code, 0) << run.err;
    }

    void set_neighbour(const std::string& state) const {
        client.must(fmt::format("ip neighbour replace {} lladdr {} dev eth0 nud {}", GetParam(),
                                a.mac(), state));
    }

    void connect(int port) const {
        client.must(fmt::format("mkdir -p /run/client; python3 -c '{}' {} {} >/dev/null 2>&1 &",
                                connecting_client, GetParam(), port));
        EXPECT_TRUE(soon([&] {
            return !client.must(fmt::format("ss -Htn state syn-sent dport = {}", port)).empty();
        }));
    }

    void listen() const {
        b.must(fmt::format("python3 -c '{}' {} >/dev/null 2>&1 &", listening_server, GetParam()));
    }

    [[nodiscard]] std::string result(int port) const {
        return client.run(fmt::format("cat /run/client/{}", port)).out;
    }

    [[nodiscard]] bool announced() const { return client.neighbour(GetParam()) == b.mac(); }
};

TEST_P(Handover, announcement_waits_for_the_listener) {
    set_neighbour("reachable");
    act(b, "start");
    b.must("sleep 0.3");
    EXPECT_FALSE(announced());
    listen();
    EXPECT_TRUE(soon([&] { return announced(); }));
}

TEST_P(Handover, replaced_guard_still_announces) {
    set_neighbour("reachable");
    act(b, "start");
    act(b, "reload-agent");
    listen();
    EXPECT_TRUE(soon([&] { return announced(); }));
}

TEST_P(Handover, address_without_a_listener_is_announced_after_the_timeout) {
    set_neighbour("reachable");
    act(b, "start");
    b.must("sleep 5");
    EXPECT_TRUE(soon([&] { return announced(); }));
}

TEST_P(Handover, invalid_port_fails_a_start_but_not_a_stop) {
    EXPECT_EQ(b.agent("start", {{"ip", GetParam()}, {"service_port", "65537"}}).exit_code, 6);
    set_neighbour("reachable");
    act(b, "start", "0");
    EXPECT_TRUE(soon([&] { return announced(); }));
    act(b, "stop", "iscsi");
    EXPECT_EQ(shell("ip netns pids b").out, "");
}

TEST_P(Handover, previous_owner_forwards_only_the_services_requests_once_it_listens) {
    act(a, "start");
    set_neighbour("permanent");           // no retransmission reaches b
    EXPECT_TRUE(b.reaches("fd00:11::9")); // nor would a neighbor advertisement
    act(a, "stop");
    connect(3260);
    connect(3261);
    act(b, "start");
    EXPECT_TRUE(a.reaches(GetParam())); // a reply to a is not an announcement
    EXPECT_EQ(result(3260), "");
    listen();
    EXPECT_TRUE(soon([&] { return result(3260) == "connected"; })) << result(3260);
    EXPECT_TRUE(soon([] { return shell("ip netns pids a").out.empty(); }));
    EXPECT_EQ(result(3261), "");
}

INSTANTIATE_TEST_SUITE_P(Families, Handover, ::testing::Values("10.11.0.101", "fd00:11::101"));

} // namespace
} // namespace twinsite::testing
