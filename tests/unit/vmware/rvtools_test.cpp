#include "tests/support/topologies.hpp"

#include <twinsite/vmware/rvtools.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace twinsite::vmware {
namespace {

using ::testing::HasSubstr;

/// "NAME CPUS MEMORY;" for each VM, or the error.
std::string listed_in(const std::string& bytes, const std::string& encoding = {}) {
    const auto vms = parse_vinfo(bytes, encoding);
    std::string text = vms ? "" : vms.error().message;
    for (const InventoryVm& vm : vms.value_or(std::vector<InventoryVm>())) {
        text += fmt::format("{} {} {};", vm.name, vm.cpus, vm.memory_mib);
    }
    return text;
}

const std::string vinfo_header = "VM;Powerstate;CPUs;Memory\r\n";

TEST(Vinfo, numbers_are_read_in_any_locale) {
    const std::string row = vinfo_header + "a;poweredOn;2;";
    for (const char* cell :
         {"131072", "131,072", "131.072", "131 072", "131\u00a0072", "131\u202f072", "131\240072",
          "131\377072", "131'072", "131\u2019072", "1,31,072", "131.072,00", "131,072.000",
          "131072.000", " \"131072\" "}) {
        EXPECT_EQ(listed_in(row + cell), "a 2 131072;") << cell;
    }
    for (const char* cell : {"", "0", "-4096", "10,24", "1,31E+05", "####", "4 GB", "1.2.3",
                             "40 96", "99999999999999999999"}) {
        EXPECT_THAT(listed_in(row + cell), HasSubstr("line 2: Memory is")) << cell;
    }
}

TEST(Vinfo, the_encoding_is_detected_or_given) {
    const std::string latin = vinfo_header + "B\xfcro;poweredOn;2;512\r\n";
    std::string little;
    std::string big;
    for (const char c : latin) {
        little += {c, '\0'};
        big += {'\0', c};
    }
    for (const std::string& bytes : {latin, little, big, "\xff\xfe" + little, "\xfe\xff" + big,
                                     "\ufeff" + vinfo_header + "Büro;poweredOn;2;512"}) {
        EXPECT_EQ(listed_in(bytes), "Büro 2 512;");
    }
    EXPECT_EQ(listed_in(latin, "CP1251"), "Bьro 2 512;");
    EXPECT_EQ(listed_in(vinfo_header + "\x81x;poweredOn;2;512"), "?x 2 512;");
    EXPECT_THAT(listed_in(latin, "UTF-8"), HasSubstr("byte 29 is not valid"));
    EXPECT_THAT(listed_in(latin, "unheard-of"), HasSubstr("unknown encoding"));
}

TEST(Vinfo, titles_notes_and_totals_are_not_vms) {
    for (const char* text :
         {"sep=,\nInventory\n,,\nMemory,Note,VM,CPUs,Powerstate\n"
          "\"4,096\",\"x;\n\"\"y\"\",z\",a,2,poweredOn\n,,,,\n4096,,Total,2,\n",
          "vInfoVMName\tvInfoPowerstate\tvInfoCPUs\tvInfoMemory\ra\tpoweredOn\t2\t4096\r",
          "VM;Powerstate;CPUs;Memory\nVM;Powerstate;CPUs;Memory\na;poweredOn;2;4096;\n"}) {
        EXPECT_EQ(listed_in(text), "a 2 4096;");
    }
}

TEST(Vinfo, errors_name_their_cause) {
    const std::map<std::string, std::string> cases{
        {"VM,Powerstate,CPUs,Sockets\n", "missing columns: Memory;"},
        {"PK\x03\x04", "workbook"},
        {vinfo_header, "no VMs"},
        {vinfo_header + "a;poweredOn;2", "line 2 has 3 cells"},
        {"VM,Powerstate,CPUs,Memory\na,poweredOn,2,4,096", "line 2 has 5 cells"},
        {vinfo_header + "\"a;poweredOn;2;8\n\"b\";poweredOn;2;8", "line 2: a quotation mark"},
        {vinfo_header + "\"a\nb\";poweredOn;2;8\nc;up;2;8", "line 4: Powerstate"}};
    for (const auto& [text, error] : cases) {
        EXPECT_THAT(listed_in(text), HasSubstr(error));
    }
}

/// "NAME LUN;" for each added VM, or the error.
std::string placed_with(const SizingOptions& options, const std::string& more = {}) {
    site::Topology topology = twinsite::testing::example_topology();
    const std::size_t before = topology.vms.size();
    const auto vms = parse_vinfo("VM;Powerstate;CPUs;Memory;Template;Host\n"
                                 "a;poweredOn;1;32;FALSCH;esx1\n"
                                 "a;poweredOn;1;32;FALSCH;esx2\n"
                                 "big;poweredOn;1;64;FALSCH;esx2\n"
                                 "ROT;poweredOn;1;16;FALSCH;esx1\n"
                                 "vCLS-1;poweredOn;1;128;FALSCH;esx1\n"
                                 "off;poweredOff;1;16;FALSCH;esx1\n"
                                 "gold;poweredOff;1;16;WAHR;esx1\n" +
                                 more);
    const auto sizing = add_inventory(topology, vms.value(), options);
    std::string text = sizing ? "" : sizing.error().message;
    for (std::size_t i = before; sizing && i < topology.vms.size(); ++i) {
        text += fmt::format("{} {};", topology.vms[i].name, topology.vms[i].luns.at(0));
    }
    return text;
}

TEST(Sizing, vms_get_a_site_by_pattern_or_by_free_memory) {
    EXPECT_EQ(placed_with({}), "a blue;a (2) blue;big red;");
    EXPECT_EQ(placed_with({{"big=rz2"}}), "a red;a (2) red;big blue;");
    EXPECT_EQ(placed_with({{"ESX1=rz1", "esx*=rz2"}, true}), "a red;a (2) blue;big blue;off red;");
    EXPECT_THAT(placed_with({{"esx3=rz1"}}), HasSubstr("matches no VM"));
    EXPECT_THAT(placed_with({{"esx1=rz3"}}), HasSubstr("no site \"rz3\""));
}

TEST(Sizing, an_unreadable_template_flag_matters_only_with_powered_off_vms) {
    const std::string row = "x;poweredOff;1;16;perhaps;esx1";
    EXPECT_EQ(placed_with({}, row), placed_with({}));
    EXPECT_THAT(placed_with({{}, true}, row), HasSubstr("line 9: Template"));
}

} // namespace
} // namespace twinsite::vmware
