#include <twinsite/base/markup.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/xml_patch.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <span>

namespace twinsite::site {

namespace {

constexpr std::string_view xml_blanks = " \t\r\n";

/// The pieces of one element's text. libxml2 does not keep these positions.
struct ElementText {
    std::string_view lead; ///< blanks and comments before it
    std::string_view whole;
    std::string_view start_tag;
    std::vector<ElementText> children;
    std::string_view tail; ///< between the last child and the end tag
};

std::string_view consume(std::string_view& rest, std::size_t count) {
    const std::string_view taken = rest.substr(0, count);
    rest.remove_prefix(taken.size());
    return taken;
}

/// Everything before the next start or end tag.
std::string_view consume_content(std::string_view& rest) {
    std::size_t at = rest.find('<');
    while (at != std::string_view::npos) {
        const std::string_view next = rest.substr(at);
        if (next.starts_with("<!--")) {
            at = rest.find("-->", at + 4);
        } else if (next.starts_with("<![CDATA[")) {
            at = rest.find("]]>", at);
        } else if (next.starts_with("<?")) {
            at = rest.find("?>", at);
        } else {
            break;
        }
        at = rest.find('<', at);
    }
    return consume(rest, at);
}

std::string_view consume_tag(std::string_view& rest) {
    std::size_t at = 0;
    for (; at < rest.size() && rest[at] != '>'; ++at) {
        if (rest[at] == '"' || rest[at] == '\'') {
            at = std::min(rest.find(rest[at], at + 1), rest.size());
        }
    }
    return consume(rest, at + 1);
}

ElementText consume_element(std::string_view lead, std::string_view& rest) {
    const std::string_view start = rest;
    ElementText element;
    element.lead = lead;
    element.start_tag = consume_tag(rest);
    if (!element.start_tag.ends_with("/>")) {
        element.tail = consume_content(rest);
        while (!rest.empty() && !rest.starts_with("</")) {
            element.children.push_back(consume_element(element.tail, rest));
            element.tail = consume_content(rest);
        }
        consume_tag(rest);
    }
    element.whole = start.substr(0, start.size() - rest.size());
    return element;
}

std::string quoted_attribute(std::string_view value, char preferred) {
    const char quote = value.find('\'') == std::string_view::npos ? preferred : '"';
    std::string text(1, quote);
    append_escaped_attribute(text, value);
    return text + quote;
}

/// Without the closing bracket.
std::string patched_start_tag(std::string_view tag, const Xml& before, const Xml& after) {
    std::string out(consume(tag, tag.find_first_of(" \t\r\n/>")));
    char quote = '"';
    while (tag.find_first_of("'\"") != std::string_view::npos) {
        const std::string_view head = consume(tag, tag.find_first_of("'\""));
        const std::string_view key = trim(head.substr(0, head.find('=')));
        quote = tag.front();
        const std::string_view value = consume(tag, tag.find(quote, 1) + 1);
        if (after.has(key) || !before.has(key)) {
            out += head;
            out += before.get(key) == after.get(key) ? std::string(value)
                                                     : quoted_attribute(after.get(key), quote);
        }
    }
    for (const auto& [key, value] : after.attributes) {
        if (!before.has(key)) {
            out += fmt::format(" {}={}", key, quoted_attribute(value, quote));
        }
    }
    return out;
}

std::string_view without_trailing_blanks(std::string_view text) {
    return text.substr(0, text.find_last_not_of(xml_blanks) + 1);
}

enum class ChildEdit { keep, insert, remove };

/// What to do at the front of two lists of siblings. Any answer gives a correct document; a good
/// one keeps more of the text.
ChildEdit next_child_edit(std::span<const Xml> before, std::span<const Xml> after) {
    if (before.empty() || after.empty()) {
        return before.empty() ? ChildEdit::insert : ChildEdit::remove;
    }
    const std::string& name = before.front().name;
    const bool fewer =
        std::ranges::count(after, name, &Xml::name) < std::ranges::count(before, name, &Xml::name);
    if (name == after.front().name) {
        return ChildEdit::keep;
    }
    return fewer ? ChildEdit::remove : ChildEdit::insert;
}

std::string patched_element(const ElementText& text, const Xml& before, const Xml& after,
                            std::size_t depth) {
    if (before == after) {
        return std::string(text.whole);
    }
    if (before.text != after.text || text.children.size() != before.children.size()) {
        std::string fresh;
        append_text(fresh, after, depth);
        return std::string(trim(fresh));
    }
    std::string out = patched_start_tag(text.start_tag, before, after);
    if (after.children.empty() && text.start_tag.ends_with("/>")) {
        return out + "/>";
    }
    out += '>';
    std::size_t from = 0;
    std::size_t to = 0;
    while (from < before.children.size() || to < after.children.size()) {
        switch (next_child_edit(std::span(before.children).subspan(from),
                                std::span(after.children).subspan(to))) {
        case ChildEdit::keep:
            out += text.children[from].lead;
            out += patched_element(text.children[from], before.children[from], after.children[to++],
                                   depth + 1);
            ++from;
            break;
        case ChildEdit::insert:
            out += '\n';
            append_text(out, after.children[to++], depth + 1);
            out.pop_back();
            break;
        case ChildEdit::remove:
            out += without_trailing_blanks(text.children[from++].lead);
            break;
        }
    }
    return fmt::format("{}{}</{}>", out, text.tail, after.name);
}

} // namespace

std::string patch_xml(std::string_view text, const Xml& before, const Xml& after) {
    const std::string_view prolog = consume_content(text);
    const ElementText root = consume_element(prolog, text);
    return fmt::format("{}{}{}", prolog, patched_element(root, before, after, 0), text);
}

} // namespace twinsite::site
