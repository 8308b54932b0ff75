// What switches, neighbours, local users and odd interfaces do to an address.
#include "tests/host/vip/world.hpp"

#include <chrono>
#include <functional>

namespace twinsite::testing {
namespace {

class Odd : public World {
protected:
    void TearDown() override {
        static_cast<void>(shell("kill -9 $(cat /tmp/odd.pid) 2>/dev/null; rm -f /tmp/odd.*"));
        World::TearDown();
    }

    /// Python text that goes on in the background, on HOST. Packets leave through the socket s.
    static void keep_running(const Host& host, const std::string& text) {
        host.must("cat > /tmp/odd.py <<'END'\n"
                  "import socket, struct, time\n"
                  "s = socket.socket(socket.AF_PACKET, socket.SOCK_RAW); s.bind(('eth0', 0))\n"
                  "mac = s.getsockname()[4]\n"
                  "vip = socket.inet_aton('10.11.0.101')\n"
                  "def arp(to, operation, sender):\n"
                  "    s.send(to + mac + struct.pack('!HHHBBH', 0x806, 1, 0x800, 6, 4, operation)\n"
                  "           + mac + sender + bytes(6) + vip)\n" +
                  text + "\nEND\npython3 /tmp/odd.py >/dev/null 2>&1 & echo $! > /tmp/odd.pid");
    }
    static std::string bytes_of(std::string mac) {
        std::erase(mac, ':');
        return "bytes.fromhex('" + mac + "')";
    }
};

TEST_F(Odd, a_port_of_a_bridge_takes_no_address) {
    a.must("ip link add br0 type bridge && ip link set br0 up && ip link set eth0 master br0");
    b.must("ip address add 10.11.0.101/24 dev eth0");
    const AgentRun start = a.agent("start", one_address);
    EXPECT_EQ(start.exit_code, 1);
    EXPECT_EQ(
        start.reason,
        "interface eth0 is a port of br0, which receives all its traffic: put the address on br0");
    EXPECT_FALSE(a.has("10.11.0.101/24"));
}

TEST_F(Odd, a_switch_that_asks_the_station_does_not_hinder_a_start) {
    keep_running(b, "while True: arp(" + bytes_of(a.mac()) + ", 1, bytes(4)); time.sleep(0.02)");
    const AgentRun start = a.agent("start", one_address);
    EXPECT_EQ(start.exit_code, 0) << start.reason;
}

TEST_F(Odd, a_switch_that_asks_everybody_for_a_moment_does_not_hinder_a_start) {
    keep_running(b, "end = time.time() + 1\n"
                    "while time.time() < end: arp(b'\\xff' * 6, 1, bytes(4)); time.sleep(0.02)");
    const AgentRun start = a.agent("start", one_address);
    EXPECT_EQ(start.exit_code, 0) << start.reason;
}

TEST_F(Odd, an_ipv6_address_is_no_source_of_the_nodes_own_connections) {
    a.must("ip -6 route add default via fd00:11::9 dev eth0");
    const std::string source = "ip -6 route get 2001:db8:ffff::1 | grep -o 'src [^ ]*'";
    ASSERT_EQ(a.must(source), "src fd00:11::1");
    ASSERT_EQ(a.agent("start", two_families).exit_code, 0);
    EXPECT_EQ(a.must(source), "src fd00:11::1");
    EXPECT_TRUE(client.reaches("fd00:11::101"));
}

/// Everybody may open, and so lock, the kernel's settings.
TEST_F(Odd, a_local_users_lock_delays_no_stop) {
    Settings many{{"ip", ""}, {"nic", "eth0"}, {"conflict_watch", "false"}, {"arp_count", "1"}};
    for (int i = 101; i <= 110; ++i) {
        many["ip"] += "10.11.0." + std::to_string(i) + "/24 ";
    }
    ASSERT_EQ(a.agent("start", many).exit_code, 0);
    a.must("setpriv --reuid=65534 --regid=65534 --clear-groups python3 -c \"\n"
           "import fcntl, time\n"
           "f = open('/proc/sys/net/ipv4/conf/eth0/promote_secondaries')\n"
           "fcntl.flock(f, fcntl.LOCK_EX); print('locked', flush=True); time.sleep(60)\" "
           ">/tmp/odd.out 2>&1 & echo $! > /tmp/odd.pid");
    ASSERT_TRUE(soon([&] { return shell("grep -q locked /tmp/odd.out").exit_code == 0; }));
    const auto before = std::chrono::steady_clock::now();
    const AgentRun stop = a.agent("stop", many);
    EXPECT_EQ(stop.exit_code, 0) << stop.reason;
    EXPECT_LT(std::chrono::steady_clock::now() - before, std::chrono::seconds(15))
        << "two seconds for each address, and Pacemaker has killed it";
    EXPECT_FALSE(a.has("10.11.0.110/24"));
    EXPECT_TRUE(a.has("10.11.0.1/24")) << "the node's own address stays";
}

/// Its duties go on, its report is written now and then, and it gives up the rest.
TEST_F(Odd, a_flood_of_forged_answers_does_not_keep_the_watch_from_its_duties) {
    ASSERT_EQ(a.agent("start", one_address).exit_code, 0);
    ASSERT_TRUE(soon([&] { return a.guard() != 0; }));
    const std::string id = std::to_string(a.guard());
    keep_running(b, "while True:\n    for i in range(50): arp(b'\\xff' * 6, 2, vip)\n"
                    "    time.sleep(0.001)");
    SystemClock clock;
    const auto in_time = [&](const std::function<bool()>& done) {
        return poll_until(clock, Deadline::after(clock, Milliseconds(20'000)), Milliseconds(100),
                          done);
    };
    ASSERT_TRUE(in_time([&] { return a.agent("monitor", one_address).exit_code == 190; }));
    a.must("rm /run/a/twinsite-vip-address_red"); // its heartbeat has to see that
    EXPECT_TRUE(in_time([&] { return shell("test -e /proc/" + id + "/exe").exit_code != 0; }));
}

/// It keeps what it needs for packets and addresses, and can get no more.
TEST_F(Odd, the_watch_has_two_capabilities) {
    ASSERT_EQ(a.agent("start", one_address).exit_code, 0);
    ASSERT_TRUE(soon([&] { return a.guard() != 0; }));
    const std::string status = "grep -E '^(CapEff|CapPrm|NoNewPrivs)' /proc/" +
                               std::to_string(a.guard()) + "/status | tr -s '\\t\\n' ' '";
    const std::string wanted = "CapPrm: 0000000000003000 CapEff: 0000000000003000 NoNewPrivs: 1";
    EXPECT_TRUE(soon([&] { return a.must(status) == wanted; })) << a.must(status);
}

} // namespace
} // namespace twinsite::testing
