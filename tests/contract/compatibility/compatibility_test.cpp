// What each release stored is read completely, and its interface still exists. See README.md.
#include "agents/vip/record.hpp"
#include "agents/vip/settings.hpp"
#include "agents/vm/newest_data.hpp"
#include "agents/vm/resource_identity.hpp"
#include "arbiter/trust.hpp"
#include "lib/witness/messages.hpp"
#include "ocf/last_parameters.hpp"
#include "tests/contract/compatibility/recorded_release.hpp"
#include "twinsited/health.hpp"

#include <twinsite/backup/snapshot.hpp>
#include <twinsite/backup/store.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/daemon/protocol.hpp>
#include <twinsite/mirror/contact.hpp>
#include <twinsite/mirror/memory.hpp>
#include <twinsite/power/model.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Pair;

constexpr std::int64_t recorded_disk_bytes = 4'415'488;

class Release010 : public RecordedRelease {
    [[nodiscard]] std::string version() const override { return "0.1.0"; }
};

class EachRelease : public SeveralReleases {};
INSTANTIATE_TEST_SUITE_P(Since010, EachRelease, ::testing::Values("0.1.0", "0.2.0", "0.3.0"),
                         release_name);

TEST_P(EachRelease, interface_is_a_subset_of_the_current_one) {
    const std::string here = "/source/tests/contract/compatibility";
    const auto done = run_in_root(
        {"python3", here + "/interface.py", here + "/" + GetParam() + "/interface.txt"},
        {{TWINSITE_SOURCE_DIR, "/source"}, {twinsite_program().parent_path(), "/programs"}},
        std::chrono::seconds(280));
    ASSERT_TRUE(done) << done.error().message;
    EXPECT_EQ(done->exit_code, 0) << done->out << done->err;
}

TEST_P(EachRelease, topology_applies_to_its_cib_without_moving_or_restarting_anything) {
    EXPECT_EQ(succeeds(R"(
        crm_simulate -x cib.xml -S -q true -u rz1-a -u rz1-b -u rz2-a -u rz2-b -O cib.xml >log
        crm_simulate -x cib.xml -S -O cib.xml >log
        cibadmin --modify --xml-text '<cib have-quorum="1"/>'
        twinsite --topology topology.json --output json apply --yes >applied
        jq -c .movements applied
        crm_mon -1 | grep -c 'vm_.*Started')"),
              "[]\n4\n");
}

TEST_P(EachRelease, apply_keeps_and_reports_what_an_administrator_has_set) {
    EXPECT_EQ(succeeds(R"(
        { crm_resource -r target_red -p allowed_initiators -v iqn.2026-11.com.example:a
          crm_resource -r fence_rz1-b -p ipport -v 1161
          crm_resource -r lun_red --meta -p priority -v 7
          crm_attribute -n cluster-recheck-interval -v 2min
          crm_simulate -x cib.xml -S -q true -u rz1-a -u rz1-b -u rz2-a -u rz2-b -O cib.xml
          crm_simulate -x cib.xml -S -O cib.xml; } >log
        cibadmin --modify --xml-text '<cib have-quorum="1"/>'
        twinsite --topology topology.json apply --yes >applied
        grep -o '[a-z_-]* is kept on [^,]*' applied
        crm_resource -r target_red -g allowed_initiators
        crm_resource -r fence_rz1-b -g ipport
        grep -o 'run "crm_[^"]*' applied | cut -c 6- | sh -e >log
        twinsite --topology topology.json plan | grep -c 'is kept' || true)"),
              "allowed_initiators is kept on target_red\n"
              "cluster-recheck-interval is kept on the cluster\n"
              "ipport is kept on fence_rz1-b\npriority is kept on lun_red\n"
              "iqn.2026-11.com.example:a\n1161\n0\n");
}

TEST_F(Release010, reprobed_addresses_get_their_service_port_by_a_reload) {
    // The history that Pacemaker's controller records for a probe of a running resource.
    EXPECT_EQ(succeeds(R"sh(
        crm_simulate -x cib.xml -S -q true -u rz1-a -u rz1-b -u rz2-a -u rz2-b -O cib.xml >log
        crm_simulate -x cib.xml -S -O cib.xml >log
        cibadmin --modify --xml-text '<cib have-quorum="1"/>'
        sed -Ei '/id="address_[a-z]*_last_0".*operation="start"/ {
            s/"start"/"monitor"/; s/_start_0/_monitor_0/; h
            s/op-digest=("[^"]*")/& op-restart-digest=\1 op-force-restart=" ip cidr_netmask nic "/p
            g; s/_last_0/_last_failure_0/ }' cib.xml
        grep -c _last_failure_0 cib.xml
        twinsite --topology topology.json --output json apply --yes >applied
        jq -c .movements applied
        crm_simulate -x cib.xml -R | grep -c Restart || true
        grep -c 'name="service_port"' cib.xml)sh"),
              "2\n[]\n0\n2\n");
}

TEST_F(Release010, unfinished_command_resumes) {
    // It continues with the step that failed, although the topology no longer has the VM.
    EXPECT_THAT(succeeds(R"(
        hostname rz1-a
        mkdir -p /etc/twinsite
        cp topology.json.unfinished /etc/twinsite
        tail -n +2 topology.json.unfinished >/etc/twinsite/topology.json
        ! twinsite vm remove rosa --confirm rosa --yes 2>&1)"),
                HasSubstr("pdu-rz1.secret"));
}

