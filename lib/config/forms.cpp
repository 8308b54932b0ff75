// The syntax of single values. A topology that breaks these rules cannot be opened, so they must
// not become stricter: lib/site/check/values.cpp reports what an agent or daemon would reject.
#include "lib/config/rules.hpp"

#include <twinsite/base/canonical.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/value_rules.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::config {

namespace {

bool is_alnum(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

bool only(std::string_view text, std::string_view extra) {
    return std::all_of(text.begin(), text.end(), [extra](char c) {
        return is_alnum(c) || extra.find(c) != std::string_view::npos;
    });
}

/// Site, node, LUN, VM, PDU names: they become ids, attributes, file names and command arguments.
std::string wrong_name(std::string_view text) {
    constexpr std::size_t longest = 63;
    if (text.empty() || text.size() > longest || !is_alnum(text.front()) || !only(text, "-_.")) {
        return fmt::format("\"{}\" is not a valid name: use up to {} letters, digits, '-', '_' and "
                           "'.', beginning with a letter or digit",
                           printable(text), longest);
    }
    return {};
}

std::string wrong_ip(std::string_view text) {
    if (!ip_bytes(text).empty()) {
        return {};
    }
    return fmt::format("\"{}\" is not an IP address", printable(text));
}

std::string wrong_host(std::string_view text) {
    if (wrong_ip(text).empty()) {
        return {};
    }
    if (text.empty() || text.size() > 253 || !is_alnum(text.front()) || !only(text, "-.")) {
        return fmt::format("\"{}\" is neither an IP address nor a host name", printable(text));
    }
    return {};
}

std::string wrong_absolute_path(std::string_view text) {
    if (text.empty() || text.front() != '/' ||
        text.find_first_of(" \t\"'\\;{}#") != std::string_view::npos) {
        return fmt::format("\"{}\" is not an absolute path without spaces or quotes",
                           printable(text));
    }
    return {};
}

std::string violation_of(const Status& rule) {
    return rule ? std::string() : rule.error().message;
}

std::string wrong_drbd_device(std::string_view text) {
    constexpr std::string_view prefix = "/dev/drbd";
    constexpr std::int64_t highest_minor = 1048575;
    if (!text.starts_with(prefix) || !parse_integer(text.substr(prefix.size()), 0, highest_minor)) {
        return fmt::format("\"{}\" is not a DRBD device of the form /dev/drbdN", printable(text));
    }
    return {};
}

std::string wrong_word(std::string_view text, bool backslashes) {
    if (text.empty() || text.find_first_of(" \t\"';{}#<>&$`|") != std::string_view::npos ||
        (!backslashes && text.find('\\') != std::string_view::npos)) {
        return fmt::format("\"{}\" must be one word without quotes or special characters",
                           printable(text));
    }
    return {};
}

/// As vgcreate(8) takes names.
std::string wrong_pool(std::string_view text) {
    const auto parts = split(text, "/");
    const bool named = std::all_of(parts.begin(), parts.end(), [](const std::string& part) {
        return is_alnum(part.front()) && only(part, "-_.+");
    });
    if (parts.empty() || parts.size() > 2 || !named || join(parts, "/") != text) {
        return fmt::format("\"{}\" is neither a volume group nor VG/POOL", printable(text));
    }
    return {};
}

bool is_time_of_day(std::string_view text) {
    return text.size() == 5 && text[2] == ':' && parse_integer(text.substr(0, 2), 0, 23) &&
           parse_integer(text.substr(3), 0, 59);
}

std::string wrong_window(std::string_view text) {
    if (text.size() != 11 || text[5] != '-' || !is_time_of_day(text.substr(0, 5)) ||
        !is_time_of_day(text.substr(6)) || text.substr(0, 5) == text.substr(6)) {
        return fmt::format("\"{}\" is not a time window of the form 22:00-05:00", printable(text));
    }
    return {};
}

std::string address_remedy(std::string_view text) {
    if (text.find("://") != std::string_view::npos) {
        return "Specify only the address, not a URL.";
    }
    if (const auto slash = text.find('/'); slash != std::string_view::npos) {
        return fmt::format(
            "Remove \"{}\"; only a LUN's address has a prefix length, in \"prefix\".",
            printable(text.substr(slash)));
    }
    if (text.starts_with('[') || std::ranges::count(text, ':') == 1) {
        return "Specify the address without brackets and without a port.";
    }
    return "Write an IP address like 192.0.2.1, without leading zeros, or like 2001:db8::1.";
}

std::string form_remedy(site::Form form, std::string_view text) {
    if (trim(text) != text) {
        return "Remove the leading or trailing spaces.";
    }
    if (form == site::Form::argument) {
        return "List each argument as a separate string; put a command that needs spaces or a "
               "shell into a script in the guest.";
    }
    if (form != site::Form::path && form != site::Form::word &&
        std::ranges::any_of(text, [](unsigned char c) { return c > 0x7f; })) {
        return "Replace the non-ASCII characters, such as accents, typographic dashes or "
               "non-breaking spaces.";
    }
    if (form == site::Form::ip ||
        (form == site::Form::host && text.find_first_of("/:") != std::string_view::npos)) {
        return address_remedy(text);
    }
    return "Correct the value.";
}

} // namespace

std::string wrong_value(site::Form form, std::string_view text) {
    switch (form) {
    case site::Form::text:
    case site::Form::outlet:
    case site::Form::reference: // references.cpp looks for what it names
        return {};
    case site::Form::name:
        return wrong_name(text);
    case site::Form::ip:
        return wrong_ip(text);
    case site::Form::host:
        return wrong_host(text);
    case site::Form::path:
        return wrong_absolute_path(text);
    case site::Form::pool:
        return wrong_pool(text);
    case site::Form::iscsi_name:
        return violation_of(value_rules::target_name(text));
    case site::Form::initiator_name:
        return violation_of(value_rules::initiator_name(text));
    case site::Form::time_of_day:
        return is_time_of_day(text)
                   ? ""
                   : fmt::format("\"{}\" is not a time of the form 02:00", printable(text));
    case site::Form::destination:
        return violation_of(text.find("://") == std::string_view::npos
                                ? value_rules::absolute_path(text)
                                : value_rules::backup_destination(text));
    case site::Form::drbd_device:
        return wrong_drbd_device(text);
    case site::Form::window:
        return wrong_window(text);
    case site::Form::word:
        return wrong_word(text, false);
    case site::Form::argument:
        return wrong_word(text, true);
    }
    return {};
}

void require(Findings& findings, const std::string& where, std::string_view text, site::Form form) {
    if (text.empty()) {
        return; // that it is missing was reported where it is required
    }
    if (std::string why = wrong_value(form, text); !why.empty()) {
        findings.add("schema-invalid", where, std::move(why), form_remedy(form, text));
    }
}

} // namespace twinsite::config
