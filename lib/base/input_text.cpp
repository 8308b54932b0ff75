#include <twinsite/base/input_text.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite {

Result<std::string_view> utf8_text(std::string_view text) {
    using namespace std::string_view_literals;
    const bool utf32 = text.starts_with("\xff\xfe\0\0"sv) || text.starts_with("\0\0\xfe\xff"sv);
    const bool alternating_zeros = text.size() >= 4 && (text[0] == 0) != (text[1] == 0) &&
                                   (text[0] == 0) == (text[2] == 0) &&
                                   (text[1] == 0) == (text[3] == 0);
    if (utf32 || alternating_zeros || text.starts_with("\xff\xfe") ||
        text.starts_with("\xfe\xff")) {
        return fail(
            ErrorKind::invalid_config,
            fmt::format("the file is encoded in UTF-{}; save it as UTF-8", utf32 ? 32 : 16));
    }
    return text.substr(text.starts_with(byte_order_mark) ? byte_order_mark.size() : 0);
}

Status check_json_nesting(std::string_view text) {
    std::size_t depth = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        if (c == '"') {
            for (++at; at < text.size() && text[at] != '"'; ++at) {
                at += text[at] == '\\' ? 1 : 0;
            }
        } else if (c == '/') {
            at = text.substr(at).starts_with("/*")
                     ? std::min(text.find("*/", at + 2), text.size()) + 1
                     : std::min(text.find_first_of("\r\n", at), text.size());
        } else if (c == ']' || c == '}') {
            depth -= depth > 0 ? 1 : 0;
        } else if ((c == '[' || c == '{') && ++depth > json_nesting_limit) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("nested deeper than {} levels", json_nesting_limit));
        }
    }
    return {};
}

Status check_json_limits(std::string_view text, std::size_t size_limit) {
    return text.size() <= size_limit ? check_json_nesting(text)
                                     : fail(ErrorKind::invalid_config,
                                            fmt::format("larger than {} MiB", size_limit >> 20U));
}

} // namespace twinsite
