#include "tests/cluster/thin_lab.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

namespace twinsite::lab {

using std::chrono::seconds;

namespace {

EventResult on_thin_pools(Stage& stage, bool grants) {
    Script script(stage);
    if (script.run(admin, "pidof corosync || true").empty()) {
        for (const std::string& node : stage.plan().luns.at("red").replicas) {
            script.run(node, "vgcreate vg0 /dev/ubd[abc] && lvcreate -y -T -L 150m vg0/thin");
        }
        script.run(admin, R"jq(cd /etc/twinsite && jq '
            def on(name): {"rz1-a": "/dev/vg0/\(name)", "rz2-a": "/dev/vg0/\(name)"};
            .nodes["rz1-a", "rz2-a"].pool = "vg0/thin"
            | .luns.red.volumes.spare = {number: 2, device: "/dev/drbd3"}
            | .luns.red.volumes.copy = {number: 3, device: "/dev/drbd4"}
            | .luns.red.volumes |= with_entries(.value += {size_mib: 8, nodes: on("red_" + .key)})
            | .luns.blue.size_mib = 8 | .luns.blue.mirror.nodes = on("blue")
            ' topology.json >new && mv new topology.json)jq");
        if (grants) {
            script.run(admin,
                       R"jq(cd /etc/twinsite && jq '.luns.red.target.grant_volume = "reserved"
                | .luns.red.volumes.reserved = {number: 4, device: "/dev/drbd5", size_mib: 8,
                    nodes: {"rz1-a": "/dev/vg0/red_reserved", "rz2-a": "/dev/vg0/red_reserved"}}
                ' topology.json >new && mv new topology.json)jq");
        }
        type(script, "twinsite deploy --yes >/tmp/said");
        // The judge sees one wrong byte.
        script.run(admin,
                   "cd /lab/source && ./journal make >/tmp/j && ./journal check /tmp/j && "
                   "echo | dd of=/tmp/j bs=1 seek=999999 conv=notrunc && ! ./journal check /tmp/j");
        install_guests(script, "/lab/source/journal make");
        for (const std::string& node : stage.plan().node_names) {
            if (node != admin) {
                // Synced, or a node that is fenced in the next half minute comes back without keys.
                script.run(admin,
                           "tar -C /root -c .ssh | ssh " + node + " 'tar -C /root -x && sync'");
            }
        }
    }
    await_home(script, seconds(180));
    await_settled(script, admin);
    script.run(admin,
               "! grep 'to be redetected' /lab/state/node/*/var/log/pacemaker/pacemaker.log");
    return script.done();
}

} // namespace

void OnThinPools::SetUp() {
    play({"thin", "a cluster on thin pools",
          [](Stage& stage) { return on_thin_pools(stage, false); }});
}

void OnThinPoolsWithGrants::SetUp() {
    play({"thin", "a cluster on thin pools, with grants",
          [](Stage& stage) { return on_thin_pools(stage, true); }});
}

std::string interrupt(Script& script, const std::string& arguments, const std::string& step,
                      const std::string& meanwhile, const std::string& words) {
    std::string said = script.run(
        admin, fmt::format("/lab/source/at-step '{}' '{}' twinsite {}", step, meanwhile, arguments),
        seconds(600));
    script.tell(
        fmt::format("$ twinsite {}  # at \"{}\": {}\n{}", arguments, step, meanwhile, said));
    script.must(said.find(words) != std::string::npos, "it does not say: " + words);
    return said;
}

void await_true(Script& script, const std::string& what, const std::string& line) {
    script.await(seconds(120), what, [&] { return script.lab().on(admin, line) ? "" : line; });
}

std::uint64_t compare_blocks(Script& script, const std::string& what, const std::string& node) {
    const std::string said = script.run(node, "/lab/source/journal " + what);
    script.tell(fmt::format("journal {}: 2048 sectors are those of write {}", what, trim(said)));
    return static_cast<std::uint64_t>(parse_integer(trim(said), 0, 1 << 30).value_or(0));
}

} // namespace twinsite::lab
