// What all compute hosts can run, according to libvirt's capabilities XML. Pure.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/xml.hpp>

#include <map>
#include <string>
#include <vector>

namespace twinsite::site {

struct Platform {
    std::string arch;
    std::string machine;                  ///< a versioned machine type, such as pc-q35-7.2
    std::vector<std::string> without_kvm; ///< host names

    [[nodiscard]] std::string domain_type() const { return without_kvm.empty() ? "kvm" : "qemu"; }
};

/// CAPABILITIES: the output of `virsh capabilities`, by host. Error conflict: there is none.
Result<Platform> common_platform(const std::map<std::string, Xml>& capabilities);

/// CPU without the features of AMD's nested virtualization, unless it requires "svm". QEMU leaves
/// that out of its named models, and then warns of each.
Xml without_orphaned_features(Xml cpu);

} // namespace twinsite::site
