// What model files mean, as tables.
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/power/device.hpp>
#include <twinsite/power/model.hpp>
#include <twinsite/power/outlet.hpp>
#include <twinsite/power/snmp_model.hpp>

#include <gtest/gtest.h>

#include <algorithm>

namespace twinsite::power {
namespace {

SnmpModel model(const char* name) {
    auto loaded = load_model(TWINSITE_TEST_MODELS, name);
    EXPECT_TRUE(loaded) << loaded.error().message;
    return *loaded->snmp;
}

std::string enterprise(const std::string& rest) {
    return "1.3.6.1.4.1." + rest;
}

TEST(Models, all_files_are_fine) {
    const auto loaded = load_models(TWINSITE_TEST_MODELS);
    ASSERT_TRUE(loaded);
    EXPECT_TRUE(loaded->rejected.empty()) << loaded->rejected.front();
    EXPECT_GE(loaded->models.size(), 60U);
}

struct Place {
    const char* model;
    const char* plug;
    const char* status;
    const char* off;
    std::int64_t off_value;
};

// From the rows of each family's MIB; indexes from 0, several numbers, and numbers in the middle.
TEST(Models, an_outlet_is_where_its_mib_says) {
    for (const Place& place :
         {Place{"apc-rpdu", "3", "318.1.1.12.3.5.1.1.4.3", "318.1.1.12.3.3.1.1.4.3", 2},
          Place{"eaton-g3", "4", "534.6.6.7.6.6.1.2.0.4", "534.6.6.7.6.6.1.3.0.4", 0},
          Place{"eaton-g3", "2.4", "534.6.6.7.6.6.1.2.2.4", "534.6.6.7.6.6.1.3.2.4", 0},
          Place{"eaton-managed", "1", "534.6.6.6.1.2.2.1.3.0", "534.6.6.6.1.2.2.1.3.0", 0},
          Place{"gude-1202", "3", "28507.43.1.3.1.2.1.3.3", "28507.43.1.3.1.2.1.3.3", 0},
          Place{"hpe-pdu2", "3", "232.165.7.5.2.1.1.0.3", "232.165.7.5.2.1.2.0.3", 0},
          Place{"hpe-pdu3", "3", "232.165.11.5.2.1.1.1.3", "232.165.11.5.2.1.2.1.3", 0},
          Place{"aten-pe", "8", "21317.1.3.2.2.2.2.9.0", "21317.1.3.2.2.2.2.9.0", 1},
          Place{"aten-pe", "9", "21317.1.3.2.2.2.2.11.0", "21317.1.3.2.2.2.2.11.0", 1},
          Place{"eaton-switched", "3", "20677.2.6.3.3.0", "20677.2.6.2.4.0", 2},
          Place{"chatsworth", "3", "30932.1.1.2.16.3.0", "30932.1.1.2.16.3.0", 0},
          Place{"synaccess-netbooter", "1", "21728.3.2.1.1.3.0", "21728.3.2.1.1.4.0", 2},
          Place{"planet-ipm", "3", "10456.3.3.3.1.4.3", "10456.3.3.3.1.5.3", 2},
          Place{"ingrasys-ipoman", "3", "2468.1.4.2.1.3.2.3.1.2.3", "2468.1.4.2.1.3.2.4.1.2.3", 4},
          Place{"sentry3", "1.2.7", "1718.3.2.3.1.5.1.2.7", "1718.3.2.3.1.11.1.2.7", 2},
          Place{"raritan-px2", "9", "13742.6.4.1.2.1.3.1.9", "13742.6.4.1.2.1.2.1.9", 0},
          Place{"geist-v3", "2", "21239.2.16.1.3.2", "21239.2.16.1.3.2", 3}}) {
        const SnmpModel family = model(place.model);
        const auto identifier = canonical_identifier(family, place.plug);
        ASSERT_TRUE(identifier) << place.model;
        const auto row = row_of_identifier(family, *identifier);
        ASSERT_TRUE(row) << place.model;
        EXPECT_EQ(family.status.at(*row).text(), enterprise(place.status)) << place.model;
        const SnmpCommand& off = family.commands.at(OutletCommand::off);
        EXPECT_EQ(off.object.at(*row).text(), enterprise(place.off)) << place.model;
        EXPECT_EQ(off.value, SnmpValue(place.off_value)) << place.model;
    }
}

struct Said {
    const char* model;
    std::vector<SnmpValue> answers;
    OutletState state;
};

TEST(Models, only_off_is_off) {
    const auto n = [](std::int64_t number) { return SnmpValue(number); };
    for (const Said& said : {
             Said{"apc-masterswitch", {n(2), n(2)}, OutletState::off},
             Said{"apc-masterswitch", {n(2), n(1)}, OutletState::off_for_now},
             Said{"cyberpower-epdu", {n(2), n(2)}, OutletState::off},
             Said{"cyberpower-epdu", {n(1), n(2)}, OutletState::on},
             Said{"cyberpower-epdu", {n(2), n(1)}, OutletState::off_for_now},
             Said{"cyberpower-epdu", {n(2), Missing{}}, OutletState::off},
             Said{"cyberpower-epdu", {n(2), n(9)}, OutletState::unknown},
             Said{"cyberpower-epdu", {n(7), n(2)}, OutletState::unknown},
             Said{"cyberpower-epdu", {Missing{}, n(2)}, OutletState::unknown},
             Said{"cyberpower-epdu", {std::string("off"), n(2)}, OutletState::unknown},
             Said{"cyberpower-epdu", {Unusable{}, n(2)}, OutletState::unknown},
             Said{"cyberpower-epdu", {n(2)}, OutletState::unknown},
             Said{"apc-rpdu2", {n(1), n(2), n(2)}, OutletState::off},
             Said{"apc-rpdu2", {n(2), n(1), n(1)}, OutletState::pending},
             Said{"apc-rpdu2", {n(1), n(1), n(1)}, OutletState::pending},
             Said{"apc-rpdu2", {n(1), n(2), n(1)}, OutletState::on},
             Said{"apc-rpdu2", {n(1), n(2), n(4)}, OutletState::unknown},
             Said{"apc-rpdu2", {n(2), n(2), n(2)}, OutletState::on},
             Said{"sentry4", {n(2), n(0), n(10)}, OutletState::off},
             Said{"sentry4", {n(2), n(0), Missing{}}, OutletState::unknown},
             Said{"vertiv-v5", {n(2), n(2)}, OutletState::off},
             Said{"vertiv-v5", {n(2), n(1)}, OutletState::error},
             Said{"raritan-px2", {n(8), n(1)}, OutletState::off},
             Said{"raritan-px2", {n(0), n(1)}, OutletState::unknown},
         }) {
        std::vector<VarBind> answers;
        for (const SnmpValue& value : said.answers) {
            answers.push_back({Oid{}, value});
        }
        EXPECT_EQ(decode(model(said.model), answers).state, said.state)
            << said.model << " " << to_text(said.answers.front());
    }
}

TEST(Models, a_table_index_is_not_an_outlet_number) {
    const SnmpModel family = model("apc-rpdu2");
    const std::string table = "318.1.1.26.9.2.3.1.";
    std::vector<VarBind> walked;
    const auto add = [&](const char* column, std::uint32_t row, SnmpValue value) {
        walked.push_back(
            {Oid::parse(enterprise(table + column) + "." + std::to_string(row)).value(),
             std::move(value)});
    };
    for (std::uint32_t row = 30; row < 32; ++row) {
        add("2", row, std::int64_t{row == 30 ? 1 : 2});
        add("4", row, std::int64_t{7});
        add("3", row, std::string("web"));
        add("5", row, std::int64_t{2});
    }
    const auto outlets = outlets_of(family, walked);
    ASSERT_EQ(outlets.size(), 2U);
    EXPECT_EQ(outlets[0].outlet.identifier, "7");
    EXPECT_EQ(outlets[0].row, Oid({30}));
    EXPECT_EQ(outlets[1].outlet.identifier, "2.7");
    walked.erase(walked.begin() + 1); // no number: nobody may guess
    EXPECT_EQ(outlets_of(family, walked).size(), 1U);
}

TEST(Models, a_name_is_what_people_see_of_it) {
    std::vector<VarBind> walked;
    const std::string table = enterprise("318.1.1.4.4.2.1.");
    for (const std::string& name : {std::string("web\0\0", 5), std::string(" web "),
                                    std::string("b\xfcro"), std::string("\0hidden", 7)}) {
        const std::string row = std::to_string(walked.size() / 2 + 1);
        walked.push_back({Oid::parse(table + "3." + row).value(), std::int64_t{1}});
        walked.push_back({Oid::parse(table + "4." + row).value(), name});
    }
    std::vector<std::string> names;
    for (const OutletRow& row : outlets_of(model("apc-masterswitch"), walked)) {
        names.push_back(list_name(row.outlet));
    }
    EXPECT_EQ(names, (std::vector<std::string>{"web", "web", "b_ro", "outlet_4"}));
}

TEST(Models, numbers_that_no_outlet_has_are_none) {
    for (const char* plug : {"4294967295", "4294967296", "2147483648", "-1", "1.2.3", "", "1..2"}) {
        EXPECT_FALSE(canonical_identifier(model("eaton-switched"), plug)) << plug;
    }
}

TEST(Models, what_a_file_gets_wrong_is_named_with_its_place) {
    const auto reason = [](std::string_view json) { return parse_models(json).error().message; };
    const std::string head = R"({"name":"x","title":"x","verified_against":"mib","source":"x",)";
    EXPECT_NE(reason("{").find("parse error"), std::string::npos);
    EXPECT_EQ(reason("[]"), "/: must be an object");
    EXPECT_EQ(reason(head + R"("smnp":{}})"), "/smnp: is not a known key; did you mean \"snmp\"?");
    EXPECT_EQ(reason(head + R"("snmp":{"sys_object_id":["1.x"]}})"),
              "/snmp/sys_object_id/0: \"1.x\" is not an object identifier");
    EXPECT_EQ(reason(head + R"("snmp":{"sys_object_id":[],"identifier":[]}})"),
              "/snmp/identifier: does not refer to a part");
    EXPECT_EQ(reason(head + R"("products":{"y":{"product":"7","snmp":{"status":1}}},"snmp":{}})"),
              "/products/y/snmp: \"sys_object_id\" is missing");
}

TEST(Models, the_longest_prefix_is_tried_first) {
    const auto loaded = load_models(TWINSITE_TEST_MODELS);
    const auto found = candidates(loaded->models, Oid::parse(enterprise("850.1.1.1.3")).value());
    ASSERT_EQ(found.size(), 3U);
    EXPECT_EQ(found[2]->name, "tripplite-pdu");
    EXPECT_TRUE(candidates(loaded->models, Oid::parse(enterprise("9.1.1")).value()).empty());
}

/// Every sysObjectID that vendors' MIBs or recordings of devices have: a new one is one more line.
TEST(Models, every_known_identity_leads_to_its_family) {
    const auto text = read_file(TWINSITE_TEST_IDENTITIES);
    ASSERT_TRUE(text) << text.error().message;
    int known = 0;
    for (const std::string_view line : lines(*text)) {
        const auto words = split(line.substr(0, line.find('#')));
        if (words.empty()) {
            continue;
        }
        ASSERT_EQ(words.size(), 2U) << line;
        const Oid identity = Oid::parse(enterprise(words[0])).value();
        const auto loaded = load_models(TWINSITE_TEST_MODELS, enterprise_of(identity));
        ASSERT_TRUE(loaded) << line;
        const auto found = candidates(loaded->models, identity);
        EXPECT_TRUE(std::any_of(found.begin(), found.end(), [&](const Model* one) {
            return one->name == words[1];
        })) << line;
        ++known;
    }
    EXPECT_GT(known, 60);
}

TEST(Names, are_one_word_that_pacemaker_takes_for_a_target) {
    EXPECT_EQ(list_name({"1", "web 1,a;b\tc"}), "web_1_a_b_c");
    for (const char* misread : {"", "on", "OFF", "invalid", "my variable", "Unknown"}) {
        EXPECT_EQ(list_name({"4", misread}), "outlet_4") << misread;
    }
}

} // namespace
} // namespace twinsite::power
