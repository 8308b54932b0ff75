// Writes a changed tree back into the text it was read from. Pure.
#pragma once

#include <twinsite/site/xml.hpp>

#include <string>
#include <string_view>

namespace twinsite::site {

/// TEXT is well-formed UTF-8 XML without a document type, and parses to BEFORE. The result parses
/// to AFTER. Comments, quoting and layout are kept wherever the two trees agree.
std::string patch_xml(std::string_view text, const Xml& before, const Xml& after);

} // namespace twinsite::site
