#include "tests/cluster/empty_lab.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

namespace twinsite::lab {

using std::chrono::seconds;

void install_guests(Script& script, const std::string& image) {
    const SitePlan& plan = script.stage().plan();
    for (const auto& [name, guest] : plan.guests) {
        // A host that only stores has no domain XML.
        const std::string offset = script.run(
            plan.node_names.front(),
            fmt::format(
                "sed -n \"s/.*<slice.*offset='\\([0-9]*\\)'.*/\\1/p\" /etc/twinsite/vm/{}.xml",
                name));
        script.run(plan.home_replica(guest.lun),
                   fmt::format("{2} | dd bs=1M iflag=fullblock "
                               "of=$(jq -r '.luns.{1} | (.volumes.{0} // .mirror).device' "
                               "/etc/twinsite/topology.json) oflag=seek_bytes seek={3} "
                               "conv=notrunc,fsync status=none",
                               name, guest.lun, image, trim(offset)));
    }
    for (const std::string& node : plan.node_names) {
        script.run(node, "for guest in $(virsh list --name); do virsh reset $guest; done");
    }
}

void type(Script& script, const std::string& command) {
    const TimePoint began = script.stage().now();
    const std::string said =
        script.run(script.stage().plan().node_names.front(), command, seconds(1500));
    script.tell(fmt::format("$ {} ({:.0f} s)\n{}", command,
                            std::chrono::duration<double>(script.stage().now() - began).count(),
                            said));
}

void must_be_refused(Script& script, const std::string& arguments, const std::string& words) {
    type(script, fmt::format("! twinsite {} --yes >/tmp/said 2>&1 && grep -i '{}' /tmp/said",
                             arguments, words));
}

} // namespace twinsite::lab
