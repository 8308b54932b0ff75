#include <twinsite/base/text.hpp>
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/site/storage_references.hpp>

#include <gtest/gtest.h>

namespace twinsite::site {
namespace {

class StorageReferences : public ::testing::Test {
protected:
    StorageReferences() {
        topology.luns.resize(2);
        Lun& red = topology.luns[0];
        red.name = "red";
        red.target.iqn = "iqn.x:red";
        red.address.ip = "192.0.2.1";
        red.volumes.resize(2);
        for (std::int64_t number = 0; Volume & volume : red.volumes) {
            volume.number = number++;
            volume.name = "v" + std::to_string(volume.number);
            volume.device = "/dev/drbd" + std::to_string(volume.number);
        }
        Lun& store = topology.luns[1];
        store.name = "store";
        store.datastore = true;
        store.volumes.resize(1);
    }

    [[nodiscard]] std::string places_in(const std::string& sections) const {
        const Xml domain = cluster::parse_xml("<domain>" + sections + "</domain>").value();
        std::vector<std::string> places;
        for (const DomainDisk& disk : referenced_disks(topology, domain)) {
            places.push_back(disk.place);
        }
        return join(places, " ");
    }

    Topology topology;
};

TEST_F(StorageReferences, every_spelling_of_a_source) {
    const Lun& red = topology.luns[0];
    for (const auto& [source, expected] : std::map<std::string, std::string>{
             {"protocol='iscsi' name='iqn.x:red'", "red/v0"},
             {"protocol='iscsi' name='IQN.X:Red/01'", "red/v1"},
             {"protocol='iscsi' name='iqn.x:red/0x1'", "red/v0 red/v1"},
             {"protocol='iscsi' name='iqn.x:red/10'", ""},
             {"protocol='iscsi' name='iqn.x:red-2/1'", ""},
             {"dev='/dev/disk/by-path/ip-san:3261-iscsi-iqn.x:red-lun-1-part2'", "red/v1"},
             {"dev='" + multipath_device(red, red.volumes[1]) + "'", "red/v1"},
             {"dev='/dev/drbd/by-res/red/1'", "red/v1"},
             {"file='/dev//drbd1'", "red/v1"},
             {"dev='/dev/drbd10'", ""},
             {"file='/srv/twinsite/store/x/../a.iso'", "store/a.iso"},
             {"dir='/srv/twinsite/store/x'", "store"},
             {"dir='/srv'", "store"},
             {"dir='/srv/twinsite/store2'", ""}}) {
        EXPECT_EQ(places_in("<devices><disk><source " + source + "/></disk></devices>"), expected)
            << source;
    }
}

TEST_F(StorageReferences, every_position_in_a_domain) {
    const std::string source = "<source protocol='iscsi' name='iqn.x:red/1'/>";
    const auto expect_found = [&](std::string_view sections) {
        EXPECT_EQ(places_in(join(split(sections, "@"), source)), "red/v1") << sections;
    };
    for (const std::string part :
         {"<backingStore><backingStore>@</backingStore></backingStore>", "<mirror>@</mirror>",
          "<source file='/a'><dataStore>@</dataStore></source>"}) {
        expect_found("<devices><disk>" + part + "</disk></devices>");
    }
    expect_found("<devices><hostdev>@</hostdev></devices>");
    expect_found("<os><nvram>@</nvram></os>");
    expect_found("<os><nvram>/dev/drbd1</nvram></os>");
    expect_found(
        "<metadata><f:state xmlns:f='urn:twinsite:firmware:1'><disk>@</disk></f:state></metadata>");
    for (const std::string value : {"if=none,file=/dev/drbd1", "iscsi://a/iqn.x:red/1"}) {
        expect_found("<q:commandline xmlns:q='urn:q'><q:arg value='" + value +
                     "'/></q:commandline>");
    }
    EXPECT_EQ(places_in("<metadata><earlier>" + source + "</earlier></metadata>"), "");
}

} // namespace
} // namespace twinsite::site
