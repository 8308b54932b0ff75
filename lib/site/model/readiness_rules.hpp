// The readiness of a host in Pacemaker's rules.
#pragma once

#include <twinsite/site/xml.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

/// Of the constraints that are about readiness alone.
inline constexpr std::string_view readiness_prefix = "twinsite-readiness-";

/// The location constraint ID, which adds SCORE for RESOURCES where the expressions CONDITIONS
/// hold: all of them if OPERATION is "and", any if it is "or".
Xml rule_for_resources(const std::string& id, std::vector<std::string> resources, int score,
                       std::string_view operation, std::vector<Xml> conditions);

Xml attribute_expression(const std::string& id, std::string_view attribute,
                         std::string_view operation, std::string_view value);

/// A nested rule that holds on HOST while it is settling or unready.
Xml while_not_ready(const std::string& id, const std::string& host);

} // namespace twinsite::site
