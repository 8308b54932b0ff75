// What in a cluster's configuration is the topology's.
#pragma once

#include <twinsite/site/topology.hpp>

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

// Which resource ids of a cluster mean something of the topology's.

/// The members of LUN's group that it cannot be served without; none if it is converged.
std::vector<std::string> service_resources(const Lun& lun);
/// The primitives of LUN's anonymous clones. Each clone has the same ID followed by "-clone".
std::vector<std::string> cloned_resources(const Lun& lun);

/// The target agent's alua_id, which must be stable and unique on each storage node.
inline std::int64_t alua_id(const Lun& lun) {
    return lun.mirror.port % 16384;
}

/// The VM, or the LUN, behind one id.
struct OurResource {
    const Vm* vm = nullptr;
    const Lun* lun = nullptr;
    bool mirror = false; ///< the LUN's mirror or its clone, not its group, address or target

    [[nodiscard]] const std::string& home() const { return vm != nullptr ? vm->home : lun->home; }
};

class OurResources {
public:
    /// TOPOLOGY must outlive it.
    explicit OurResources(const Topology& topology);

    /// nullptr: somebody else's.
    [[nodiscard]] const OurResource* find(std::string_view id) const;
    /// Those that an rsc-pattern means. False in UNDERSTOOD: it is none that twinsite reads, and
    /// these are all that it might mean.
    [[nodiscard]] std::vector<std::string> matching(std::string_view pattern,
                                                    bool& understood) const;

private:
    std::map<std::string, OurResource, std::less<>> by_id_;
};

// Which values in a cluster's configuration are the topology's.

/// Whether a topology may state the parameter, meta attribute or property NAME, so that it may also
/// take back one that it wrote. All others survive an apply. A test takes every field of the
/// topology out again: what is missing here fails it.
bool may_be_stated(std::string_view name);

} // namespace twinsite::site
