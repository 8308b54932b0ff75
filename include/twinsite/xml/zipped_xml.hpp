// Streams the XML files in a ZIP archive: the adapter for libzip and libxml2's reader. Errors have
// the kind invalid_config.
#pragma once

#include <twinsite/base/result.hpp>

#include <functional>
#include <memory>
#include <string>

struct zip;
struct _xmlTextReader; // NOLINT(*-reserved-identifier): libxml2's name

namespace twinsite::xml {

/// A start tag, an end tag or text. An empty element has both tags. Names have no prefix.
class XmlEvent {
public:
    enum class Kind { start, end, text };

    XmlEvent(_xmlTextReader* reader, Kind kind, std::string_view value)
        : reader_(reader)
        , kind_(kind)
        , value_(value) {}

    [[nodiscard]] bool opens(std::string_view name) const {
        return kind_ == Kind::start && value_ == name;
    }
    [[nodiscard]] bool closes(std::string_view name) const {
        return kind_ == Kind::end && value_ == name;
    }
    [[nodiscard]] std::string_view text() const { return kind_ == Kind::text ? value_ : ""; }
    /// Of a start tag; "" if it has none.
    [[nodiscard]] std::string attribute(std::string_view name) const;

private:
    _xmlTextReader* reader_;
    Kind kind_;
    std::string_view value_;
};

class ZipArchive {
public:
    /// BYTES outlive it.
    static Result<ZipArchive> open(std::string_view bytes);

    /// Stops at the first error of VISIT. Refuses a document type, and a file above 512 MiB.
    Status read_xml(const std::string& name,
                    const std::function<Status(const XmlEvent&)>& visit) const;

private:
    std::shared_ptr<zip> archive_;
};

} // namespace twinsite::xml
