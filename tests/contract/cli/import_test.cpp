// From existing clusters to a topology: one that twinsite rendered, one written by hand, bad ones.
#include "tests/support/ocf_agent_run.hpp"
#include "tests/support/scratch_directory.hpp"
#include "tests/support/topologies.hpp"
#include "tests/support/twinsite_run.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <tuple>
#include <vector>

namespace twinsite::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using Json = nlohmann::json;

const std::string cibs = TWINSITE_CIBS;

class Import : public ::testing::Test {
protected:
    ScratchDirectory scratch;

    process::Output import_text(const std::string& cib) {
        return run_twinsite({"import", "--cib", scratch.write("cib.xml", cib).string()});
    }
    static std::string hand_written() { return read_file(cibs + "/by-hand.xml").value_or(""); }
    static std::string hand_written_with(const std::string& what, const std::string& with) {
        std::string text = hand_written();
        return text.replace(text.find(what), what.size(), with);
    }
};

TEST_F(Import, what_was_rendered_comes_back) {
    const auto topology = scratch.write("topology.json", example_text()).string();
    const auto file = [&](const char* name, const char* format) {
        return scratch
            .write(name, run_twinsite({"--topology", topology, "render", "--format", format}).out)
            .string();
    };
    const auto run =
        run_twinsite({"import", "--cib", file("cib.xml", "cib"), "--corosync",
                      file("corosync.conf", "corosync"), "--drbd", file("all.res", "drbd")});
    EXPECT_EQ(run.exit_code, 0) << run.err; // everything was placed, everything is known
    const auto again = scratch.write("again.json", run.out).string();
    for (const char* format : {"cib", "corosync", "drbd"}) {
        EXPECT_EQ(run_twinsite({"--topology", again, "render", "--format", format}).out,
                  run_twinsite({"--topology", topology, "render", "--format", format}).out)
            << format;
    }
    EXPECT_EQ(run_twinsite({"--topology", again, "check"}).exit_code, 0);
}

TEST_F(Import, takes_a_cib_from_standard_input) {
    const auto piped = run_twinsite({"import", "--cib", "-"}, hand_written());
    EXPECT_EQ(piped.out, import_text(hand_written()).out);
    EXPECT_NE(piped.out, "");
    EXPECT_THAT(run_twinsite({"import", "--cib", "-"}).err, HasSubstr("not well-formed XML"));
}

TEST_F(Import, reads_files_as_editors_save_them) {
    const auto import_with = [&](const std::string& corosync) {
        return run_twinsite({"import", "--cib", cibs + "/by-hand.xml", "--corosync",
                             scratch.write("corosync.conf", corosync).string()});
    };
    const std::string text = read_file(cibs + "/corosync.conf").value_or("");
    EXPECT_EQ(import_with("\xef\xbb\xbf" + text).out, import_with(text).out);
    EXPECT_THAT(import_with("\xff\xfet").err, HasSubstr("save it as UTF-8"));
}

TEST_F(Import, a_majority_comes_back_with_its_watchdogs) {
    const auto topology = scratch.write("topology.json", with_majority(example_text())).string();
    const auto rendered = [](const std::string& from) {
        return run_twinsite({"--topology", from, "render", "--format", "cib"}).out;
    };
    const auto run = import_text(rendered(topology));
    EXPECT_THAT(run.err, HasSubstr("/nodes/*/watchdog"));
    EXPECT_THAT(run.err, Not(HasSubstr("import-not-placed")));
    const auto json = Json::parse(run.out, nullptr, false);
    EXPECT_EQ(json["policy"]["isolation"], "majority");
    EXPECT_EQ(json["nodes"]["rz2-b"]["watchdog"], "/dev/watchdog");
}

TEST_F(Import, without_the_engines_files_the_gaps_are_named) {
    const auto topology = scratch.write("topology.json", example_text()).string();
    const auto run =
        import_text(run_twinsite({"--topology", topology, "render", "--format", "cib"}).out);
    EXPECT_EQ(run.exit_code, 1);
    EXPECT_THAT(run.err,
                HasSubstr("/luns/red/mirror, /luns/blue/mirror: disks, port and protocol"));
    EXPECT_THAT(run.err, HasSubstr("/nodes/rz1-a/addresses/cluster"));
    EXPECT_THAT(run.err, HasSubstr("[import-not-known]"));
    EXPECT_THAT(run.err, Not(HasSubstr("import-not-placed")));
}

