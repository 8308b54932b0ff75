// Devices that speak HTTP, as documents: several PDUs in one service, and what a hostile one may
// say.
#include <twinsite/power/device.hpp>
#include <twinsite/power/switching.hpp>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>

namespace twinsite::power {
namespace {

const Deadline never(TimePoint::max());

class Documents final : public http::Client {
public:
    explicit Documents(std::map<std::string, std::string> documents)
        : documents_(std::move(documents)) {}
    Result<std::string> send(const http::Request& request, const Deadline&) override {
        const auto found = documents_.find(request.path);
        return found == documents_.end() ? Result<std::string>(fail(ErrorKind::not_found, "404"))
                                         : Result<std::string>(found->second);
    }

private:
    std::map<std::string, std::string> documents_;
};

std::unique_ptr<PowerDevice> device(const char* name,
                                    std::map<std::string, std::string> documents) {
    auto model = load_model(TWINSITE_TEST_MODELS, name);
    EXPECT_TRUE(model) << model.error().message;
    return make_http_device(std::move(*model->http),
                            std::make_unique<Documents>(std::move(documents)));
}

/// A service with the racks' outlets, each "Id=State".
std::unique_ptr<PowerDevice> redfish(const std::map<std::string, std::vector<std::string>>& racks) {
    const std::string root = "/redfish/v1/PowerEquipment/RackPDUs";
    std::map<std::string, std::string> documents;
    const auto members = [&](const std::string& path, const std::vector<std::string>& names) {
        std::string list;
        for (const std::string& name : names) {
            list +=
                fmt::format(R"({}{{"@odata.id":"{}/{}"}})", list.empty() ? "" : ",", path, name);
        }
        documents[path] = fmt::format(R"({{"Members":[{}]}})", list);
    };
    std::vector<std::string> names;
    for (const auto& [rack, outlets] : racks) {
        names.push_back(rack);
        const std::string path = root + "/" + rack;
        documents[path] =
            fmt::format(R"({{"Id":"{}","Outlets":{{"@odata.id":"{}/Outlets"}}}})", rack, path);
        members(path + "/Outlets", outlets);
        for (const std::string& outlet : outlets) {
            documents[path + "/Outlets/" + outlet] =
                fmt::format(R"({{"Id":"{}","Name":"x","PowerState":"{}"}})", outlet,
                            rack == "left" ? "On" : "Off");
        }
    }
    members(root, names);
    return device("redfish-rackpdu", documents);
}

std::vector<std::string> identifiers(PowerDevice& device) {
    std::vector<std::string> all;
    const auto outlets = device.list(never);
    EXPECT_TRUE(outlets) << outlets.error().message;
    for (const Outlet& outlet : outlets.value_or(std::vector<Outlet>{})) {
        all.push_back(outlet.identifier);
    }
    return all;
}

TEST(HttpDevice, outlets_that_two_units_have_are_told_apart) {
    const auto service = redfish({{"left", {"A1", "A2"}}, {"right", {"A1", "B1"}}});
    EXPECT_EQ(identifiers(*service), (std::vector<std::string>{"left.A1", "A2", "right.A1", "B1"}));
    const std::vector<std::string> both{"left.A1", "right.A1"};
    for (int look = 0; look < 2; ++look) {
        const auto readings = service->read(both, never);
        ASSERT_TRUE(readings) << readings.error().message;
        EXPECT_EQ(readings->at(0).state, OutletState::on);
        EXPECT_EQ(readings->at(1).state, OutletState::off);
    }
    EXPECT_EQ(resolve_plugs(*service, "A1", ",", never).error().message,
              "outlet \"A1\" is ambiguous: specify left.A1 or right.A1");
    EXPECT_EQ(resolve_plugs(*service, "B1,left.A1", ",", never).value(),
              (std::vector<std::string>{"B1", "left.A1"}));
}

TEST(HttpDevice, a_list_that_comes_in_parts_is_read_to_its_end) {
    const std::string root = "/redfish/v1/PowerEquipment/RackPDUs";
    std::map<std::string, std::string> documents{
        {root, R"({"Members":[{"@odata.id":"/1"}]})"},
        {"/1", R"({"Id":"1","Outlets":{"@odata.id":"/o"}})"},
        {"/o", R"({"Members":[{"@odata.id":"/o/1"}],"Members@odata.nextLink":"/o?$skip=1"})"},
        {"/o?$skip=1", R"({"Members":[{"@odata.id":"/o/2"}]})"},
        {"/o/1", R"({"Id":"1","PowerState":"On"})"},
        {"/o/2", R"({"Id":"2","PowerState":"On"})"}};
    EXPECT_EQ(identifiers(*device("redfish-rackpdu", documents)),
              (std::vector<std::string>{"1", "2"}));
    documents["/o?$skip=1"] = documents["/o"];
    EXPECT_FALSE(device("redfish-rackpdu", documents)->list(never));
}

TEST(HttpDevice, what_cannot_be_an_identifier_is_no_outlet) {
    const auto forged = device(
        "netio-json",
        {{"/netio.json",
          R"({"Outputs":[{"ID":"1\n7,node-b","State":0},{"ID":"\u001b[2J","State":0},{"State":0},)"
          R"({"ID":2,"State":1},{"ID":3,"State":0},{"ID":3,"State":0}]})"}});
    EXPECT_EQ(identifiers(*forged), (std::vector<std::string>{"2", "3", "3"}));
    const std::vector<std::string> both{"2", "3"};
    const auto readings = forged->read(both, never);
    ASSERT_TRUE(readings);
    EXPECT_EQ(readings->at(0).state, OutletState::on);
    EXPECT_EQ(readings->at(1).state, OutletState::unknown) << "which of the two is it?";
    EXPECT_FALSE(forged->command("3", OutletCommand::off, never));
}

} // namespace
} // namespace twinsite::power
