// init and the certificates on two hosts with real libvirt daemons; see the script two-hosts.
#include "tests/support/in_root.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::testing {
namespace {

using ::testing::HasSubstr;

class TwoNewHosts : public ::testing::Test {
protected:
    void SetUp() override {
        if (const auto why = root_is_missing()) {
            GTEST_SKIP() << *why;
        }
    }

    /// The output of SCRIPT, in which every command must succeed.
    static std::string run(const std::string& script) {
        const auto output =
            run_in_root({"bash", "-c", "exec 2>&1; . /files/two-hosts\n" + script},
                        {{TWINSITE_SETUP_FILES, "/files"}, {TWINSITE_SETUP_PROGRAMS, "/programs"}},
                        Milliseconds(380000));
        std::string text = output ? output->out + output->err : output.error().message;
        EXPECT_TRUE(output && output->ok()) << text;
        return text;
    }
};

TEST_F(TwoNewHosts, init_writes_a_valid_topology_once_and_prompts_for_the_same) {
    const std::string output = run(R"sh(
        init
        twinsite check
        printf '%s\n' 'totem {' 'cluster_name: debian' 'crypto_cipher: none' } 'nodelist {' 'node {' \
            'name: node1' 'nodeid: 1' 'ring0_addr: 127.0.0.1' } } >/etc/corosync/corosync.conf
        twinsite check
        test -z "$(on_b find /etc/twinsite /etc/pki -mindepth 1)"
        init --cluster other || echo "again: $?"
        printf '%s\n' east a west b 192.0.2.31 1,2 192.0.2.32 1,2 fencer /root/pdu.secret 192.0.2.101 192.0.2.102 |
            script --quiet --return --command 'twinsite --topology /tmp/prompted.json init' /dev/null
        cmp /tmp/prompted.json /etc/twinsite/topology.json
        rm /tmp/host-b
        init --topology /tmp/never.json || echo "unreachable: $?"
        test ! -e /tmp/never.json
    )sh");
    EXPECT_THAT(output, HasSubstr("with --topology\nagain: 1"));
    EXPECT_THAT(output, HasSubstr("b: No route to host\nunreachable: 1"));
}

TEST_F(TwoNewHosts, a_secret_that_is_missing_here_does_not_replace_the_clusters) {
    const std::string output = run(R"sh(
        init
        twinsite sync --yes
        secret=$(on_b cat /etc/twinsite/drbd.secret)
        grep -rl "$secret" /etc/drbd.d /etc/twinsite | xargs stat -c %a | xargs echo modes:
        rm /etc/twinsite/drbd.secret
        twinsite sync --yes || echo refused
        test "$(on_b cat /etc/twinsite/drbd.secret)" = "$secret"
    )sh");
    EXPECT_THAT(output, HasSubstr("modes: 600 600 600\n"));
    EXPECT_THAT(output, HasSubstr("drbd.secret is missing on this host, but b has it"));
}

TEST_F(TwoNewHosts, previews_show_every_node_and_refuse_shell_syntax) {
    const std::string output = run(R"sh(
        init
        twinsite maintain --each 'apt-get update && apt-get upgrade' || echo "maintain: $?"
        twinsite deploy --test-fencing || true
        test -z "$(on_b find /etc/twinsite /etc/pki -mindepth 1)"
    )sh");
    EXPECT_THAT(output, HasSubstr("pass its path\nmaintain: 2"));
    EXPECT_THAT(output, HasSubstr("b$ write /etc/pki/qemu/server-key.pem"));
    EXPECT_THAT(output, HasSubstr("a runs the agent of fence_b"));
}

TEST_F(TwoNewHosts, a_slow_node_does_not_make_the_others_clocks_seem_wrong) {
    const std::string output = run(R"sh(
        init
        printf '#!/bin/bash\n[[ $HOSTNAME == a ]] || sleep 6\n' >/mocks/ping
        chmod +x /mocks/ping
        twinsite deploy || true
    )sh");
    EXPECT_THAT(output, ::testing::ContainsRegex("a +ok +clock"));
}

TEST_F(TwoNewHosts, a_command_yields_to_another_nodes_lock_but_not_to_its_own) {
    const std::string output = run(R"sh(
        init
        lock=/proc/$(cat /tmp/host-b)/root/etc/twinsite/topology.json.lock
        (umask 077; flock "$lock" twinsite sync --yes --lock-timeout 0) || echo "locked: $?"
        on_b umount /etc/twinsite # now both hosts have the same directory
        twinsite sync --yes
    )sh");
    EXPECT_THAT(output, HasSubstr("on b)\nlocked: 1"));
}