/// A LUN with a target and an address, a VM and a PDU; the one of TYPE also has the parameter NAME.
std::string lun_with(const std::string& type, const std::string& name) {
    const auto resource = [&](const std::string& kind, const std::string& parameters) {
        std::string pairs;
        for (const std::string& pair : split(parameters, " ")) {
            const auto equals = pair.find('=');
            pairs += fmt::format("<nvpair id=\"{0}-{1}\" name=\"{1}\" value=\"{2}\"/>", kind,
                                 pair.substr(0, equals), pair.substr(equals + 1));
        }
        if (kind == type && parameters.find(name + "=") == std::string::npos) {
            pairs += fmt::format("<nvpair id=\"{0}-{1}\" name=\"{1}\" value=\"odd\"/>", kind, name);
        }
        const bool fences = kind.starts_with("fence");
        return fmt::format(
            "<primitive id=\"{0}\" class=\"{1}\" {2} type=\"{0}\"><instance_attributes "
            "id=\"{0}-i\">{3}</instance_attributes></primitive>",
            kind, fences ? "stonith" : "ocf",
            fences           ? ""
            : kind == "drbd" ? "provider=\"linbit\""
                             : "provider=\"heartbeat\"",
            pairs);
    };
    return "<cib validate-with=\"pacemaker-3.9\"><configuration><crm_config/><nodes><node id=\"1\" "
           "uname=\"a\"/><node id=\"2\" uname=\"b\"/></nodes><resources><master id=\"m\">" +
           resource("drbd", "drbd_resource=r0") + "</master><group id=\"g\">" +
           resource("IPaddr2", "ip=10.0.0.9") + resource("iSCSITarget", "iqn=iqn.2020-01.x:y") +
           resource("iSCSILogicalUnit", "target_iqn=iqn.2020-01.x:y lun=1 path=/dev/drbd0") +
           "</group>" + resource("VirtualDomain", "config=/x.xml") +
           resource("fence_apc", "ip=10.0.0.8 pcmk_host_map=a:1;b:2") +
           "</resources><constraints><rsc_colocation id=\"c\" rsc=\"g\" with-rsc=\"m\" "
           "score=\"INFINITY\"/></constraints></configuration></cib>";
}

class ByHand : public Import {
protected:
    Json topology;
    std::map<std::string, std::string> findings; ///< where to code, problem and remedy
    process::Output run;

    void SetUp() override {
        run = run_twinsite({"import", "--output", "json", "--cib", cibs + "/by-hand.xml",
                            "--corosync", cibs + "/corosync.conf", "--drbd", cibs + "/drbd.d",
                            "--site", "west=alpha,beta", "--site", "east=gamma,delta"});
        const auto json = Json::parse(run.out, nullptr, false);
        ASSERT_TRUE(json.is_object()) << run.out << run.err;
        topology = json.at("topology");
        for (const auto& finding : json.at("findings")) {
            findings[finding.at("where")] += finding.at("code").get<std::string>() + ": " +
                                             finding.at("problem").get<std::string>() + "\n";
            EXPECT_NE(finding.at("remedy"), "");
        }
    }
};

TEST_F(ByHand, is_a_cib_that_pacemaker_takes) {
    if (const auto why = root_is_missing()) {
        GTEST_SKIP() << *why;
    }
    const auto valid = script_in_root(
        "xmllint --noout --relaxng /usr/share/pacemaker/pacemaker-3.9.rng /files/by-hand.xml 2>&1",
        cibs);
    // The old words (<master>, role Master) are part of the schema still.
    EXPECT_EQ(valid.exit_code, 0) << valid.out;
}

