// The elements that the readers of lib/domain accept: libxml2's (xml::Element), and values.
#pragma once

#include <twinsite/base/text.hpp>
#include <twinsite/base/xml_value.hpp>

#include <concepts>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::domain {

/// A missing element is empty, and so is everything in it.
template <typename T>
concept Element = requires(const T& element) {
    { element.child("") } -> std::same_as<T>;
    { element.attribute("") } -> std::same_as<std::string>;
};

/// A site::Xml, which outlives it, as an Element.
class View {
public:
    explicit View(const site::Xml* xml = nullptr)
        : xml_(xml) {}

    explicit operator bool() const { return xml_ != nullptr; }
    [[nodiscard]] bool is(std::string_view name) const {
        return xml_ != nullptr && xml_->name == name;
    }
    [[nodiscard]] View child(std::string_view name) const {
        return View(xml_ == nullptr ? nullptr : xml_->child(name));
    }
    [[nodiscard]] std::vector<View> children() const;
    [[nodiscard]] std::string attribute(const char* name) const {
        return xml_ == nullptr ? "" : std::string(xml_->get(name));
    }
    [[nodiscard]] std::string text() const {
        return xml_ == nullptr ? "" : std::string(trim(xml_->text));
    }

private:
    const site::Xml* xml_;
};

} // namespace twinsite::domain