TEST_P(EachRelease, backup_restores_every_byte) {
    succeeds("tar -xf backup.tar.gz");
    auto session = backup::Session::open("here", {twinsite_program(), "session"}, "0.1.0");
    ASSERT_TRUE(session) << session.error().message;
    backup::Store store(*session, scratch.path() / "vm-rot");
    EXPECT_THAT(store.numbers().value(), ElementsAre(1));
    const auto manifest = store.manifest(1).value();
    EXPECT_EQ(manifest.cluster, "metro");
    EXPECT_TRUE(manifest.files.contains("rot.xml"));
    EXPECT_TRUE(store.verify(manifest));
    const auto disk = scratch.write("disk", std::string(recorded_disk_bytes, '#'));
    ASSERT_TRUE(backup::write_image(store.images(manifest).at(0), {&*session, disk}));
    EXPECT_EQ(succeeds("sha256sum disk | cut -d ' ' -f 1"), stored("disk.sha256"));
}

TEST_P(EachRelease, snapshot_tags) {
    const auto found = backup::snapshots_in("solo", stored("lvs.txt"));
    ASSERT_EQ(found.size(), 1U);
    EXPECT_EQ(found[0].subject, "vm:rot");
    EXPECT_EQ(found[0].name, "monday");
    EXPECT_EQ(found[0].volume, "red");
    EXPECT_EQ(found[0].bytes, recorded_disk_bytes);
    EXPECT_EQ(found[0].state, backup::Snapshot::State::good);
    EXPECT_GT(found[0].time, 1'700'000'000);
}

TEST_P(EachRelease, mirror_record) {
    const auto memory = mirror::MemoryFile(scratch.path(), scratch.path() / "spare", "red").load();
    ASSERT_TRUE(memory) << memory.error().message;
    const mirror::UnixTime at = std::stoll(succeeds("jq '.roles[0].at' red.json"));
    EXPECT_EQ(*memory, (mirror::Memory{.roles = {{at, mirror::Role::primary}}}));
}

TEST_P(EachRelease, peer_record) {
    const auto record = mirror::read_record(scratch.path(), "red").value();
    EXPECT_EQ(record.contact.value_or(mirror::Contact{}).peer, mirror::Role::secondary);
    std::string padded = mirror::text_of(record);
    padded.resize(mirror::record_size, '\n');
    EXPECT_EQ(padded, stored("red.peer"));
}

TEST_P(EachRelease, witness_keys_and_the_trust_in_them) {
    const auto state = witness::read_answer(stored("etcd.json"), "twinsite/metro/").value().state;
    const arbiter::Presence& presence = state.present.at("solo");
    EXPECT_EQ(presence.boot, state.boots.at("solo"));
    EXPECT_THAT(presence.members, ElementsAre("solo"));
    EXPECT_TRUE(presence.quorate);
    const SystemClock clock;
    arbiter::Trust trust(scratch.path() / "witness", clock);
    trust.hear(state.memory);
    EXPECT_TRUE(trust.covers("red"));
}

TEST_P(EachRelease, health_record) {
    daemon::Health health(std::chrono::hours(1));
    health.restore(stored("health"), {});
    EXPECT_EQ(daemon::worst_of(health.shown()).level, daemon::Level::red);
    EXPECT_EQ(health.to_text(), stored("health"));
}

TEST_P(EachRelease, load_history) {
    // Only the last week is read, so the file is moved to the current hour.
    const std::string text = stored("load");
    EXPECT_EQ(succeeds(R"sh(
        hour=$((EPOCHSECONDS / 3600))
        mkdir -p /var/lib/twinsite/load
        sed -E "1s/[0-9]+/$hour/" load >/var/lib/twinsite/load/$(printf %03d $((hour % 168)))
        twinsite load-history)sh"),
              text.substr(text.find('\n') + 1));
}

TEST_P(EachRelease, datagram_to_the_daemon) {
    const auto message = daemon::parse_message(stored("datagram")).value();
    EXPECT_EQ(message.resource, "address_red");
    EXPECT_EQ(daemon::to_datagram(message), stored("datagram"));
}

TEST_P(EachRelease, notes_of_the_vm_agent) {
    EXPECT_EQ(vm::IdentityNote(scratch.path(), "vm_rot").read(),
              (hypervisor::DomainIdentity{"rot", "6f1c2a3e-0000-4000-8000-000000000001"}));
    const vm::NewestDataNote note(scratch.path(), "vm_rot");
    EXPECT_EQ(note.read(), (vm::NewestData{{"vda", "/tmp/overlay.qcow2", "/dev/drbd0", ""}}));
    EXPECT_THAT(note.settled_on(), ElementsAre(Pair("vda", "/dev/drbd0")));
}

TEST_P(EachRelease, notes_of_the_vip_agent) {
    const auto record = vip::RecordFile(scratch.path(), "address_red").read();
    EXPECT_EQ(vip::to_text(record.value_or(vip::Record{})), stored("twinsite-vip-address_red"));
    const ocf::Environment bare{{"OCF_RESOURCE_INSTANCE", "address_red"},
                                {"HA_RSCTMP", scratch.path().string()}};
    const auto completed = ocf::LastParameters(vip::description(), bare).completed("stop", bare);
    EXPECT_EQ(completed.at("OCF_RESKEY_ip"), "127.77.0.1");
    EXPECT_EQ(completed.at("OCF_RESKEY_nic"), "lo");
}

TEST_P(EachRelease, pdu_models) {
    const auto names = split(succeeds("tar -xf pdu-models.tar.gz && echo -n netpdu/*.json"));
    EXPECT_GE(names.size(), 30U);
    for (const std::string& name : names) {
        const auto models = power::parse_models(stored(name));
        ASSERT_TRUE(models) << name << ": " << models.error().message;
        EXPECT_FALSE(models->empty()) << name;
    }
}

} // namespace
} // namespace twinsite::testing
