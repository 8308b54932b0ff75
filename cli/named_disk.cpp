#include "cli/named_disk.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/domain.hpp>

#include <vector>

namespace twinsite::cli {

Result<NamedDisk> find_disk(const site::Topology& topology, const std::string& name) {
    std::vector<std::string> known;
    for (const site::Lun& lun : topology.luns) {
        for (const site::Volume& volume : lun.volumes) {
            known.push_back(site::volume_name(lun, volume));
            if (known.back() == name) {
                return NamedDisk{&lun, &volume};
            }
        }
    }
    return fail(ErrorKind::invalid_config, no_such("LUN", name, known));
}

} // namespace twinsite::cli
