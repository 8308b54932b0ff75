#include "lib/site/model/quoting.hpp"

#include <twinsite/base/text.hpp>

#include <algorithm>

namespace twinsite::site {

namespace {

bool only_plain(std::string_view text, std::string_view extra) {
    return !text.empty() && std::all_of(text.begin(), text.end(), [extra](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               extra.find(c) != std::string_view::npos;
    });
}

std::string in_double_quotes(std::string_view text) {
    std::string quoted = "\"";
    for (const char c : text) {
        if (c == '"' || c == '\\') {
            quoted += '\\';
        }
        quoted += c;
    }
    return quoted + "\"";
}

} // namespace

std::string shell_word(std::string_view text) {
    if (only_plain(text, "-_./:,=@+%")) {
        return std::string(text);
    }
    std::string quoted = "'";
    for (const char c : text) {
        if (c == '\'') {
            quoted += "'\\''";
        } else {
            quoted += c;
        }
    }
    return quoted + "'";
}

std::string crmsh_word(std::string_view text) {
    return only_plain(text, "-_./:,@+%") ? std::string(text) : in_double_quotes(text);
}

std::string drbd_path(std::string_view text) {
    return only_plain(text, "-_./") ? std::string(text) : in_double_quotes(text);
}

std::string to_line(const Xml& xml) {
    std::string line;
    bool at_start = true; // of a line, where only indentation is
    for (const char c : to_text(xml)) {
        at_start = c == '\n' || (at_start && c == ' ');
        if (!at_start) {
            line += c;
        }
    }
    return line;
}

std::string alternatives(const std::vector<std::string>& ids) {
    std::string all;
    for (const char letter : join(ids, "|")) {
        all += letter == '.' ? "[.]" : std::string(1, letter);
    }
    return all;
}

} // namespace twinsite::site
