#include "lib/cluster/xml_trees.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/cluster/configuration.hpp>

#include <libxml/parser.h>

namespace twinsite::cluster {

namespace {

std::string text_of(const xmlChar* text) {
    return text == nullptr ? std::string{} : std::string(reinterpret_cast<const char*>(text));
}

/// Of FIRST and the siblings after it.
template <typename Node>
std::size_t count_from(const Node* first) {
    std::size_t count = 0;
    for (; first != nullptr; first = first->next) {
        ++count;
    }
    return count;
}

} // namespace

Result<xml::Document> parse_tree(std::string_view text) {
    // What libxml2 finds too large it would tell the user, whatever its options say.
    xmlSetStructuredErrorFunc(nullptr, [](void* /*context*/, auto* /*error*/) {});
    auto document = xml::parse(text, text.size());
    if (!document) {
        return fail(document.error().in("the input is not well-formed XML"));
    }
    return document;
}

site::Xml from_tree(const xmlNode* tree) {
    site::Xml xml;
    // With a large CIB, most of the time goes into asking for memory.
    xml.attributes.reserve(count_from(tree->properties));
    xml.children.reserve(count_from(tree->children));
    // Domains have elements of qemu's: without its prefix they would be others.
    xml.name = tree->ns == nullptr || tree->ns->prefix == nullptr
                   ? text_of(tree->name)
                   : text_of(tree->ns->prefix) + ":" + text_of(tree->name);
    for (const xmlNs* space = tree->nsDef; space != nullptr; space = space->next) {
        if (space->prefix != nullptr) {
            xml.attributes.emplace_back("xmlns:" + text_of(space->prefix), text_of(space->href));
        }
    }
    for (const xmlAttr* attribute = tree->properties; attribute != nullptr;
         attribute = attribute->next) {
        xml.attributes.emplace_back(
            text_of(attribute->name),
            attribute->children == nullptr ? std::string{} : text_of(attribute->children->content));
    }
    for (const xmlNode* child = tree->children; child != nullptr; child = child->next) {
        if (child->type == XML_ELEMENT_NODE) {
            xml.children.push_back(from_tree(child));
        } else if (child->type == XML_TEXT_NODE) {
            xml.text += trim(text_of(child->content));
        }
    }
    return xml;
}

Result<site::Xml> parse_xml(std::string_view text) {
    const auto document = TRY(parse_tree(text));
    return from_tree(xmlDocGetRootElement(document.get()));
}

Result<site::Xml> parse_cib(std::string_view text) {
    auto xml = parse_xml(text);
    if (xml && xml->name != "cib") {
        return fail(ErrorKind::invalid_config, "the XML document is not a CIB");
    }
    return xml;
}

} // namespace twinsite::cluster
