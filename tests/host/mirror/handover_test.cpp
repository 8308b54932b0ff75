// A busy target stops while its mirror suspends I/O, and the peer takes over.
#include "tests/host/mirror/pair.hpp"

#include <gmock/gmock.h>

#include <string>

namespace twinsite::testing {
namespace {

using ::testing::HasSubstr;

class SuspendedMirror : public PairTest {
protected:
    static Ran target(const std::string& implementation, const std::string& action,
                      int timeout_ms = 30000) {
        return sh("OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=target_red "
                  "OCF_RESKEY_iqn=iqn.2026-11.com.example:red OCF_RESKEY_luns=1=/dev/drbd0 "
                  "OCF_RESKEY_portals=192.0.2.1:3260 OCF_RESKEY_implementation=" +
                  implementation + " OCF_RESKEY_CRM_meta_timeout=" + std::to_string(timeout_ms) +
                  " /usr/lib/ocf/resource.d/twinsite/iscsi-target " + action);
    }
    static std::string acknowledged() { return sh("cat /root/writer.? | grep -c wrote").out; }

    /// Three initiators, which the cut does not affect, each have a write that is on the local disk
    /// and not on the peer's.
    static void suspend_under_load(const std::string& implementation) {
        sh("sed -i s/resource-only/resource-and-stonith/ /etc/drbd.d/red.res /etc/peer.conf; "
           "ip netns add guest && ip link add storage type veth peer name storage netns guest && "
           "ip address add 192.0.2.1/24 dev storage && ip link set storage up && "
           "ip -n guest address add 192.0.2.2/24 dev storage && ip -n guest link set storage up");
        both_up();
        expect("promote", 0);
        Pair::fence_answer(1);
        ASSERT_EQ(target(implementation, "start").code, 0);
        sh("rm -f /root/go; for i in 1 2 3; do (echo write -P 1 ${i}M 4k; until [ -e /root/go ]; "
           "do sleep 0.1; done; echo write -P 2 ${i}M 4k) | ip netns exec guest qemu-io -t none "
           "--image-opts driver=iscsi,transport=tcp,portal=192.0.2.1,lun=1,initiator-name=iqn.x:$i,"
           "target=iqn.2026-11.com.example:red >/root/writer.$i 2>&1 & done >/dev/null 2>&1");
        ASSERT_TRUE(eventually([] { return acknowledged() == "3\n"; }))
            << sh("cat /root/writer.?").out;
        Pair::cut();
        sh("touch /root/go");
        ASSERT_TRUE(Pair::sees_the_cut());
    }

    static void expect_clean_takeover() {
        expect("demote", 0);
        EXPECT_THAT(Pair::state(), HasSubstr("ro:Secondary/Unknown ds:Consistent/"));
        EXPECT_EQ(acknowledged(), "3\n") << sh("cat /root/writer.?").out;
        sh("pkill -9 qemu-io");
        Pair::fence_answer(4);
        ASSERT_TRUE(eventually([] { return Pair::peer("primary red-peer").code == 0; }));
        sh("dd if=/dev/urandom of=/dev/drbd1 bs=4k count=1 oflag=direct");
        Pair::join();
        EXPECT_TRUE(Pair::wait_for("cs:Connected ro:Secondary/Primary ds:UpToDate/UpToDate"))
            << Pair::state();
        expect("stop", 0);
        Pair::peer("down red-peer");
        EXPECT_EQ(Pair::data_sum("/dev/ubda"), Pair::data_sum("/dev/ubdb"));
    }
};

TEST_F(SuspendedMirror, lio_takes_the_offer_and_acknowledges_no_dropped_write) {
    ASSERT_NO_FATAL_FAILURE(suspend_under_load("lio"));
    sh("printf 999999999 >/run/twinsite/mirror/red.handover");
    const Ran stopped = target("lio", "stop");
    ASSERT_EQ(stopped.code, 0) << stopped.out;
    EXPECT_THAT(stopped.out, HasSubstr("dropping suspended writes"));
    expect_clean_takeover();
}

TEST_F(SuspendedMirror, tgt_stops_before_its_timeout_without_an_offer) {
    sh("mkdir -p /run/tgtd; tgtd >/dev/null 2>&1");
    ASSERT_TRUE(eventually([] { return sh("test -S /run/tgtd/socket.0").code == 0; }));
    ASSERT_NO_FATAL_FAILURE(suspend_under_load("tgt"));
    const Ran stopped = target("tgt", "stop", 24000);
    ASSERT_EQ(stopped.code, 0) << stopped.out;
    expect_clean_takeover();
}

} // namespace
} // namespace twinsite::testing
