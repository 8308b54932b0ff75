// The topology file, and everything that is made of one.
#include "tests/fuzz/input.hpp"

#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/render.hpp>

using namespace twinsite;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const auto loaded = config::parse_topology(fuzz::Input(data, size).text());
    if (!loaded || !loaded->topology) {
        return 0;
    }
    const site::Topology& topology = *loaded->topology;
    fuzz::survive(site::check(topology), site::render_corosync(topology));
    std::size_t written = 0;
    site::write_cib(topology, [&](std::string_view text) { written += text.size(); });
    fuzz::require(written > 0);
    for (const site::Lun& lun : topology.luns) {
        fuzz::survive(
            site::render_drbd_resource(topology, lun, "/usr/libexec/twinsite/drbd-handler"));
    }
    return 0;
}
