// What twinsite leaves in place: administrators' settings, fencing timeouts and newer formats.
#include "tests/contract/cli/cib_in_file.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class Preserve : public CibInFile {
protected:
    void write_topology(const std::string& name, const std::string& members) {
        static_cast<void>(
            scratch.write(name, example_with(R"("sites")", members + R"(, "sites")")));
    }
    /// Runs TEXT as the node rz1-a, with empty configuration and state directories.
    process::Output on_member(const std::string& text) {
        static_cast<void>(scratch.write("member.sh", text));
        return script(R"(export -f twinsite
unshare -um bash -c 'hostname rz1-a &&
    for d in /etc/corosync /etc/default /var/lib /run; do mount -t tmpfs none $d || exit; done && . ./member.sh')");
    }
};

TEST_F(Preserve, settings_of_an_administrator_that_a_topology_could_make) {
    const auto run = script(running_cluster() + R"(
crm_resource -r vm_rot -p monitor_scripts -v /usr/local/bin/check-web > /dev/null
crm_resource -r vm_rot -p migration_user -v admin > /dev/null
crm_resource -r lun_red --meta -p priority -v 7 > /dev/null
crm_attribute -n cluster-recheck-interval -v 2min
cibadmin -M -X '<primitive id="vm_rosa"><meta_attributes id="shared">
  <nvpair id="mine" name="resource-stickiness" value="5"/></meta_attributes></primitive>'
cp cib.xml before.xml
twinsite apply --yes; cmp before.xml cib.xml && echo untouched)");
    EXPECT_THAT(run.out, HasSubstr("note: monitor_scripts is kept on vm_rot,"));
    EXPECT_THAT(run.out, HasSubstr("nothing to change\nuntouched")) << run.err;
}

TEST_F(Preserve, an_upgrade_records_ownership_and_restarts_nothing) {
    write_topology("topology.json", R"("migration": {"speed_mib": 100})");
    write_topology("later.json", R"("version": 1)");
    const auto run = script(R"(twinsite apply --yes > /dev/null
crm_resource -r vm_rot -p migration_downtime -v 50 > /dev/null
sed -i 's/\.twinsite"/"/' cib.xml
)" + std::string(start_everything) +
                            R"sh(
twinsite plan > /dev/null; echo "plan $?"
twinsite apply --yes > /dev/null; echo "apply $?"
echo "actions $(crm_simulate -x cib.xml -R | grep -cE '\* (Restart|Reload|Stop) ')"
cp later.json topology.json; twinsite apply --yes --allow-restarts > /dev/null
echo "ours $(grep -c 'name="migration_speed"' cib.xml)"
echo "theirs $(crm_resource -r vm_rot -g migration_downtime)")sh");
    EXPECT_EQ(run.out, "plan 0\napply 0\nactions 0\nours 0\ntheirs 50\n") << run.err;
}

TEST_F(Preserve, an_unmarked_parameter_is_kept_whatever_its_name) {
    write_topology("topology.json", R"("migration": {"user": "mover", "speed_mib": 100})");
    write_topology("later.json", R"("version": 1)");
    const auto run = script(R"(twinsite apply --yes > /dev/null
sed -i 's/\.twinsite"/"/' cib.xml; cp later.json topology.json; twinsite plan)");
    EXPECT_THAT(run.out, HasSubstr("note: migration_user is kept on vm_rot, ")) << run.err;
    EXPECT_THAT(run.out, HasSubstr("note: migration_speed is kept on vm_rot, "));
}

TEST_F(Preserve, group_members_and_references_of_an_administrator) {
    const auto run = script(R"(twinsite apply --yes > /dev/null
sed -i 's/\.twinsite"/"/
s|<primitive id="target_red"|<primitive id="extra" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="m"><nvpair id-ref="vm_rot-meta_attributes-failure-timeout"/></meta_attributes></primitive>&|
s|<meta_attributes id="vm_rosa-meta|<meta_attributes id-ref="m"/>&|' cib.xml
twinsite apply --yes; echo "rc $?"; grep -c 'id="extra"\|id-ref' cib.xml)");
    EXPECT_EQ(run.out, "nothing to change\nrc 0\n3\n") << run.err;
}

TEST_F(Preserve, a_fencing_timeout_is_shortened_only_as_far_as_the_node_allows) {
    static_cast<void>(scratch.write("topology.json", with_majority(example_text())));
    const auto run = on_member(R"sh(twinsite apply --yes > /dev/null
conf() { twinsite render --format corosync | sed "$1" > /etc/corosync/corosync.conf; }
try() {
    crm_attribute -n stonith-watchdog-timeout -v 60s
    twinsite apply --yes > out
    echo "$1 $(crm_attribute -n stonith-watchdog-timeout -G -q) $(grep -c '^note: stonith-watchdog' out)"
}
try unknown
conf '/token_coefficient\|consensus/d; s/token: .*/token: 3000/'; try token
conf '/sync_timeout/d'; try device
conf ''; try rendered
echo SBD_WATCHDOG_TIMEOUT=25 > /etc/default/sbd; try sbd)sh");
    EXPECT_EQ(run.out, "unknown 60s 1\ntoken 32s 1\ndevice 47s 1\nrendered 27s 0\nsbd 42s 1\n")
        << run.err;
}

TEST_F(Preserve, a_newer_topology_is_refused_by_name) {
    write_topology("topology.json", R"("future": true, "version": 2)");
    const auto run = script(R"(cp topology.json before.json
twinsite move lun red --to rz2 --yes; echo "rc $?"; cmp before.json topology.json && echo untouched)");
    EXPECT_EQ(run.out, "rc 2\nuntouched\n");
    EXPECT_THAT(run.err, HasSubstr("topology.json: the topology has format version 2"));
    EXPECT_THAT(run.err, Not(HasSubstr("future")));
    for (const std::string version : {"0", "1.5", "\"1\"", "null"}) {
        write_topology("invalid.json", R"("version": )" + version);
        EXPECT_THAT(
            run_twinsite({"--topology", (scratch.path() / "invalid.json").string(), "check"}).err,
            HasSubstr("invalid format version"))
            << version;
    }
}

TEST_F(Preserve, a_newer_load_history_is_refused_by_name) {
    const auto run = on_member(R"sh(mkdir -p /var/lib/twinsite/load /run/bin
ln -s /bin/true /run/bin/virsh; PATH=/run/bin:$PATH
now=$(($(date +%s) / 3600))
store() { printf "$2hour $1\n60\t30\t1\tcpu\trot\t\n" > /var/lib/twinsite/load/$(printf %03d $(($1 % 168))); }
store $now ''; twinsite load-history | grep -c rot
store $now 'version 1\n'; twinsite load-history | grep -c rot
rm /var/lib/twinsite/load/*; twinsite balance --sample; twinsite balance --sample
head -n 1 /var/lib/twinsite/load/* | cut -d ' ' -f 1
store $now 'version 2\n'; store $((now + 1)) 'version 2\n'; cp -r /var/lib/twinsite/load before
twinsite load-history; echo "read $?"
twinsite balance --sample 2>&1 | grep -c 'format version 2'
diff -r before /var/lib/twinsite/load && echo untouched)sh");
    EXPECT_EQ(run.out, "1\n1\nhour\nread 2\n1\nuntouched\n") << run.err;
    EXPECT_THAT(run.err, ::testing::ContainsRegex("load/[0-9]+ has format version 2"));
}

} // namespace
} // namespace twinsite::testing
