// From libxml2's trees to Xml values.
#pragma once

#include <twinsite/site/xml.hpp>
#include <twinsite/xml/document.hpp>

#include <libxml/tree.h>

namespace twinsite::cluster {

/// Of any size: a CIB grows with its cluster.
Result<xml::Document> parse_tree(std::string_view text);

site::Xml from_tree(const xmlNode* tree);

} // namespace twinsite::cluster
