#include <twinsite/base/handle.hpp>
#include <twinsite/base/input_text.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/xml/document.hpp>

#include <fmt/format.h>
#include <libxml/parser.h>
#include <libxml/parserInternals.h>
#include <libxml/tree.h>

#include <algorithm>
#include <climits>
#include <utility>

namespace twinsite::xml {

namespace {

using ParserContext = CHandle<xmlParserCtxt, xmlFreeParserCtxt>;
using XmlText = CHandle<xmlChar, [](xmlChar* text) { xmlFree(text); }>;

/// Called at "<!DOCTYPE": nothing of it is read, so there is no entity that could be expanded.
void refuse_document_type(void* context, const xmlChar*, const xmlChar*, const xmlChar*) {
    auto* parser = static_cast<xmlParserCtxt*>(context);
    *static_cast<bool*>(parser->_private) = true;
    xmlStopParser(parser);
}

std::string view(const xmlChar* text) {
    return text == nullptr ? std::string() : reinterpret_cast<const char*>(text);
}

std::string reason_of(xmlParserCtxt& parser) {
    const xmlError* error = xmlCtxtGetLastError(&parser);
    return error == nullptr || error->message == nullptr
               ? "unreadable"
               : fmt::format("line {}: {}", error->line, printable(trim(error->message)));
}

/// libxml2 needs quadratic time for the attributes of one element.
Status check_attribute_counts(std::string_view text) {
    constexpr std::size_t most = 1024;
    for (auto at = text.find('<'); at != std::string_view::npos;) {
        const auto next = text.find('<', at + 1);
        const std::string_view tag = text.substr(at, next - at);
        at = next;
        if (tag.size() < most || tag.starts_with("<!")) {
            continue;
        }
        std::size_t count = 0;
        for (std::size_t i = 0; i < tag.size() && tag[i] != '>'; ++i) {
            if (tag[i] == '"' || tag[i] == '\'') {
                i = std::min(tag.find(tag[i], i + 1), tag.size());
                ++count;
            }
        }
        if (count > most) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("an element has more than {} attributes", most));
        }
    }
    return {};
}

Result<Document> parse_with(int options, std::string_view text, std::size_t limit) {
    if (trim(text).empty()) {
        return fail(ErrorKind::invalid_config, "the XML is empty");
    }
    text = TRY(utf8_text(text));
    if (text.size() > std::min<std::size_t>(limit, INT_MAX) ||
        text.find('\0') != std::string_view::npos) {
        return fail(ErrorKind::invalid_config, "the input is not XML: it is binary or too large");
    }
    TRY(check_attribute_counts(text));
    const ParserContext parser(xmlNewParserCtxt());
    if (!parser) {
        return fail(ErrorKind::internal, "cannot create a libxml2 parser");
    }
    bool document_type = false;
    parser->_private = &document_type;
    parser->sax->internalSubset = refuse_document_type;
    Document document(xmlCtxtReadMemory(
        parser.get(), text.data(), static_cast<int>(text.size()), nullptr, nullptr,
        options | XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING | XML_PARSE_NOBLANKS));
    if (document_type) {
        return fail(ErrorKind::invalid_config, "a document type (<!DOCTYPE>) is not allowed");
    }
    if (!document || xmlDocGetRootElement(document.get()) == nullptr) {
        return fail(ErrorKind::invalid_config, reason_of(*parser));
    }
    return document;
}

const xmlNode* first_child(const xmlNode* node) {
    return node == nullptr ? nullptr : node->children;
}

} // namespace

void FreeDocument::operator()(xmlDoc* document) const {
    xmlFreeDoc(document);
}

Result<Document> parse(std::string_view text, std::size_t limit) {
    return parse_with(0, text, limit);
}

Result<Document> parse_fragment(std::string_view text) {
    return parse_with(XML_PARSE_RECOVER, text, usual_limit);
}

bool Element::is(std::string_view name) const {
    return node_ != nullptr && node_->type == XML_ELEMENT_NODE && node_->ns == nullptr &&
           view(node_->name) == name;
}

Element Element::child(std::string_view name) const {
    for (const xmlNode* node = first_child(node_); node != nullptr; node = node->next) {
        if (Element(node).is(name)) {
            return Element(node);
        }
    }
    return Element();
}

Element Element::child(std::string_view name, std::string_view space) const {
    for (const xmlNode* node = first_child(node_); node != nullptr; node = node->next) {
        if (node->type == XML_ELEMENT_NODE && node->ns != nullptr && view(node->name) == name &&
            view(node->ns->href) == space) {
            return Element(node);
        }
    }
    return Element();
}

std::vector<Element> Element::children(std::string_view name) const {
    std::vector<Element> all;
    for (const xmlNode* node = first_child(node_); node != nullptr; node = node->next) {
        if (Element(node).is(name)) {
            all.emplace_back(node);
        }
    }
    return all;
}

std::vector<Element> Element::children() const {
    std::vector<Element> all;
    for (const xmlNode* node = first_child(node_); node != nullptr; node = node->next) {
        if (node->type == XML_ELEMENT_NODE) {
            all.emplace_back(node);
        }
    }
    return all;
}

bool Element::empty() const {
    return first_child(node_) == nullptr;
}

std::string Element::attribute(const char* name) const {
    if (node_ == nullptr) {
        return {};
    }
    const XmlText value(xmlGetNoNsProp(node_, reinterpret_cast<const xmlChar*>(name)));
    return view(value.get());
}

std::string Element::text() const {
    if (node_ == nullptr) {
        return {};
    }
    const XmlText content(xmlNodeGetContent(node_));
    return std::string(trim(view(content.get())));
}

std::string Element::dump() const {
    if (node_ == nullptr) {
        return {};
    }
    const CHandle<xmlBuffer, xmlBufferFree> buffer(xmlBufferCreate());
    // libxml2 does not change the node; its interface just does not say so.
    if (!buffer || xmlNodeDump(buffer.get(), node_->doc, const_cast<xmlNode*>(node_), 0, 1) < 0) {
        return {};
    }
    return view(xmlBufferContent(buffer.get()));
}

Element Element::add(std::string_view xml) {
    const auto document = parse(xml);
    if (node_ == nullptr || !document) {
        return Element();
    }
    // The document is ours; only its views are read-only.
    auto* node = const_cast<xmlNode*>(node_);
    return Element(
        xmlAddChild(node, xmlDocCopyNode(xmlDocGetRootElement(document->get()), node->doc, 1)));
}

void Element::set_attribute(const char* name, const std::string& value) {
    if (node_ != nullptr) {
        // The document is ours; only its views are read-only.
        xmlSetProp(const_cast<xmlNode*>(node_), reinterpret_cast<const xmlChar*>(name),
                   reinterpret_cast<const xmlChar*>(value.c_str()));
    }
}

void Element::remove() {
    // The document is ours; only its views are read-only.
    auto* node = const_cast<xmlNode*>(std::exchange(node_, nullptr));
    if (node != nullptr) {
        xmlUnlinkNode(node);
        xmlFreeNode(node);
    }
}

Element root_of(const Document& document) {
    return Element(xmlDocGetRootElement(document.get()));
}

} // namespace twinsite::xml
