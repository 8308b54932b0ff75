// Our units and drop-ins among those of Debian, all installed together.
#include "tests/support/shell.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

namespace twinsite::testing {
namespace {

constexpr std::chrono::seconds timeout{240};

/// Every line has to succeed.
std::string type(const std::string& lines) {
    const Ran ran = sh(fmt::format("(set -e; {}\n)", lines), timeout);
    EXPECT_EQ(ran.code, 0) << lines << "\n" << ran.out << sh("journalctl -n 30").out;
    return ran.out;
}

void await(const std::string& line) {
    type(fmt::format("until {}; do sleep 0.5; done", line));
}

std::int64_t time_of(const std::string& unit, const char* change) {
    return std::stoll("0" +
                      type(fmt::format("systemctl show -P {}TimestampMonotonic {}", change, unit)));
}

class Units : public ::testing::Test {
protected:
    void SetUp() override {
        if (!std::filesystem::exists("/lab/own/systemd")) {
            GTEST_SKIP() << "needs a node of its own: lab/node-run --systemd starts it";
        }
        type("hostname rz1-a; install -D lab-topology.json /etc/twinsite/topology.json");
        await("crm_mon -1");
    }
};

TEST_F(Units, are_valid) {
    EXPECT_EQ(
        type("cd /lib/systemd/system; systemd-analyze verify --man=no twinsite*.{service,timer} "
             "{pacemaker,corosync-qdevice,libvirt-guests}.service"),
        "");
}

TEST_F(Units, the_daemon_comes_with_pacemaker_works_in_its_sandbox_and_is_replaced_when_it_hangs) {
    type(R"(systemctl is-active twinsited twinsited-disks.timer
            cat >/etc/twinsite/a.xml <<<"<domain type='qemu' xmlns:q='http://libvirt.org/schemas/domain/qemu/1.0'>
                <name>a</name><uuid>$(cat /proc/sys/kernel/random/uuid)</uuid><memory unit='MiB'>16</memory>
                <os><type machine='pc'>hvm</type></os><q:capabilities><q:del capability='cpu-unavailable-features'/></q:capabilities></domain>"
            hostname node1
            crm_attribute --name stonith-enabled --update false
            cibadmin --create --scope resources --xml-text "<primitive id='a' class='ocf' provider='twinsite' type='vm'>
                <instance_attributes id='b'><nvpair id='c' name='config' value='/etc/twinsite/a.xml'/>
                <nvpair id='d' name='force_stop' value='true'/></instance_attributes><operations>
                <op id='e' name='monitor' interval='1h'/><op id='f' name='start' interval='0' timeout='120s'/></operations></primitive>")");
    await("twinsited status | grep '^a .*domain'");
    await("twinsited status >/tmp/status && ! grep 'libvirt is not responding' /tmp/status");
    // Where libvirt notices first, the reason is another.
    type("pkill -STOP -x libvirtd; pkill -9 -x qemu-system-x86");
    await("crm_mon -1 | grep 'crashed or was killed'");
    type("pkill -CONT -x libvirtd");
    type(R"sh(cibadmin --delete --xml-text '<primitive id="a"/>'
            hostname rz1-a
            python3 -c "import urllib.request as u; print(u.urlopen('http://127.0.0.1:9943/metrics').read())" | grep twinsite_quorate
            [ "$(journalctl -u twinsited | grep -c 'cannot read the kernel log')" = 0 ]
            systemctl reload twinsited
            systemctl kill -s STOP twinsited)sh");
    await("journalctl -u twinsited | grep 'Watchdog timeout'");
    await("twinsited status");
}

std::string arguments_of_restarted_libvirtd() {
    return type("systemctl daemon-reload; systemctl restart libvirtd\n"
                "ps -o args= -p $(systemctl show -P MainPID libvirtd)");
}

TEST_F(Units, libvirtd_has_no_idle_timeout_and_keeps_the_arguments_of_an_admin) {
    type(R"(sed '/^Environment=LIBVIRTD_ARGS/s/--timeout 120/--verbose/' \
                /lib/systemd/system/libvirtd.service >/etc/systemd/system/libvirtd.service)");
    EXPECT_EQ(arguments_of_restarted_libvirtd(), "/usr/sbin/libvirtd --verbose\n");
    type("rm /etc/systemd/system/libvirtd.service");
    EXPECT_EQ(arguments_of_restarted_libvirtd(), "/usr/sbin/libvirtd\n");
}

TEST_F(Units, the_timers_write_their_files_from_inside_the_sandbox) {
    type(R"(mkdir -p /var/lib/prometheus/node-exporter
            systemctl start twinsite-load twinsite-metrics twinsite-site-map
            systemctl start twinsite-load
            grep ^ha_cluster_twinsite_ /var/lib/prometheus/node-exporter/twinsite.prom
            grep rz1-a /run/twinsite-site-map/index.html
            grep ^hour /var/lib/twinsite/load/*)");
    EXPECT_EQ(type("systemctl show -P ProtectSystem twinsite-load"), "strict\n");
    type("hostname stranger; ! systemctl start twinsite-load");
}

/// In one transaction, as at a shutdown.
TEST_F(Units, guests_targets_and_disks_are_left_alone_until_pacemaker_has_stopped) {
    const std::string others = "libvirt-guests rtslib-fb-targetctl tgt blk-availability";
    type(fmt::format("systemd-run --wait -p Conflicts='{0}.service' -p After='{0}.service' true",
                     join(split("pacemaker " + others), ".service ")));
    const auto stopped = time_of("pacemaker", "InactiveEnter");
    ASSERT_GT(stopped, 0);
    for (const std::string& unit : split(others)) {
        EXPECT_GE(time_of(unit, "ActiveExit"), stopped) << unit;
    }
}

using Majority = Units;

/// By the steps of docs/admin/isolation.md. This node is the witness too, and has most votes.
TEST_F(Majority, the_witness_is_reached_and_pacemaker_can_be_stopped) {
    type(R"(systemctl stop corosync pacemaker
            rm /var/lib/pacemaker/cib/*
            for each in 1.11 2.11 1.9; do ip address add 10.77.$each/32 dev lo; done
            jq '.policy.isolation = "majority" | .witness.address = "10.77.1.9"
                | .nodes[].watchdog = "/dev/watchdog1"' lab-topology.json >/etc/twinsite/topology.json
            twinsite render --format corosync >/etc/corosync/corosync.conf
            twinsite render --format sbd >/etc/default/sbd
            corosync-keygen)");
    type(R"(mkdir -p ~/.ssh /run/sshd
            ssh-keygen -t ed25519 -N '' -f ~/.ssh/id_ed25519
            cp ~/.ssh/id_ed25519.pub ~/.ssh/authorized_keys
            printf 'StrictHostKeyChecking no\nKexAlgorithms curve25519-sha256\n' >~/.ssh/config
            systemd-run /usr/sbin/sshd -D -o UsePAM=no -h ~/.ssh/id_ed25519)");
    await("ssh 10.77.1.9 true");
    type("corosync-qdevice-net-certutil -Q -n metro 10.77.1.9 10.77.1.11");
    type(R"(systemctl unmask corosync-qnetd
            systemctl enable sbd corosync-qdevice
            systemctl start corosync-qnetd pacemaker)");
    await("corosync-qdevice-tool -sv | grep 'TLS active:.*Yes'");
    type("corosync-quorumtool -v 9");
    await("journalctl -u sbd | grep 'Servant pcmk is healthy'");
    type("systemctl is-active twinsite-watchdog; grep -x sbd /run/twinsite/watchdog");
    // Twice the watchdog's time: a reset would be the end of this program.
    type("systemctl stop pacemaker; sleep 20; systemctl is-active sbd");
}

using Arbitrated = Units;

/// The same, with an etcd that asks for certificates.
TEST_F(Arbitrated, the_arbiter_votes_before_pacemaker_starts_and_is_replaced_when_it_hangs) {
    type(R"(systemctl stop corosync pacemaker
            rm /var/lib/pacemaker/cib/*
            for each in 1.11 2.11 1.9; do ip address add 10.77.$each/32 dev lo; done
            cd /etc/twinsite
            for each in host stranger; do
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=$each \
                    -addext subjectAltName=IP:10.77.1.9 -keyout $each.key -out $each.pem
            done
            cp host.pem ca.pem
            systemd-run /lab/share/etcd --data-dir /tmp/etcd --client-cert-auth \
                --cert-file $PWD/ca.pem --key-file $PWD/host.key --trusted-ca-file $PWD/ca.pem \
                --listen-client-urls https://10.77.1.9:2379 \
                --advertise-client-urls https://10.77.1.9:2379
            jq '.policy.isolation = "arbitrated" | .nodes[].watchdog = "/dev/watchdog1"
                | .witness = {etcd: ["https://10.77.1.9:2379"], ca_file: "\(env.PWD)/ca.pem",
                    certificate_file: "\(env.PWD)/host.pem", key_file: "\(env.PWD)/host.key"}' \
                /lab/share/lab-topology.json >topology.json
            twinsite render --format corosync >/etc/corosync/corosync.conf
            corosync-keygen
            systemctl enable twinsite-arbiter
            systemctl start pacemaker
            corosync-quorumtool -s | grep 'MW.*local' | grep -v NMW)");
    EXPECT_GE(time_of("pacemaker", "InactiveExit"), time_of("twinsite-arbiter", "ActiveEnter"));
    await("twinsite status | grep '^leases: rz1-a'");
    EXPECT_EQ(type("journalctl -u twinsite-arbiter | grep -c 'members: rz1-a'"), "1\n");
    EXPECT_THAT(type("! /usr/libexec/twinsite/twinsite-arbiter /no/such/file 2>&1"),
                ::testing::HasSubstr("another arbiter is already running"));

    type(
        "systemctl kill -s STOP twinsite-arbiter; twinsite status | grep 'arbiter IS UNREACHABLE'");
    await("journalctl -u twinsite-arbiter | grep 'Watchdog timeout'");
    await("twinsite status | grep 'the witness is reachable'");

    type(R"(cd /etc/twinsite; sed -i 's,/host\.,/stranger.,' topology.json
            systemctl restart twinsite-arbiter)");
    EXPECT_THAT(type("twinsite status | grep 'the witness IS UNREACHABLE'"),
                ::testing::HasSubstr("certificate"));

    // With quorum, the watchdog daemon is replaced without disturbing Pacemaker.
    type("grep -x /dev/watchdog1 /run/twinsite/watchdog; corosync-quorumtool -v 9");
    await("! grep -x 0 /run/twinsite/watchdog");
    const std::string pacemaker = type("pidof pacemakerd");
    type("systemctl kill -s STOP twinsite-watchdog; sleep 12; systemctl is-active "
         "twinsite-watchdog");
    EXPECT_EQ(type("pidof pacemakerd"), pacemaker);
    // Corosync's messages are evidence enough without the witness.
    type("corosync-cpgtool | grep twinsite-watchdog; chrt -p $(pidof twinsite-arbiter) | grep "
         "SCHED_RR");
    // A reset would be the end of this program.
    type("systemctl stop corosync; sleep 12; test ! -e /run/twinsite/watchdog");

    type("sed -i s,/dev/watchdog1,/dev/null, /etc/twinsite/topology.json; ! systemctl start "
         "pacemaker");
    type("journalctl -u twinsite-watchdog | grep 'not a watchdog device'; ! pidof pacemakerd");
}

} // namespace
} // namespace twinsite::testing
