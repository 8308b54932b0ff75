// Parses JSON within the limits of input_text.hpp. DOCUMENT is a type of nlohmann/json.
#pragma once

#include <twinsite/base/input_text.hpp>

namespace twinsite {

/// Throws the library's exception if TEXT is invalid or exceeds a limit.
template <typename Document>
Document parse_json(std::string_view text, std::size_t size_limit = json_size_limit) {
    if (const Status within = check_json_limits(text, size_limit); !within) {
        throw Document::other_error::create(501, within.error().message, nullptr);
    }
    return Document::parse(text);
}

/// Returns a discarded value instead.
template <typename Document>
Document try_parse_json(std::string_view text) {
    return check_json_limits(text) ? Document::parse(text, nullptr, false)
                                   : Document(Document::value_t::discarded);
}

} // namespace twinsite