TEST_F(ByHand, nodes_sites_and_addresses) {
    EXPECT_EQ(topology["cluster"], "keller");
    EXPECT_EQ(topology["witness"]["address"], "203.0.113.9");
    EXPECT_EQ(topology["nodes"]["beta"]["site"], "west");
    EXPECT_EQ(topology["nodes"]["alpha"]["roles"], Json({"storage", "compute"}));
    EXPECT_EQ(topology["nodes"]["delta"]["roles"], Json({"compute"}));
    EXPECT_EQ(topology["nodes"]["alpha"]["addresses"]["cluster"],
              Json({"192.0.2.1", "198.51.100.1"}));
    EXPECT_EQ(topology["nodes"]["alpha"]["addresses"]["storage"], "198.51.100.1");
    EXPECT_EQ(topology["corosync"]["token_ms"], 6300); // 5000, and 650 for each beyond two
    EXPECT_EQ(topology["corosync"]["key_file"], "/etc/corosync/authkey");
}

TEST_F(ByHand, a_group_with_a_master_becomes_a_lun) {
    const Json& mail = topology["luns"]["mail"];
    EXPECT_EQ(mail["home"], "west");
    EXPECT_EQ(mail["mirror"]["nodes"],
              Json({{"alpha", "/dev/vg0/mail"}, {"gamma", "/dev/vg1/mail"}}));
    EXPECT_EQ(mail["mirror"]["device"], "/dev/drbd1");
    EXPECT_EQ(mail["mirror"]["port"], 7790);
    EXPECT_EQ(mail["target"]["iqn"], "iqn.2019-03.de.keller:mail");
    EXPECT_EQ(mail["target"]["lun"], 1);
    EXPECT_EQ(mail["target"]["chap_user"], "vmhost");
    EXPECT_EQ(mail["address"]["ip"], "192.0.2.50");
    EXPECT_EQ(mail["address"]["prefix"], 24);
}

TEST_F(ByHand, resource_sets_and_a_device_number_become_a_lun) {
    const Json& files = topology["luns"]["files"];
    EXPECT_EQ(files["home"], "east"); // its VM's
    EXPECT_EQ(files["mirror"]["device"], "/dev/drbd7");
    EXPECT_EQ(files["mirror"]["protocol"], "A");
    EXPECT_EQ(files["mirror"]["nodes"],
              Json({{"alpha", "/dev/vg0/files"}, {"gamma", "/dev/vg0/files"}}));
    EXPECT_EQ(files["address"]["nic"], "eth1");
    EXPECT_THAT(findings["/luns/files/home"], HasSubstr("using the home site of its VMs"));
}

TEST_F(ByHand, virtual_domains_become_vms) {
    const Json& mail = topology["vms"]["mail"];
    EXPECT_EQ(mail["home"], "west");
    EXPECT_EQ(mail["host"], "beta");
    EXPECT_EQ(mail["luns"], Json({"mail"}));
    EXPECT_EQ(mail["config"], "/etc/libvirt/qemu/mail.xml");
    EXPECT_EQ(mail["memory_mib"], 4096);
    EXPECT_EQ(mail["cpus"], 2);
    EXPECT_EQ(mail["priority"], 50);
    EXPECT_EQ(mail["after"], Json({"ldap"}));
    EXPECT_EQ(topology["vms"]["ldap"]["luns"], Json({"mail"}));
    EXPECT_EQ(topology["vms"]["ldap"]["home"], "west"); // its LUN's; the leftover does not count
    EXPECT_EQ(topology["vms"]["files"]["home"], "east");
    EXPECT_EQ(topology["migration"]["transport"], "ssh");
}

TEST_F(ByHand, outlets_come_from_fence_devices_and_secrets_stay_behind) {
    const Json& pdu = topology["pdus"]["pdu-west"];
    EXPECT_EQ(pdu["address"], "192.0.2.201");
    EXPECT_EQ(pdu["site"], "west");
    EXPECT_EQ(topology["nodes"]["alpha"]["power"],
              Json::parse(R"([{"pdu":"pdu-west","outlet":"1"},{"pdu":"pdu-west","outlet":"2"}])"));
    EXPECT_THAT(findings["f_west"], HasSubstr("was not copied"));
    EXPECT_THAT(findings["p_target_mail"], HasSubstr("CHAP password"));
    EXPECT_THAT(run.out + run.err, Not(HasSubstr("geheim")));
}

