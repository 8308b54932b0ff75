// What Pacemaker hears from twinsited, and what it must not. Where a monitor's interval is an hour,
// only the daemon can have told.
#include "tests/support/rooted_test.hpp"

#include <gmock/gmock.h>

namespace twinsite::testing {
namespace {

using ::testing::HasSubstr;

constexpr const char* prologue = R"sh(
. /source/tests/support/one-node >/dev/null 2>&1 || exit
set -eE
trap 'echo "line $LINENO failed: $BASH_COMMAND"; crm_mon -1rf; twinsited status; cat /tmp/twinsited.log' ERR
watched() { await 30 "twinsited status | grep ^$1"; }
guest() { pgrep -f "guest=$1,"; }
told() { grep -c 'Pacemaker was notified' /tmp/twinsited.log || true; }
metric() { python3 -c "import urllib.request as u; print(u.urlopen('http://127.0.0.1:9943/metrics').read().decode())" | grep -F "$1"; }
# As Pacemaker's executor calls it. Prints the exit code, and whether it loaded more than the C library.
monitor() {
    local code=0
    env PCMK_service=test OCF_RESOURCE_INSTANCE=by_hand OCF_RESKEY_config=/etc/twinsite/vm/a.xml \
        OCF_RESKEY_CRM_meta_interval=10000 OCF_RESKEY_CRM_meta_timeout=4000 LD_DEBUG=files \
        /usr/lib/ocf/resource.d/twinsite/vm monitor 2>/tmp/loaded || code=$?
    grep 'calling init' /tmp/loaded | grep -qvE 'libc[.]so|ld-linux' && echo "$code looked" || echo "$code answered"
}
answered() { await 20 '[ "$(monitor)" = "0 answered" ]'; }
)sh";

class NodeDaemon : public RootedTest {
protected:
    /// Every line has to succeed.
    static std::string play(const std::string& script) {
        const auto done =
            run_in_root({"bash", "-c", prologue + script},
                        {{TWINSITE_SOURCE_DIR, "/source"}, {TWINSITE_PROGRAMS, "/programs"}},
                        Milliseconds(240'000));
        EXPECT_TRUE(done && done->ok()) << (done ? done->out + done->err : done.error().message);
        return done ? done->out : "";
    }
};

TEST_F(NodeDaemon, tells_once_of_a_guest_that_dies_and_of_an_address_that_vanishes) {
    const std::string shown = play(R"sh(
        start_twinsited
        ip link add eth0 type veth peer eth1; ip link set eth0 up; ip link set eth1 up
        { guest_primitive a 1h; primitive address vip 1h ip=192.0.2.7 nic=eth0 cidr_netmask=24; } | add_resources
        watched vm_a; watched address
        crash() { # where libvirt notices first, the reason is another
            pkill -STOP -x libvirtd; kill -9 $before
            await 30 '[ $(told) = 1 ]'
            pkill -CONT -x libvirtd
        }
        for deed in crash 'virsh -q destroy a'; do
            before=$(guest a)
            eval "$deed"
            await 30 '[ "$(guest a)" -gt $before ]'
            watched vm_a
            crm_mon -1
        done
        ip address delete 192.0.2.7/24 dev eth0
        await 30 'ip address | grep 192.0.2.7'
        crm_mon -1
        echo "$(grep -c 'Result of asyncmon' /var/log/pacemaker/pacemaker.log) heard, $(told) told"
        if grep -E '\b(error|crit): ' /var/log/pacemaker/pacemaker.log; then false; fi
        metric 'notice_seconds_count{agent="vm"}')sh");
    EXPECT_THAT(shown,
                ::testing::ContainsRegex(
                    "vm_a asyncmon .*[Nn]ot running.*its process [0-9]+ crashed or was killed"));
    EXPECT_THAT(shown, HasSubstr("address 192.0.2.7 is gone"));
    EXPECT_THAT(shown, HasSubstr("3 heard, 3 told"));
    EXPECT_THAT(shown, HasSubstr("notice_seconds_count{agent=\"vm\"} 2"));
}

TEST_F(NodeDaemon, publishes_the_readiness_of_its_host) {
    play(R"sh(
        value() { cibadmin --query --xpath "//nvpair[@name='twinsite-$1']"; }
        is() { value readiness | grep "value=.$1"; }
        stop_twinsited() { kill -$1 $(pidof twinsited); await 15 '! pidof twinsited'; }
        ip link add br7 type bridge
        ip link add eth0 type veth peer eth1; ip link set eth0 up; ip link set eth1 up
        ip address add 192.0.2.1/24 dev eth0
        sed 's/"failback": "automatic"/&, "failback_delay": 5/' /source/examples/two-sites.json >/tmp/topology.json
        describe_guest a
        sed -i "s|</devices>|<interface type='bridge'><source bridge='br7'/></interface>&|" /etc/twinsite/vm/a.xml
        crm_attribute --node in-root --name standby --update on
        { primitive vm_a vm 1h config=/etc/twinsite/vm/a.xml; primitive address_red vip 1h ip=192.0.2.7; } | add_resources

        start_twinsited --topology /tmp/topology.json
        await 5 is settling
        await 5 'twinsited status | grep "settling, [1-5] s left"'
        await 15 is ready

        changes() { grep -c 'Setting twinsite-readiness' /var/log/pacemaker/pacemaker.log; }
        before=$(changes)
        stop_twinsited TERM; start_twinsited --topology /tmp/topology.json
        libvirtd=$(cat /run/libvirtd.pid)
        kill -STOP $libvirtd; sleep 8; kill -CONT $libvirtd
        sleep 3
        test $(changes) = $before

        attrd_updater --name twinsite-settled --update x
        ip link delete br7
        await 8 is unready
        value readiness-reason | grep 'bridge br7, which vm_a needs'
        if value settled; then false; fi
        stop_twinsited KILL; is unready
        start_twinsited; await 10 'twinsited status | grep br7'
        stop_twinsited TERM; await 5 is settling

        ip link add br7 type bridge
        start_twinsited; await 10 is ready
        ip link set eth1 down
        await 15 'value readiness-reason | grep "eth0 has no carrier"'
        ip link set eth1 up
        await 10 is ready
        await 5 '! value readiness-reason'

        crm_resource --resource vm_a --meta --set-parameter allow-migrate --parameter-value true
        await 15 'value readiness-reason | grep servercert.pem'
        await 5 'twinsited status | grep "port 16514 is closed"'

        kill $(pidof pacemakerd); await 60 '! pidof pacemakerd'
        setpriv --bounding-set -sys_boot pacemakerd >/dev/null 2>&1 &
        disown
        await 60 'crmadmin --status in-root | grep S_IDLE'
        await 3 is unready)sh");
}

TEST_F(NodeDaemon, alerts_for_a_stray_instance_and_a_test_but_not_for_a_planned_stop) {
    EXPECT_EQ(play(R"sh(
        exec 3>&1 >&2
        install -D /programs/alert /usr/libexec/twinsite/alert
        install /programs/twinsite-libvirt-hook /usr/sbin
        install -D -t /etc/libvirt/hooks/qemu.d /source/share/libvirt/twinsite
        kill -HUP $(cat /run/libvirtd.pid)
        printf '#!/bin/sh\nsed -n "s/^Subject: .*] /$(id -un): /p" >>/tmp/mail\n' | install /dev/stdin /usr/sbin/sendmail
        install -m 666 /dev/null /tmp/mail
        fails_with() { ! "${@:2}" >/tmp/said 2>&1 && grep "$1" /tmp/said; }
        fails_with 'no recipient' twinsite alert test
        cibadmin --create --scope configuration --xml-text \
            '<alerts><alert id="t" path="/usr/libexec/twinsite/alert"><recipient id="r" value="root"/></alert></alerts>'
        twinsite alert test

        start_twinsited
        describe_guest other; virsh create /etc/twinsite/vm/other.xml
        guest_primitive a 10s | sed 's|<operations>|<meta_attributes id="m"><nvpair id="h" name="libvirt_hook" value="true"/></meta_attributes>&|' | add_resources
        watched vm_a
        crm_resource --resource vm_a --meta --set-parameter target-role --parameter-value Stopped
        crm_resource --wait
        fails_with 'managed by Pacemaker' virsh create /etc/twinsite/vm/a.xml

        chmod -x /etc/libvirt/hooks/qemu.d/twinsite
        virsh create /etc/twinsite/vm/a.xml
        await 40 'grep expect /tmp/mail'
        attrd_updater --query --name twinsite-instances | grep '"stray:vm_a"'
        metric 'vm_stray_instances{state="stray"} 1'
        virsh destroy a
        await 20 '! cibadmin --query | grep stray:'
        guest other

        chmod -x /usr/sbin/sendmail
        fails_with 'failed to deliver' twinsite alert test
        cat /tmp/mail >&3)sh"),
              "hacluster: Test alert from in-root\n"
              "hacluster: VM a is running on in-root, where Pacemaker does not expect it; see "
              "twinsite status\n");
}

TEST_F(NodeDaemon, says_nothing_of_what_is_meant_or_not_pacemakers_business) {
    EXPECT_THAT(play(R"sh(
        start_twinsited
        set_meta() { crm_resource --resource "vm_$1" --meta --set-parameter "$2" --parameter-value "$3"; }
        for each in stopped unmanaged maintained saved forced late defaults; do guest_primitive $each 1h; done | add_resources
        await 60 '[ $(twinsited status | grep -c ^vm_) = 7 ]'
        set_meta stopped target-role Stopped
        set_meta unmanaged is-managed No
        set_meta maintained maintenance true
        crm_resource --wait
        kill -9 $(guest unmanaged) $(guest maintained)
        virsh -q save saved /tmp/saved
        crm_resource --resource vm_forced --force-stop
        describe_guest stranger; virsh -q create /etc/twinsite/vm/stranger.xml; kill -9 $(guest stranger)

        # It sleeps through a whole restart, and then hears of the old process.
        pkill -STOP -x twinsited
        crm_resource --resource vm_late --restart
        pkill -CONT -x twinsited

        crm_attribute --type rsc_defaults --name is-managed --update false
        kill -9 $(guest defaults)
        await 10 'grep "vm_defaults.*unmanaged" /tmp/twinsited.log'
        echo "$(told) told, $(cibadmin --query --scope status | grep -c fail-count || true) failed")sh"),
                HasSubstr("0 told, 0 failed"));
}

TEST_F(NodeDaemon, a_monitor_is_answered_only_while_the_proof_holds) {
    EXPECT_EQ(play(R"sh(
        describe_guest a; virsh -q create /etc/twinsite/vm/a.xml >/dev/null
        add_resources <<<'<primitive id="by_hand" class="ocf" provider="heartbeat" type="Dummy"/>'
        echo "without it: $(monitor)"
        start_twinsited
        after() { answered; eval "$2" >/dev/null; echo "$1: $(monitor)"; eval "${3:-}" >/dev/null; }
        is_frozen() { grep '^State:.T' /proc/$(guest a)/status; } # only once it has been scheduled
        after frozen 'kill -STOP $(guest a); await 10 is_frozen' 'kill -CONT $(guest a)'
        after paused 'virsh suspend a' 'virsh resume a'
        after edited 'sed -i s/a.disk/b.disk/ /etc/twinsite/vm/a.xml' 'sed -i s/b.disk/a.disk/ /etc/twinsite/vm/a.xml'
        after 'daemon stopped' 'pkill -STOP -x twinsited' 'pkill -CONT -x twinsited'
        after 'daemon killed' 'pkill -9 -x twinsited; await 5 ! pgrep -x twinsited' start_twinsited
        after 'libvirtd hangs' 'pkill -STOP -x libvirtd; await 10 "twinsited status | grep \"is not responding\""' 'pkill -CONT -x libvirtd'
        after upgraded 'cp --remove-destination /programs/twinsited /usr/sbin; await 5 ! pgrep -x twinsited' start_twinsited
        after snapshot 'virsh snapshot-create-as a --disk-only --no-metadata' 'virsh blockcommit a vda --active --pivot'
        after destroyed 'virsh destroy a')sh"),
              "without it: 0 looked\nfrozen: 1 looked\npaused: 190 looked\nedited: 190 looked\n"
              "daemon stopped: 0 looked\ndaemon killed: 0 looked\nlibvirtd hangs: 190 looked\n"
              "upgraded: 0 looked\nsnapshot: 190 looked\ndestroyed: 7 looked\n");
}

TEST_F(NodeDaemon, storms_and_restarts_of_others_cost_no_guest_and_no_memory) {
    EXPECT_THAT(play(R"sh(
        start_twinsited
        guest_primitive a 1h | add_resources
        watched vm_a
        ip link add eth0 type veth peer eth1
        size() { awk '/VmRSS/ { print $2 }' /proc/$(pgrep -ox twinsited)/status; }
        # The minimum, because the daemon has pipes open while it runs one of Pacemaker's tools.
        descriptors() { for _ in 1 2 3 4; do ls /proc/$(pgrep -ox twinsited)/fd | wc -l; sleep 0.3; done | sort -n | sed -n 1p; }
        await 10 'twinsited status | grep "vm_a.*is running"'
        memory=$(size) open=$(descriptors)
        for i in $(seq 5000); do echo address add 192.0.2.9/32 dev eth0; echo address delete 192.0.2.9/32 dev eth0; done | ip -batch -
        python3 -c '
import os, socket
door = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
door.connect("/run/twinsite/twinsited")
for i in range(20000):
    door.send(os.urandom(i % 500) if i % 2 else b"twinsited-1\0end\0agent\0%d\0action\0start\0" % i)'
        for i in $(seq 8); do
            pkill -9 -x libvirtd; await 5 ! pgrep -x libvirtd; start_libvirtd
            virsh -q suspend a; virsh -q resume a
        done
        metric 'events_total{source="address"}'
        echo "grown by $((($(size) - memory) / 8192)) times 8 MiB, $((($(descriptors) - open) / 4)) times 4 descriptors, $(told) told"

        # Pacemaker's executor is another one, too.
        crm_resource --resource vm_a --restart; watched vm_a; kill -9 $(guest a); await 10 '[ $(told) = 1 ]'
        crm_resource --wait
        pkill -9 -x pacemaker-execd
        await 60 '[ $(grep -ci "Result of monitor operation for vm_a.*: ok" /var/log/pacemaker/pacemaker.log) = 4 ]'
        kill -9 $(guest a); await 10 '[ $(told) = 2 ]')sh"),
                HasSubstr("grown by 0 times 8 MiB, 0 times 4 descriptors, 0 told"));
}

TEST_F(NodeDaemon, serves_metrics_over_tls_and_waits_for_its_port) {
    const std::string shown = play(R"sh(
        cd /tmp
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=host \
            -addext subjectAltName=IP:127.0.0.1 -keyout key -out certificate 2>/dev/null
        sed s/rz1-a/in-root/ /source/lab/config/topology.json >/etc/twinsite/topology.json
        python3 -m http.server 9943 --bind 127.0.0.1 2>/dev/null >&2 &
        other=$!
        await 10 'ss -ltn | grep 9943'
        ecc=sensors/sys/devices/system/edac/mc/mc0
        mkdir -p $ecc && echo 0 | tee $ecc/ce_count >$ecc/ue_count && ln -s /proc sensors/proc
        start_twinsited --sensors /tmp/sensors --tls-certificate /tmp/certificate --tls-key /tmp/key
        await 10 'grep "cannot serve metrics" twinsited.log'
        kill $other
        get() { SSL_CERT_FILE=certificate python3 -c "import urllib.request as u; print(u.urlopen('$1').read().decode())"; }
        await 10 get https://127.0.0.1:9943/metrics
        get https://127.0.0.1:9943/metrics
        if get http://127.0.0.1:9943/metrics || get https://127.0.0.1:9943/etc/passwd; then false; fi 2>/dev/null
        if setpriv --reuid nobody twinsited status; then false; fi 2>&1
        cat twinsited.log)sh");
    for (const char* expected :
         {"\nha_cluster_twinsite_quorate 1\n", "\nha_cluster_twinsite_host_steal_seconds_total ",
          "host_health{part=\"memory\"} 0", "Address already in use", "run this command as root"}) {
        EXPECT_THAT(shown, HasSubstr(expected));
    }
}

} // namespace
} // namespace twinsite::testing
