#include <twinsite/base/markup.hpp>

#include <string_view>

namespace twinsite {

namespace {

/// "" for a character that may stand as it is.
std::string_view entity(char c) {
    switch (c) {
    case '&':
        return "&amp;";
    case '<':
        return "&lt;";
    case '>':
        return "&gt;";
    case '"':
        return "&quot;";
    default:
        return {};
    }
}

std::string_view blank_reference(char c) {
    switch (c) {
    case '\n':
        return "&#10;";
    case '\t':
        return "&#9;";
    case '\r':
        return "&#13;";
    default:
        return entity(c);
    }
}

template <typename Reference>
void append(std::string& out, std::string_view text, Reference reference) {
    for (const char c : text) {
        const std::string_view instead = reference(c);
        if (instead.empty()) {
            out += c;
        } else {
            out += instead;
        }
    }
}

} // namespace

std::string escape_markup(std::string_view text) {
    std::string out;
    out.reserve(text.size());
    append(out, text, entity);
    return out;
}

void append_escaped_attribute(std::string& out, std::string_view text) {
    append(out, text, blank_reference);
}

namespace {

std::string csv_cell(std::string_view text) {
    constexpr std::string_view formula = "=+-@\t\r";
    std::string cell;
    if (!text.empty() && formula.find(text.front()) != std::string_view::npos) {
        cell = "'";
    }
    const bool quoted = text.find_first_of(",;\"\r\n") != std::string_view::npos;
    for (const char c : text) {
        cell += c == '"' ? "\"\"" : std::string(1, c);
    }
    return quoted ? '"' + cell + '"' : cell;
}

} // namespace

std::string csv_line(const std::vector<std::string>& cells) {
    std::string line;
    for (const std::string& cell : cells) {
        line += (&cell == &cells.front() ? "" : ",") + csv_cell(cell);
    }
    return line + "\r\n";
}

std::string prometheus_label(std::string_view text) {
    std::string out;
    for (const char c : text) {
        if (c == '\\' || c == '"') {
            out += '\\';
            out += c;
        } else if (c == '\n') {
            out += "\\n";
        } else {
            out += c;
        }
    }
    return out;
}

} // namespace twinsite
