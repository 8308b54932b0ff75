// Values as people type them: accepted, or refused with the cause.
#include "tests/support/topologies.hpp"

#include <twinsite/base/canonical.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/render.hpp>

#include <gmock/gmock.h>

#include <algorithm>

namespace twinsite {
namespace {

using testing::example_with;
using ::testing::HasSubstr;
using testing::topology_from;

/// JSON by path, in which ' stands for ".
using Edits = std::vector<std::pair<std::string, std::string>>;
using EditCases = std::vector<std::pair<Edits, std::string>>;

std::string edited(const Edits& edits, std::string text = testing::example_text()) {
    for (auto [path, json] : edits) {
        std::ranges::replace(json, '\'', '"');
        const auto keys = split(path, "/");
        text =
            config::set_member(text, std::vector<std::string_view>(keys.begin(), keys.end()), json)
                .value();
    }
    return text;
}

std::string renamed(const std::string& name, const std::string& to) {
    std::string text = testing::example_text();
    const std::string quoted = '"' + name + '"';
    for (auto at = text.find(quoted); at != std::string::npos; at = text.find(quoted, at + 1)) {
        text.replace(at + 1, name.size(), to);
    }
    return text;
}

/// The topology must open.
std::string places_of(const std::string& code, const std::string& text,
                      site::Severity severity = site::Severity::error) {
    std::vector<std::string> places;
    for (const site::Finding& finding : site::check(topology_from(text))) {
        if (finding.code == code && finding.severity == severity) {
            places.push_back(finding.where);
        }
    }
    return join(places, " ");
}

std::string load_errors(const std::string& text) {
    const auto loaded = config::parse_topology(text);
    if (!loaded) {
        return loaded.error().message;
    }
    std::string all;
    for (const site::Finding& finding : loaded->findings) {
        all += finding.where + ": " + finding.problem + " " + finding.remedy + "\n";
    }
    return all;
}

TEST(TopologyValues, that_a_program_rejects_are_errors_but_the_file_opens) {
    const Edits values{
        {"/pdus/pdu-rz1/address", "'10.77.1.311'"},
        {"/pdus/pdu-rz1/address", "'pdu..example'"},
        {"/nodes/rz1-a/id", "65536"},
        {"/nodes/rz1-a/addresses", "{'cluster': ['kvm01.example.com', '10.77.2.11']}"},
        {"/luns/red/address/ip", "'10.77.2.255'"},
        {"/luns/red/address/ip", "'224.0.0.1'"},
        {"/luns/red/address/ip", "'0.0.0.0'"},
        {"/luns/red/address/ip", "'fe80::1'"},
        {"/luns/red/address/ip", "'::ffff:10.77.2.101'"},
        {"/luns/red/address/nic", "'storage0:toolong'"},
        {"/luns/red/mirror/device", "'/dev/drbd01'"},
        {"/luns/red/mirror/max_behind_mib", "2147483648"},
        {"/luns/red/mirror/nodes/rz1-a", "'/dev/drbd0'"},
        {"/luns/red/mirror/nodes/rz1-a", "'/" + std::string(127, 'x') + "'"},
        {"/vms/rot/config", "''"}};
    for (const auto& value : values) {
        EXPECT_EQ(places_of("value-rejected", edited({value})), value.first) << value.second;
    }
    const EditCases cases{
        {{{"vms/rot/guest_check", "['systemctl', 'is-active']"}}, "/vms/rot/guest_check/0"},
        {{{"vms/rot/guest_check", R"(['C:\\Windows\\sc.exe', 'query'])"}}, ""},
        {{{"nodes/rz2-b/addresses/cluster", "['10.77.1.22', 'fd00::22']"}},
         "/nodes/rz2-b/addresses/cluster/1"},
        {{{"nodes/rz2-a/addresses/storage", "'fd00::21'"}}, "/luns/red/mirror /luns/blue/mirror"},
        {{{"migration", "{'user': 'a@b'}"}}, "/migration/user"},
        {{{"corosync", "{'key_file': ''}"}}, "/corosync/key_file"},
        {{{"witness", "{'etcd': ['192.0.2.9:2379']}"}}, "/witness/etcd/0"},
        {{{"luns/red/target/chap_user", "'NULL'"}, {"luns/red/target/chap_secret_file", "'/s'"}},
         "/luns/red/target/chap_user"}};
    for (const auto& [edits, places] : cases) {
        EXPECT_EQ(places_of("value-rejected", edited(edits)), places);
    }
}

TEST(TopologyValues, an_octal_address_resolves_and_is_only_a_warning) {
    const std::string text = example_with("10.77.1.31", "10.77.1.031");
    EXPECT_EQ(places_of("value-rejected", text), "");
    EXPECT_EQ(places_of("value-rejected", text, site::Severity::warning), "/pdus/pdu-rz1/address");
}

TEST(TopologyValues, reserved_names_depend_on_the_drbd_version) {
    for (const std::string name : {"all", "disk", "100", "5G", "rate"}) {
        EXPECT_EQ(places_of("value-rejected", renamed("red", name)), "/luns/" + name);
    }
    EXPECT_EQ(places_of("value-rejected", renamed("red", "disk-1")), "");
    EXPECT_EQ(places_of("value-rejected", testing::on_drbd_9(renamed("red", "rate"))), "");
    EXPECT_EQ(places_of("value-rejected", testing::on_drbd_9(renamed("rz2-a", "rz1-a.example"))),
              "/nodes/rz1-a.example");
    EXPECT_EQ(places_of("value-rejected", renamed("rz1-a", "host")), "");
    EXPECT_EQ(places_of("value-rejected", testing::on_drbd_9(renamed("rz1-a", "host"))),
              "/nodes/host");
}

TEST(TopologyValues, two_spellings_are_one_identity) {
    const std::vector<Edits> cases{
        {{"/luns/red/mirror/nodes/rz1-a", "'/dev/my-vg/a-b'"},
         {"/luns/blue/mirror/nodes/rz1-a", "'/dev/mapper/my--vg-a--b'"}},
        {{"/luns/blue/mirror/nodes/rz1-a", "'/dev//ubda'"}},
        {{"/luns/red/address/ip", "'fd00::101'"}, {"/luns/blue/address/ip", "'FD00:0::0101'"}},
        {{"/pdus/pdu-rz1/address", "'pdu.example'"}, {"/pdus/pdu-rz2/address", "'PDU.example.'"}},
        {{"/luns/blue/target/iqn", "'iqn.2026-11.example:RED'"}},
        {{"/vms/rosa/config", "'/etc/twinsite/./vm/rot.xml'"}}};
    for (const Edits& edits : cases) {
        EXPECT_EQ(places_of("duplicate-identity", edited(edits)), edits.back().first);
    }
    EXPECT_EQ(
        places_of("duplicate-identity", example_with(R"("outlet": "3")", R"("outlet": "01")")),
        "/nodes/rz1-b/power/0");
    EXPECT_EQ(places_of("duplicate-identity", renamed("rz1-b", "RZ1-A")), "/nodes/RZ1-A");
    EXPECT_EQ(places_of("duplicate-identity", renamed("rz2", "RZ1")), "/sites/RZ1");
    EXPECT_NE(canonical_device("/dev/mapper/a--b-c"), canonical_device("/dev/mapper/a-b--c"));
    EXPECT_EQ(canonical_device("/dev/disk/by-id/scsi-35000c5"), "/dev/disk/by-id/wwn-0x5000c5");
}

TEST(TopologyValues, names_must_not_produce_one_id_twice) {
    for (const std::string name : {"rot-rule", "rot-utilization", "rot-meta_attributes-site"}) {
        EXPECT_EQ(places_of("duplicate-identity", renamed("rosa", name)), "/vms/" + name);
    }
    EXPECT_EQ(places_of("duplicate-identity", renamed("rosa", "rot-2")), "");
    EXPECT_EQ(topology_from(edited({{"vms/rot/after", "['rosa', 'rosa']"}})).vms[0].after.size(),
              1U);
}

TEST(TopologyValues, are_rendered_in_the_syntax_of_drbd) {
    const auto topology =
        topology_from(edited({{"luns/red/mirror/nodes/rz1-a", "'/dev/disk/by-path/pci-0:1f.2'"},
                              {"nodes/rz1-a/addresses/storage", "'64:ff9b::10.0.0.9'"},
                              {"luns/red/mirror/resync_mib", "10000"}}));
    const std::string text = site::render_drbd_resource(topology, topology.luns[0], "/handler");
    EXPECT_THAT(text, HasSubstr("disk \"/dev/disk/by-path/pci-0:1f.2\";"));
    EXPECT_THAT(text, HasSubstr("disk /dev/ubda;"));
    EXPECT_THAT(text, HasSubstr("[64:ff9b::a00:9]:7789"));
    EXPECT_THAT(text, HasSubstr("c-max-rate 4096M;"));
}

TEST(TopologyValues, choices_ignore_quotes_and_case) {
    const std::string text = edited({{"pdus/pdu-rz1/snmp/version", "3"},
                                     {"pdus/pdu-rz1/snmp/auth", "'sha-256'"},
                                     {"luns/red/size_mib", "64.0"},
                                     {"luns/red/mirror/drbd", "8.4"}},
                                    example_with(R"("outlet": "3")", R"("outlet": 3)"));
    EXPECT_EQ(topology_from(text), testing::example_topology());
    EXPECT_EQ(topology_from(edited({{"drbd", "9"}})).luns[0].mirror.drbd, "9");
    EXPECT_EQ(topology_from(example_with(R"("outlet": "1")", R"("outlet": 1.10)"))
                  .nodes[0]
                  .power[0]
                  .outlet,
              "1.10");
}

TEST(TopologyValues, errors_name_the_cause) {
    const EditCases cases{{{{"vms/rot/memory_mib", "'32G'"}}, "32G is 32768"},
                          {{{"vms/rot/cpus", "'4'"}}, "Write 4 without quotes"},
                          {{{"vms/rot/stop_timeout", "'3min'"}}, "number of seconds"},
                          {{{"vms/rot/luns", "'red'"}}, "square brackets"},
                          {{{"luns/red/address/ip", "'2001:db8::100/64'"}}, "in \"prefix\""},
                          {{{"pdus/pdu-rz1/address", "'10.0.0.1:161'"}}, "without a port"},
                          {{{"cluster", "'metro '"}}, "trailing spaces"},
                          {{{"vms/rot/cpus", "1.05"}}, "not a fraction"},
                          {{{"drbd", "8"}}, "one of: 8.4, 9"},
                          {{{"witness", "{'host': 'RZ1-A'}"}}, "cluster node rz1-a"},
                          {{{"witness", "{'host': 'w', 'etcd': ['http://w']}"}}, "only https"},
                          {{{"witness", "{'lease': 9}"}}, "only to etcd"},
                          {{{"backup", "{'to': 'ssh://host'}"}}, "/backup/to"},
                          {{{"backup", "{'to': 'backups'}"}}, "absolute"},
                          {{{"backup", "{'to': '/b', 'at': '24:00'}"}}, "/backup/at"},
                          {{{"backup", "{'to': '/b', 'nodes': ['x']}"}}, "no node"}};
    for (const auto& [edits, cause] : cases) {
        EXPECT_THAT(load_errors(edited(edits)), HasSubstr(cause));
    }
    for (const auto& [text, cause] : Edits{{"{\"a\": 1,\n}", "remove the comma"},
                                           {"{\u201ca\u201d: 1}", "straight double quotes"},
                                           {"# a\n{}", "with //"},
                                           {R"(["C:\Windows"])", "backslash twice"},
                                           {"\n", "is empty"},
                                           {"\xff\xfe{", "UTF-16"}}) {
        EXPECT_THAT(load_errors(text), HasSubstr(cause));
    }
}

TEST(TopologyValues, a_missing_key_has_a_path) {
    const auto loaded = config::parse_topology(example_with(R"("port": 7789,)", "")).value();
    EXPECT_EQ(loaded.findings.at(0).where, "/luns/red/mirror");
    EXPECT_EQ(loaded.missing_keys.at(0), "/luns/red/mirror/port");
}

TEST(TopologyValues, a_witness_host_and_a_backup_destination_suffice) {
    const auto topology = topology_from(edited({{"witness", "{'host': 'fd00::9'}"},
                                                {"backup", "{'to': '/b'}"},
                                                {"vms/rot/backup", "false"}}));
    EXPECT_EQ(topology.arbitration.urls.at(0), "https://[fd00::9]:2379");
    EXPECT_EQ(topology.arbitration.key_file, "/etc/twinsite/witness/client.key");
    EXPECT_EQ(topology.backup.at, "02:00");
    EXPECT_FALSE(topology.vms[0].backup);
    EXPECT_EQ(topology_from(config::to_text(topology)), topology);
    EXPECT_EQ(config::to_text(testing::example_topology()).find("backup"), std::string::npos);
}

TEST(TopologyValues, the_grant_volume_is_reserved) {
    auto topology = testing::example_topology();
    site::Lun& lun = topology.luns[0];
    lun.volumes[0].name = "data";
    lun.volumes.push_back(
        {"record", 1, 4, "/dev/drbd9", {{"rz1-a", "/dev/x"}, {"rz2-a", "/dev/x"}}});
    lun.target.grant_volume = "record";
    const std::string text = config::to_text(topology);
    EXPECT_EQ(topology_from(text), topology);
    EXPECT_TRUE(topology.vms[0].uses(lun, lun.volumes[0]));
    EXPECT_FALSE(topology.vms[0].uses(lun, lun.volumes[1]));
    const EditCases cases{
        {{{"luns/red/target/grant_volume", "'x'"}}, "no volume \"red/x\""},
        {{{"luns/red/target/implementation", "'tgt'"}}, "cannot enforce"},
        {{{"luns/red/target/external_volumes", "['data']"}}, "\"initiators\""},
        {{{"luns/red/target/external_volumes", "['record']"}}, "cannot be external"},
        {{{"luns/red/volumes/record/size_mib", "257"}}, "2 to 256"},
        {{{"vms/rot/luns", "['red/record']"}}, "no VM can use it"}};
    for (const auto& [edits, cause] : cases) {
        EXPECT_THAT(load_errors(edited(edits, text)), HasSubstr(cause));
    }
}

} // namespace
} // namespace twinsite
