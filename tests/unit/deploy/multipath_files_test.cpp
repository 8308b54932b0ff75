#include <twinsite/deploy/lvm_filter.hpp>
#include <twinsite/deploy/multipath_files.hpp>
#include <twinsite/multipath/configuration.hpp>

#include <gmock/gmock.h>

namespace twinsite::deploy {
namespace {

using ::testing::HasSubstr;

std::string multipath_errors(const std::string& text,
                             const std::string& file = multipath_main_file) {
    std::string errors;
    for (const Check& check : check_multipath_files({"h1", {{file, text}}}, {"36001405a"})) {
        errors += check.verdict == Verdict::error ? check.text : "";
    }
    return errors;
}

constexpr const char* for_all_vendors =
    "devices {\ndevice {\nvendor .*\nproduct .*\nno_path_retry 5\n}\n}";

TEST(MultipathFiles, settings_for_other_devices_are_no_conflict) {
    for (const char* text :
         {"", "}\n\"\n{\n\xff", for_all_vendors,
          "defaults {\nno_path_retry fail\npolling_interval 1 # fast\nqueue_without_daemon 1\n}",
          "defaults {\n#polling_interval 5\n!polling_interval 5\n}",
          "devices {\ndevice {\nvendor NETAPP\nproduct .*\nprio ontap\n}\n}",
          "multipaths {\nmultipath {\nwwid 36001405b\nalias db\n}\n}",
          "overrides {\nprotocol {\ntype scsi:fcp\nfast_io_fail_tmo 5\n}\n}",
          "blacklist {\ndevnode ^sda$\ndevnode \"!^sd[a-z]\"\nwwid (\n}",
          "blacklist {\nwwid .*\n}\nblacklist_exceptions {\nwwid ^36001405\n}"}) {
        EXPECT_EQ(multipath_errors(text), "") << text;
    }
    EXPECT_EQ(multipath_errors(multipath::daemon_configuration(false)), "");
    EXPECT_EQ(multipath_errors(multipath::daemon_configuration(), multipath::daemon_file), "");
    EXPECT_EQ(multipath_errors(multipath_daemon_file().content, multipath::daemon_file), "");
    EXPECT_EQ(multipath_errors(for_all_vendors, "/etc/multipath/conf.d/z.conf.bak"), "");
}

TEST(MultipathFiles, only_a_file_that_configures_other_devices_gets_a_warning) {
    const auto count = [](const char* text) {
        return check_multipath_files({"h1", {{"/etc/multipath/conf.d/drbd.conf", text}}}, {})
            .size();
    };
    EXPECT_EQ(count("blacklist {\n        devnode \"^drbd[0-9]+\"\n}\n"), 0U);
    EXPECT_EQ(count(for_all_vendors), 1U);
}

TEST(MultipathFiles, an_entry_that_also_hides_later_paths_gets_a_warning) {
    const auto warning = [](const std::string& entry, const std::string& more = "") {
        const std::string text = "blacklist {\ndevnode \"" + entry + "\"\n}\n" + more;
        std::string all;
        for (const Check& check :
             check_multipath_files({"h1", {{multipath_main_file, text}}}, {})) {
            all += check.text.find("blacklists") == std::string::npos ? "" : check.text;
        }
        return all;
    };
    EXPECT_THAT(warning("^sda"), HasSubstr("also blacklists sdaa"));
    EXPECT_THAT(warning("^sd[b-c][0-9]*"), HasSubstr("also blacklists sdba"));
    EXPECT_EQ(warning("^sda$"), "");
    EXPECT_EQ(warning("^sda", "blacklist_exceptions {\ndevnode ^sda[a-z]\n}"), "");
}

TEST(MultipathFiles, conflicts_are_named) {
    for (const auto& [text, expected] : std::map<std::string, std::string>{
             {"defaults{\r\n\tpolling_interval\t\"10\"\r\n}", "polling_interval to \"10\""},
             {"defaults\n{\nfind_multipaths greedy\n}", "the host's own disks"},
             {"overrides {\nprotocol {\ntype scsi:fcp\n}\nno_path_retry 5", "no_path_retry"},
             {"overrides {\nprotocol {\ntype scsi:iscsi\nfast_io_fail_tmo 5\n}\n}", "fast_io"},
             {"devices {\ndevice {\nvendor ^TWIN\nproduct .*\nprio const\n}\n}", "prio"},
             {"multipaths {\nmultipath {\nalias db\nwwid 36001405a\n}\n}", "alias"},
             {"blacklist {\ndevnode \"*\"\n}", "blacklists the devnode"},
             {"blacklist {\ndevnode \"^sd[a-z]{1,2}\"\n}", "blacklists the devnode"},
             {"blacklist {\ndevice {\nvendor \"!NETAPP\"\n}\n}", "blacklists the device"},
             {"blacklist {\nprotocol scsi:iscsi\n}", "blacklists the protocol"},
             {"blacklist {\nwwid .*\n}\nblacklist_exceptions {\ndevnode ^sd\n}", "36001405a"}}) {
        EXPECT_THAT(multipath_errors(text), HasSubstr(expected)) << text;
    }
    EXPECT_THAT(multipath_errors(for_all_vendors, "/etc/multipath/conf.d/z.conf"),
                HasSubstr("z.conf sets no_path_retry"));
    EXPECT_THAT(multipath_errors("# mine\n", multipath::udev_file), HasSubstr("not written by"));
}

TEST(MultipathFiles, lvm_ignores_paths_maps_and_exported_devices) {
    site::Topology topology;
    topology.nodes.emplace_back().name = "host";
    topology.nodes.back().compute = true;
    site::Lun& lun = topology.luns.emplace_back();
    lun.volumes = {{"", 0, 64, "/dev/drbd0", {{"storage", "/dev/vg0/red"}}}};
    const auto filter = [&](const char* node) {
        return with_lvm_filter(topology, node, "scan_lvs=0", "").value_or("");
    };
    EXPECT_EQ(filter("host"), "");
    lun.target.portals = {{{"storage", "192.0.2.1"}}};
    EXPECT_THAT(filter("host"), HasSubstr(R"([ "r|^/dev/disk/twinsite/|" ])"));
    EXPECT_THAT(filter("storage"), HasSubstr(R"([ "r|^/dev/mapper/twinsite:|", "r|^/dev/drbd0)"));
    EXPECT_EQ(check_lvm_filter(topology, "host", "scan_lvs=0").size(), 1U);
    EXPECT_TRUE(
        check_lvm_filter(topology, "host", "scan_lvs=0\nglobal_filter=\"r|^/dev/disk/twinsite/|\"")
            .empty());
}

} // namespace
} // namespace twinsite::deploy