TEST_F(ByHand, whatever_has_no_place_is_listed_by_its_id) {
    EXPECT_EQ(run.exit_code, 1);
    const std::map<std::string, std::string> expected{
        {"p_fs_iso", "does not support Filesystem"},
        {"ip_web", "does not belong to a LUN"},
        {"f_gamma", "to a BMC address"},
        {"fl-gamma", "levels only for nodes with several PDUs"},
        {"cli-prefer-ldap", "left behind by a move"},
        {"l_ping", "node attribute \"pingd\""},
        {"l_fs_not", "keeps its resource away from a node"},
        {"c_apart", "keeps two resources apart"},
        {"t_files_ticket", "does not support rsc_ticket"}};
    for (const auto& [where, what] : expected) {
        EXPECT_THAT(findings[where], HasSubstr("import-not-placed")) << where;
        EXPECT_THAT(findings[where], HasSubstr(what)) << where;
    }
    std::set<std::string> surplus;
    for (const auto& [where, text] : findings) {
        if (text.find("import-not-placed") != std::string::npos && !expected.contains(where)) {
            surplus.insert(where);
        }
    }
    EXPECT_EQ(surplus, std::set<std::string>{});
}

TEST_F(ByHand, what_is_said_otherwise_is_listed_too) {
    EXPECT_THAT(findings["ldap"], HasSubstr("target-role=Stopped"));
    EXPECT_THAT(findings["ldap"], HasSubstr("force_stop"));
    EXPECT_THAT(findings["p_lu_mail"], HasSubstr("scsi_sn"));
    for (const char* where : {"ldap", "p_lu_mail", "l_mail", "c_vm_mail"}) {
        EXPECT_THAT(findings[where], HasSubstr("import-means-less: ")) << where;
    }
    EXPECT_THAT(findings["l_mail"], HasSubstr("INFINITY score becomes a soft preference"));
    EXPECT_THAT(findings["c_vm_mail"], HasSubstr("the same node as its LUN"));
    EXPECT_THAT(findings["no-quorum-policy"], HasSubstr("it is stop"));
    EXPECT_EQ(topology["policy"]["isolation"], "keep-home");
}

TEST_F(ByHand, the_topology_needs_only_what_is_listed) {
    // gamma's and delta's outlets are what is missing in this cluster.
    const auto file = scratch.write("topology.json", topology.dump()).string();
    const auto check = run_twinsite({"--topology", file, "check"});
    EXPECT_EQ(check.exit_code, 1);
    EXPECT_THAT(check.out, HasSubstr("/nodes/gamma"));
    EXPECT_THAT(check.out, Not(HasSubstr("schema-invalid"))) << check.out;
    EXPECT_THAT(check.out, Not(HasSubstr("unknown-reference"))) << check.out;
}

TEST_F(Import, without_sites_it_says_how_to_name_them) {
    const auto run = import_text(hand_written());
    EXPECT_EQ(run.exit_code, 1);
    EXPECT_THAT(run.err, HasSubstr("--site SITE=alpha"));
    EXPECT_THAT(run.err, HasSubstr("the nodes are in 0 sites"));
}

TEST_F(Import, two_mirrors_that_are_held_together_are_two_luns) {
    const auto run = import_text(
        hand_written_with("<rsc_ticket", "<rsc_colocation id=\"both\" rsc=\"g_mail\" "
                                         "with-rsc=\"c_drbd_files\" score=\"INFINITY\"/>\n"
                                         "<rsc_ticket"));
    EXPECT_EQ(run.exit_code, 1);
    EXPECT_THAT(run.err, HasSubstr("both: it keeps LUNs on one node"));
    EXPECT_THAT(run.err, HasSubstr("2 LUN(s)"));
}

TEST_F(Import, one_cause_is_one_line_with_all_that_it_is_about) {
    const auto run = import_text(hand_written());
    const std::string cause = "its site is unknown";
    EXPECT_THAT(run.err, HasSubstr("/nodes/alpha/site, /nodes/beta/site, /nodes/gamma/site, "
                                   "/nodes/delta/site: " +
                                   cause));
    EXPECT_EQ(run.err.find(cause), run.err.rfind(cause));
}

TEST_F(Import, what_check_would_refuse_is_said) {
    const auto run = import_text(hand_written_with("value=\"keller\"", "value=\"our cluster\""));
    EXPECT_EQ(run.exit_code, 1);
    EXPECT_THAT(run.err, HasSubstr("/cluster: \"our cluster\" is not a valid name"));
}

