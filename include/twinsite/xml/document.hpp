// Reading XML from libvirt, Pacemaker's tools and admins, none of whom is trusted.
#pragma once

#include <twinsite/base/result.hpp>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

struct _xmlDoc;  // NOLINT(clang-diagnostic-reserved-identifier): libxml2's name
struct _xmlNode; // NOLINT(clang-diagnostic-reserved-identifier)

namespace twinsite::xml {

struct FreeDocument {
    void operator()(_xmlDoc* document) const;
};
using Document = std::unique_ptr<_xmlDoc, FreeDocument>;

/// Bytes. libvirt takes 4 MiB of a domain, and crm_mon prints a few hundred for each resource.
inline constexpr std::size_t usual_limit = 16UL * 1024UL * 1024UL;

/// No network, no document type, no entities but the five of XML, libxml2's own depth limit, LIMIT
/// bytes at most. Errors: invalid_config, with the line.
Result<Document> parse(std::string_view text, std::size_t limit = usual_limit);
/// The same of XML that is broken: as much as could be read.
Result<Document> parse_fragment(std::string_view text);

/// A view of one element; empty when there is none, and then everything about it is empty.
class Element {
public:
    explicit Element(const _xmlNode* node = nullptr)
        : node_(node) {}

    explicit operator bool() const { return node_ != nullptr; }
    [[nodiscard]] bool is(std::string_view name) const;
    /// The first child element of this name.
    [[nodiscard]] Element child(std::string_view name) const;
    /// The same in a namespace, given by its URI.
    [[nodiscard]] Element child(std::string_view name, std::string_view space) const;
    [[nodiscard]] std::vector<Element> children(std::string_view name) const;
    /// Every child element.
    [[nodiscard]] std::vector<Element> children() const;
    [[nodiscard]] std::string attribute(const char* name) const;
    /// The text, trimmed.
    [[nodiscard]] std::string text() const;
    /// The element as XML again.
    [[nodiscard]] std::string dump() const;
    /// Whether nothing is in it.
    [[nodiscard]] bool empty() const;
    /// Append a copy of the element that XML, which is well-formed, consists of.
    Element add(std::string_view xml);
    void set_attribute(const char* name, const std::string& value);
    /// Take the element out of its document; this view is empty afterwards.
    void remove();

private:
    const _xmlNode* node_;
};

Element root_of(const Document& document);

} // namespace twinsite::xml