TEST_F(TwoNewHosts, a_guest_migrates_over_tls_before_and_after_a_renewal) {
    const std::string output = run(R"sh(
        init
        twinsite certificate list || echo "before: $?"
        (umask 077; twinsite certificate renew --yes)
        twinsite certificate list
        echo "<domain type='qemu'><name>guest</name><memory unit='MiB'>16</memory><os><type machine='pc'>hvm</type></os>
            <devices><controller type='usb' model='none'/><memballoon model='none'/></devices></domain>" >/tmp/guest.xml
        virsh create /tmp/guest.xml
        virsh migrate --live --p2p --tls guest qemu://b/system
        echo "on b: $(on_b virsh domstate guest) as $(ps -o user:20= -p "$(on_b cat /run/libvirt/qemu/guest.pid)")"

        served() { openssl s_client -connect b:16514 </dev/null 2>/dev/null | openssl x509 -noout -serial; }
        old=$(served)
        rm -r /etc/twinsite/pki # the authorities come back from b
        twinsite certificate renew --yes
        new=$(served)
        test "$new" != "$old"
        on_b virsh migrate --live --p2p --tls --parallel guest qemu://a/system
        echo "on a: $(virsh domstate guest)"
        test -z "$(find /etc/pki /etc/twinsite -type f -perm -o=r -exec grep -l 'PRIVATE KEY' {} +)"
    )sh");
    EXPECT_THAT(output, HasSubstr("[certificate-missing]"));
    EXPECT_THAT(output, HasSubstr("before: 1"));
    EXPECT_THAT(output, HasSubstr("on b: running as libvirt-qemu"));
    EXPECT_THAT(output, HasSubstr("on a: running"));
}

TEST_F(TwoNewHosts, each_host_renews_its_own_certificate_when_it_is_due) {
    const std::string output = run(R"sh(
        init
        twinsite certificate renew --yes
        twinsite sync --yes
        on_b twinsite certificate renew --scheduled --yes
        pki=/etc/pki/libvirt ca=/etc/twinsite/pki/libvirt-ca.pem
        on_b openssl req -new -key $pki/private/serverkey.pem -subj /CN=b -out /tmp/due.csr
        on_b openssl x509 -req -in /tmp/due.csr -CA $ca -CAkey $ca -set_serial 7 -days 30 -out /tmp/due.pem
        on_b sh -c "{ head -n 1 $pki/clientcert.pem; cat /tmp/due.pem; } >$pki/servercert.pem"
        on_b virt-admin server-update-tls libvirtd
        lasts() { openssl s_client -connect b:16514 </dev/null 2>/dev/null | openssl x509 -noout -checkend 31536000; }
        lasts || echo "before: due"
        own=$(cat $pki/servercert.pem)
        on_b twinsite certificate renew --scheduled --yes
        lasts
        test "$own" = "$(cat $pki/servercert.pem)"
        virsh --connect qemu://b/system version
    )sh");
    EXPECT_THAT(output, HasSubstr("before: due"));
    EXPECT_THAT(output, HasSubstr("b: renew the certificates of libvirt"));
}

TEST_F(TwoNewHosts, the_administrators_certificates_stay_and_their_expiry_is_reported) {
    const std::string output = run(R"sh(
        init
        on_b mkdir /etc/pki/CA
        on_b openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=own -days 10 -keyout /tmp/own.key -out /tmp/own.pem
        on_b cp /tmp/own.pem /etc/pki/CA/cacert.pem
        on_b sed -i /host_uuid_source/d /etc/libvirt/libvirtd.conf
        twinsite certificate renew --yes
        on_b cmp /tmp/own.pem /etc/pki/CA/cacert.pem
        test ! -e /etc/pki/libvirt
        test -e /etc/pki/qemu/server-cert.pem
        twinsite certificate list || echo "list: $?"
    )sh");
    EXPECT_THAT(output, HasSubstr("/etc/pki/CA/cacert.pem on b expires on"));
    EXPECT_THAT(output, HasSubstr("list: 1"));
}

} // namespace
} // namespace twinsite::testing