TEST_F(Import, files_that_drbd_includes_are_read) {
    std::filesystem::create_directory(scratch.path() / "more");
    const auto conf = scratch.write("drbd.conf", "include \"more/global_common.conf\";\n"
                                                 "include \"more/*.res\";\ninclude \"drbd.conf\";\n"
                                                 "include \"elsewhere/*.res\";\n");
    static_cast<void>(scratch.write("more/global_common.conf", "common { net { protocol A; } }\n"));
    static_cast<void>(scratch.write("more/mail.res",
                                    "resource mail { device /dev/drbd1; disk /dev/vg/m; on alpha { "
                                    "address 10.0.0.1:7; } on gamma { address 10.0.0.3:7; } }\n"));
    const auto run = run_twinsite(
        {"import", "--cib", cibs + "/by-hand.xml", "--drbd", conf.string(), "--output", "json"});
    const auto json = Json::parse(run.out, nullptr, false);
    EXPECT_EQ(json["topology"]["luns"]["mail"]["mirror"]["protocol"], "A") << run.err;
    EXPECT_EQ(json["topology"]["luns"]["mail"]["mirror"]["device"], "/dev/drbd1");
    EXPECT_THAT(run.out, HasSubstr("elsewhere/*.res, which matches no file on this host"));
}

TEST_F(Import, a_broken_engine_file_is_named_with_its_line) {
    const auto file = scratch.write("broken.res", "common {\n  net { protocol C; }\n");
    const auto run =
        run_twinsite({"import", "--cib", cibs + "/by-hand.xml", "--drbd", file.string()});
    EXPECT_EQ(run.exit_code, 2);
    EXPECT_THAT(run.err, HasSubstr("broken.res:1: the \"{\" in this line is never closed"));
    EXPECT_EQ(run.out, "");
}

TEST_F(Import, a_constraint_on_something_that_is_not_there) {
    const auto run = import_text(
        hand_written_with("rsc=\"files\" node=\"gamma\"", "rsc=\"gone\" node=\"gamma\""));
    EXPECT_EQ(run.exit_code, 1);
    EXPECT_THAT(run.err, HasSubstr("l_fs: it refers to \"gone\", which is not in the CIB"));
}

TEST_F(Import, two_mirrors_of_one_drbd_resource) {
    const auto run = import_text(hand_written_with("value=\"files\"", "value=\"mail\""));
    EXPECT_EQ(run.exit_code, 1);
    EXPECT_THAT(run.err, HasSubstr("already uses the DRBD resource \"mail\""));
}

TEST_F(Import, bad_input_is_a_sentence_and_exit_2) {
    const std::map<std::string, std::string> cases{
        {"", "not well-formed XML"},
        {"<cib", "not well-formed XML"},
        {"<html/>", "not a CIB"},
        {"<cib validate-with=\"pacemaker-3.9\"/>", "no configuration with nodes and resources"},
        {hand_written_with("pacemaker-3.9", "pacemaker-0.6"), "\"pacemaker-0.6\" is too old"},
        {hand_written_with("pacemaker-3.9", "none"), "\"none\" is not understood"},
        {hand_written_with("pacemaker-3.9", "pacemaker-9.0"), "\"pacemaker-9.0\""},
        {hand_written_with("id=\"ip_web\"", "id=\"ip_files\""), "the id \"ip_files\" twice"},
        {hand_written_with("id=\"ip_web\" ", ""), "a <primitive> without an id"},
        {"<!DOCTYPE cib [<!ENTITY x SYSTEM \"file:///etc/passwd\">]><cib>&x;</cib>",
         "<!DOCTYPE>) is not allowed"},
    };
    for (const auto& [text, sentence] : cases) {
        const auto run = import_text(text);
        EXPECT_EQ(run.exit_code, 2) << sentence;
        EXPECT_THAT(run.err, HasSubstr(sentence));
        EXPECT_EQ(run.out, "") << sentence;
    }
}

