// Sixteen LUNs resync at once, again and again, while guests write and
// Corosync shares the wires: nobody may be taken for dead. TWINSITE_LOAD_MINUTES: 10 when left out.
#include "lab/scenario/script.hpp"
#include "tests/cluster/lab_session.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>

namespace twinsite::lab {
namespace {

using Json = nlohmann::ordered_json;
using std::chrono::minutes;
using std::chrono::seconds;

constexpr int all_luns = 16;
constexpr int ubd_disks = 15;  // lab/README.md
constexpr int more_guests = 4; // each on a LUN of its own
constexpr int lun_mib = 16;    // docs/admin/planning.md

/// Reserves MIB more on every storage node. The capacity for VMs stays the same.
void add_host_memory(Json& topology, int mib) {
    for (Json& node : topology.at("nodes")) {
        if (std::ranges::count(node.at("roles"), Json("storage")) > 0) {
            for (const char* key : {"memory_mib", "reserve_mib"}) {
                node[key] = node.at(key).get<int>() + mib;
            }
        }
    }
}

/// The usual lab with more LUNs, which are like those it has.
std::filesystem::path many_luns() {
    const std::filesystem::path usual = TWINSITE_LAB_FOLDER "/config/topology.json";
    Json topology = Json::parse(read_file(usual).value());
    const Json luns = topology.at("luns");
    const Json vms = topology.at("vms");
    for (int index = static_cast<int>(luns.size()); index < all_luns; ++index) {
        const bool first_site = index % 2 == 0;
        const std::string name = fmt::format("more{:02}", index + 1);
        const std::string disk = index < ubd_disks
                                     ? fmt::format("/dev/ubd{}", static_cast<char>('a' + index))
                                     : fmt::format("/dev/loop{}", index);
        Json lun = luns.at(first_site ? "red" : "blue");
        for (auto& copy : lun["mirror"]["nodes"]) {
            copy = disk;
        }
        lun["mirror"]["device"] = fmt::format("/dev/drbd{}", index);
        lun["mirror"]["port"] = 7789 + index;
        lun["target"]["iqn"] = "iqn.2026-11.com.example:" + name;
        lun["address"]["ip"] = fmt::format("10.77.2.{}", 101 + index);
        topology["luns"][name] = lun;
        if (index < static_cast<int>(luns.size()) + more_guests) {
            Json guest = vms.at(first_site ? "rosa" : "cyan");
            guest["luns"] = {name};
            guest["config"] = "/etc/twinsite/vm/on-" + name + ".xml";
            topology["vms"]["on-" + name] = guest;
        }
    }
    add_host_memory(topology, (all_luns - static_cast<int>(luns.size())) * lun_mib);
    auto path = std::filesystem::temp_directory_path() / "twinsite-many-luns.json";
    EXPECT_TRUE(replace_file(path, topology.dump(2)));
    return path;
}

class Load : public ::testing::Test {
protected:
    static void SetUpTestSuite() { LabSession::choose(many_luns()); }
    static void TearDownTestSuite() { LabSession::end(); }
};

minutes wanted_time() {
    const char* said = std::getenv("TWINSITE_LOAD_MINUTES"); // NOLINT(concurrency-mt-unsafe)
    return minutes(parse_integer(said == nullptr ? "10" : said, 1, 600).value_or(10));
}

/// Every copy away from home loses all it has.
void resync_all(Script& script) {
    const SitePlan& plan = script.stage().plan();
    std::map<std::string, std::string> copies; // node -> its LUNs
    for (const auto& [name, lun] : plan.luns) {
        for (const std::string& node : lun.replicas) {
            if (node != plan.home_replica(name)) {
                copies[node] += " " + name;
            }
        }
    }
    for (const auto& [node, luns] : copies) {
        script.run(node, "drbdadm invalidate" + luns);
    }
}

std::string missing_sync(Stage& stage) {
    for (const auto& [name, lun] : stage.plan().luns) {
        const auto mirrors = stage.lab().mirrors(stage.plan().home_replica(name));
        for (const unsigned minor : lun.minors) {
            if (!mirrors || !mirrors->contains(minor) || !mirrors->at(minor).healthy()) {
                return name + " is not in sync";
            }
        }
    }
    return {};
}

/// How often Corosync, Pacemaker or the kernel wrote TEXT on all nodes.
std::int64_t times_logged(Script& script, const std::string& text) {
    std::int64_t count = 0;
    for (const std::string& node : script.stage().plan().node_names) {
        const std::string lines =
            script.run(node, fmt::format("(cat /var/log/corosync/*.log /var/log/pacemaker/*.log; "
                                         "dmesg) | grep -c '{}' || true",
                                         text));
        count += parse_integer(trim(lines), 0, 1000000).value_or(0);
    }
    return count;
}

EventResult resync_under_load(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const auto before = boots(stage);
    const auto lost_tokens = times_logged(script, "A processor failed");
    const auto late_tokens = times_logged(script, "Token has not been received");
    const auto failures = times_logged(script, "Updating failcount");
    script.must(times_logged(script, "A new membership") > 0, "Corosync's log can be read");
    const TimePoint end = stage.now() + wanted_time();
    unsigned rounds = 0;
    while (stage.now() < end) {
        resync_all(script);
        const Status synced = stage.wait(minutes(5), [&] { return missing_sync(stage); });
        script.must(synced, "all LUNs are in sync again");
        if (!synced) {
            break;
        }
        ++rounds;
    }
    script.tell(fmt::format("{} LUNs resynced {} times", stage.plan().luns.size(), rounds));
    script.tell(fmt::format("tokens that were late: {}",
                            times_logged(script, "Token has not been received") - late_tokens));
    script.must(times_logged(script, "A processor failed") == lost_tokens,
                "Corosync never took a node for lost");
    script.must(times_logged(script, "Updating failcount") == failures, "no monitor failed");
    script.tell(fmt::format("mirrors that took their peer for lost: {}",
                            times_logged(script, "PingAck did not arrive")));
    must_not_be_fenced(script, before);
    script.must_not_restart();
    await_home(script, seconds(120));
    return script.done();
}

TEST_F(Load, many_luns_resync_while_guests_write) {
    play({"load", "all LUNs resync at once, again and again, while guests write",
          resync_under_load});
}

} // namespace
} // namespace twinsite::lab
