#include <twinsite/base/text.hpp>
#include <twinsite/grant/grant.hpp>
#include <twinsite/operations/history.hpp>

#include <algorithm>
#include <array>

namespace twinsite::operations {

namespace {

constexpr std::string_view redaction_mask = "****";
constexpr std::string_view setting_name_letters = "abcdefghijklmnopqrstuvwxyz0123456789_-";
constexpr auto secret_name_parts =
    std::to_array<std::string_view>({"passw", "passphrase", "secret", "community", "_token",
                                     "-token", "apikey", "api_key", "hexadecimal_kg"});

struct SecretSpan {
    std::size_t begin = 0;
    std::size_t end = 0;
    bool quoted = false; ///< certainly a value, and not a word of a sentence
};

/// The quoted string or the word at AT.
SecretSpan value_span(std::string_view line, std::size_t at) {
    if (at >= line.size()) {
        return {};
    }
    const bool quoted = line[at] == '"' || line[at] == '\'';
    const auto end = quoted ? line.find(line[at], at + 1) : line.find_first_of(" \t\"'", at);
    return {quoted ? at + 1 : at, std::min(end, line.size()), quoted};
}

/// The attribute "value" of the XML element that contains AT.
SecretSpan value_attribute_span(std::string_view line, std::size_t at) {
    constexpr std::string_view attribute = " value=";
    const auto found = line.find(attribute, line.rfind('<', at));
    return found < line.find('<', at) ? value_span(line, found + attribute.size()) : SecretSpan{};
}

/// The value of the setting whose name contains AT.
SecretSpan setting_span(std::string_view line, std::size_t at) {
    const auto end = std::min(line.find_first_not_of(setting_name_letters, at), line.size());
    const auto name = line.substr(0, end);
    const auto before = line.substr(0, line.find_last_not_of(setting_name_letters, at) + 1);
    const auto rest = line.substr(end);
    if (name.ends_with("file") || name.ends_with("script")) {
        return {};
    }
    if (before.ends_with(" name=\"") || before.ends_with(" name='")) {
        return value_attribute_span(line, at);
    }
    if (rest.starts_with("']:")) { // a CIB change in Pacemaker's log
        return {end + 3, line.size()};
    }
    if (rest.starts_with('=') || rest.starts_with("\":") || name.ends_with("shared-secret") ||
        (line.substr(before.size()).starts_with("--") && rest.starts_with(' '))) {
        return value_span(line, line.find_first_not_of(": \t", end + 1));
    }
    return {};
}

std::vector<SecretSpan> secret_spans(const std::string& original) {
    const std::string line = to_lower(original);
    std::vector<SecretSpan> spans;
    const auto for_each = [&](std::string_view word, const auto& span_at) {
        for (auto at = line.find(word); at != std::string::npos; at = line.find(word, at + 1)) {
            if (const SecretSpan span = span_at(line, at); span.begin < span.end) {
                spans.push_back(span);
            }
        }
    };
    for (const std::string_view part : secret_name_parts) {
        for_each(part, setting_span);
    }
    // Without CHAP, the random part of a granted name is all that protects a disk.
    for_each(grant::name_prefix, [](std::string_view text, std::size_t at) {
        const auto begin = at + grant::name_prefix.size();
        const auto end = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-", begin);
        return SecretSpan{begin, std::min(end, text.size())};
    });
    // The URL of a webhook is a credential.
    for_each("<recipient ", [](std::string_view text, std::size_t at) {
        const SecretSpan span = value_attribute_span(text, at + 1);
        return text.find("://", span.begin) < span.end ? span : SecretSpan{};
    });
    for_each("://", [](std::string_view text, std::size_t at) {
        const auto authority = text.substr(0, text.find_first_of("/ \"'", at + 3));
        const auto colon = authority.find(':', at + 3);
        const auto host = authority.rfind('@');
        return host != std::string_view::npos && colon < host ? SecretSpan{colon + 1, host}
                                                              : SecretSpan{};
    });
    return spans;
}

} // namespace

void Redactor::add_secret(std::string_view value) {
    value = trim(value);
    // Masking a shorter one inside other words would reveal it.
    if (value.size() >= 4 && value != redaction_mask) {
        secrets_.emplace(value);
    }
}

void Redactor::learn(const std::string& line) {
    for (const SecretSpan& span : secret_spans(line)) {
        if (!span.quoted) {
            continue;
        }
        std::string value = line.substr(span.begin, span.end - span.begin);
        add_secret(value);
        for (auto at = value.find("&amp;"); at != std::string::npos;
             at = value.find("&amp;", at + 1)) {
            value.erase(at + 1, 4);
        }
        add_secret(value);
    }
}

std::string Redactor::redact(const std::string& line) const {
    std::vector<SecretSpan> spans = secret_spans(line);
    for (const std::string& secret : secrets_) {
        for (auto at = line.find(secret); at != std::string::npos; at = line.find(secret, at + 1)) {
            spans.push_back({at, at + secret.size()});
        }
    }
    std::ranges::sort(spans, {}, &SecretSpan::begin);
    std::string masked;
    std::size_t next = 0;
    for (const SecretSpan& span : spans) {
        if (span.begin >= next) {
            masked.append(line, next, span.begin - next).append(redaction_mask);
        }
        next = std::max(next, span.end);
    }
    return masked.append(line, next);
}

} // namespace twinsite::operations
