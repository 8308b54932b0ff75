// The isolation policy "arbitrated" with other sites than two of two hosts.
#include "tests/cluster/arbitrated_lab.hpp"

#include <twinsite/base/file.hpp>

#include <nlohmann/json.hpp>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;

void choose_without(const Names& nodes) {
    auto topology = nlohmann::ordered_json::parse(
        read_file(TWINSITE_LAB_FOLDER "/config/topology.json").value());
    for (const std::string& node : nodes) {
        topology.at("nodes").erase(node);
    }
    const std::string file = TWINSITE_BUILD_FOLDER "/arbitrated-topology.json";
    ASSERT_TRUE(replace_file(file, topology.dump(2)));
    LabSession::choose(file, {"--arbitrated"});
}

EventResult cut(Stage& stage) {
    Story story(stage);
    story.cut();
    story.all_count(seconds(30));
    story.must(story.lab().join(), "join");
    return story.end();
}

EventResult first_site_dies(Stage& stage) {
    Story story(stage);
    story.must(story.lab().power("pdu-rz1", "hang"), "its PDU does not answer");
    story.must(story.lab().power("rz1", "off"), "pull the plugs");
    story.await_in("rz2", stage.plan().guest_names());
    story.must(story.lab().power("pdu-rz1", "resume"), "its PDU answers");
    story.must(story.lab().power("rz1", "on"), "put them back");
    return story.end(nodes_of(stage.plan(), "rz1"), guests_of(stage.plan(), "rz1"));
}

void play_both(const std::string& shape) {
    play({shape + "_cut", "the sites lose each other", cut});
    play({shape + "_death", "rz1 dies, and its PDU with it", first_site_dies});
    LabSession::end();
}

TEST(ArbitratedShapes, two_hosts_and_one) {
    choose_without({"rz2-b"});
    play_both("unequal");
}

TEST(ArbitratedShapes, two_single_hosts) {
    choose_without({"rz1-b", "rz2-b"});
    play_both("pair");
}

} // namespace
} // namespace twinsite::lab
