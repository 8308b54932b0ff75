// Between libxml2's trees and Xml values.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/xml.hpp>
#include <twinsite/xml/document.hpp>

#include <libxml/tree.h>

namespace twinsite::cluster {

site::Xml from_tree(const xmlNode* tree);
/// It has a root. Error internal when libxml2 cannot.
Result<xml::Document> to_document(const site::Xml& xml);

} // namespace twinsite::cluster
