// An address in a network namespace whose name somebody deletes.
#include "tests/support/rooted_test.hpp"

#include <gtest/gtest.h>

namespace twinsite::testing {
namespace {

class NamespaceContract : public RootedTest {};

TEST_F(NamespaceContract, a_stop_finds_the_address_in_a_namespace_without_a_name) {
    const auto output = run_in_root(
        {"/bin/sh", "-c",
         "ip netns add red; ip link add red0 type veth peer name storage0 netns red;"
         "ip link set red0 up; ip address add 10.11.0.1/24 dev red0;"
         "in_red='ip netns exec red'; $in_red ip link set storage0 up;"
         "export OCF_RESOURCE_INSTANCE=red OCF_RA_VERSION_MAJOR=1 OCF_RA_VERSION_MINOR=1 "
         "OCF_RESKEY_CRM_meta_timeout=20000 OCF_RESKEY_nic=storage0 HA_RSCTMP=/run/red "
         "OCF_RESKEY_ip=10.11.0.101/24 OCF_RESKEY_network_namespace=red;"
         "act() { /usr/lib/ocf/resource.d/twinsite/vip $1 2>/dev/null; echo $1=$?; };"
         "answers() { ping -c1 -W1 10.11.0.101 >/dev/null && echo yes || echo no; };"
         "act start; answers;"
         "nsenter --net=/run/netns/red sleep 60 & sleep 0.2;"
         "ip netns delete red; answers; act monitor; act stop; answers; act monitor; act stop"},
        {{TWINSITE_TEST_PROGRAM_DIR, "/usr/lib/ocf/resource.d/twinsite"}}, Milliseconds(60'000));
    ASSERT_TRUE(output) << output.error().message;
    EXPECT_EQ(output->out, "start=0\nyes\nyes\nmonitor=1\nstop=0\nno\nmonitor=7\nstop=0\n")
        << output->err;
}

class VipUpgrade : public RootedTest {};

TEST_F(VipUpgrade, a_monitor_replaces_the_guard_of_a_replaced_program_once) {
    const std::string script = R"sh(
        ip link add red0 type veth peer name storage0; ip link set red0 up; ip link set storage0 up
        export OCF_RESOURCE_INSTANCE=red OCF_RA_VERSION_MAJOR=1 OCF_RA_VERSION_MINOR=1
        export OCF_RESKEY_CRM_meta_timeout=20000 OCF_RESKEY_CRM_meta_interval=10000
        export OCF_RESKEY_nic=storage0 OCF_RESKEY_ip=10.11.0.101/24 HA_RSCTMP=/run/red
        act() { /tmp/vip $1; echo $1=$?; }
        guard() { until grep . /run/red/*.guard; do sleep 0.1; done; }
        upgrade() { cp /usr/lib/ocf/resource.d/twinsite/vip /tmp/new; mv /tmp/new /tmp/vip; }
        upgrade; act start; old=$(guard); upgrade; readlink /proc/$old/exe
        act monitor; new=$(guard); readlink /proc/$old/exe /proc/$new/exe
        act monitor; [ $(guard) = $new ] && echo kept; act stop)sh";
    const auto output = run_in_root(
        {"/bin/sh", "-c", script},
        {{TWINSITE_TEST_PROGRAM_DIR, "/usr/lib/ocf/resource.d/twinsite"}}, Milliseconds(60'000));
    ASSERT_TRUE(output) << output.error().message;
    EXPECT_EQ(output->out,
              "start=0\n/tmp/vip (deleted)\nmonitor=0\n/tmp/vip\nmonitor=0\nkept\nstop=0\n")
        << output->err;
}

} // namespace
} // namespace twinsite::testing