TEST_F(Import, a_parameter_that_shall_be_set_again_is_one_of_the_agent) {
    const std::vector<std::tuple<std::string, std::string, std::string>> agents{
        {"VirtualDomain", "vm",
         "config hypervisor force_stop shutdown_mode snapshot backingfile stateless copyindirs "
         "start_resources save_config_on_stop sync_config_on_stop autoset_utilization_cpu "
         "autoset_utilization_host_memory unset_utilization_cpu migrate_options migration_user "
         "migration_downtime migration_speed migrateuri migrateport remoteuri"},
        {"IPaddr2", "vip",
         "broadcast iflabel arp_count arp_interval arp_count_refresh arp_bg arp_sender mac nodad "
         "noprefixroute preferred_lft network_namespace unique_clone_address lvs_support "
         "lvs_ipv6_addrlabel lvs_ipv6_addrlabel_value check_link_status send_arp_opts"},
        {"iSCSITarget", "iscsi-target", "outgoing_username additional_parameters iser_portals"},
        {"iSCSILogicalUnit", "iscsi-target",
         "scsi_id scsi_sn vendor_id product_id emulate_tpu emulate_3pc emulate_caw tgt_bstype "
         "tgt_bsoflags tgt_bsopts tgt_device_type liot_bstype write_cache"}};
    for (const auto& [type, successor, names] : agents) {
        const std::string metadata = run_agent(successor, "meta-data").out;
        for (const std::string& name : split(names, " ")) {
            const auto run = import_text(lun_with(type, name));
            const bool set_again = run.err.find("does not store " + name) != std::string::npos;
            const bool exists = metadata.find("name=\"" + name + "\"") != std::string::npos;
            EXPECT_TRUE(exists || !set_again) << successor << " has no " << name;
            EXPECT_TRUE(!exists ||
                        run.err.find("agent does not support " + name) == std::string::npos)
                << successor << " has " << name;
        }
    }
}

TEST_F(Import, a_compressed_file_is_named_as_one) {
    EXPECT_THAT(import_text("BZh91AY").err, HasSubstr("the file is compressed; unpack it first"));
}

TEST_F(Import, a_gap_is_named_beside_others_of_its_object) {
    // A PDU of both sites, and no SNMP: one must not hide the other.
    const auto run = run_twinsite(
        {"import", "--cib", scratch.write("cib.xml", lun_with("fence_apc", "ip")).string()});
    EXPECT_THAT(run.err, HasSubstr("/pdus/pdu/site: \"site\" is missing"));
    EXPECT_THAT(run.err, HasSubstr("does not use SNMP"));
}

TEST_F(Import, bad_usage_is_exit_2) {
    for (const char* site : {"west", "=alpha", "west="}) {
        EXPECT_EQ(
            run_twinsite({"import", "--cib", cibs + "/by-hand.xml", "--site", site}).exit_code, 2)
            << site;
    }
    EXPECT_EQ(run_twinsite({"import", "--cib", "/nonexistent"}).exit_code, 2);
    EXPECT_EQ(run_twinsite({"import", "--cib", cibs + "/by-hand.xml", "--drbd", "/nonexistent"})
                  .exit_code,
              2);
}

TEST_F(Import, no_cluster_is_exit_3) {
    EXPECT_EQ(run_twinsite({"import"}).exit_code, 3);
}

TEST_F(Import, odd_values_are_no_crash) {
    for (const auto& [what, with] : std::map<std::string, std::string>{
             {"score=\"200\"", "score=\"viel\""},
             {"score=\"-100\"", "score=\"99999999999999999999\""},
             {"value=\"alpha:1,2;beta:3\"", "value=\":;=;nobody:1;alpha\""},
             {"name=\"lun\" value=\"1\"", "name=\"lun\" value=\"-7\""},
             {"first=\"ldap\" then=\"vm_mail\"", "first=\"vm_mail\" then=\"vm_mail\""},
             {"value=\"4096\"", "value=\"4096M\""},
             {"rsc=\"files\" node=\"gamma\"", "rsc=\"files\" node=\"omega\""},
             {"rsc=\"files\" node=\"gamma\"", "rsc-pattern=\"(a+)+$\" node=\"gamma\""}}) {
        const auto run = import_text(hand_written_with(what, with));
        EXPECT_EQ(run.exit_code, 1) << with << run.err;
        EXPECT_FALSE(Json::parse(run.out, nullptr, false).is_discarded()) << with;
    }
}

} // namespace
} // namespace twinsite::testing
