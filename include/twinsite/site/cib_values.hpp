// Names and values in a CIB, as Pacemaker reads them.
#pragma once

#include <twinsite/site/xml.hpp>

#include <array>
#include <map>
#include <string>
#include <string_view>

namespace twinsite::site {

/// 3.0.2 is {3, 0, 2}.
using PacemakerVersion = std::array<int, 3>;

using Values = std::map<std::string, std::string, std::less<>>;

/// The cluster's options by the names that every Pacemaker knows: "stonith-enabled" also where the
/// cluster says "fencing-enabled".
Values cluster_options(const Xml& cib);

/// By the node's name: its permanent and transient attributes. A transient one hides a permanent
/// one of its name.
std::map<std::string, Values, std::less<>> node_attributes(const Xml& cib);

} // namespace twinsite::site
