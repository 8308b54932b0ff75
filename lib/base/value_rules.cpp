#include <twinsite/base/canonical.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/value_rules.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace twinsite::value_rules {

namespace {

constexpr std::size_t ipv4_bytes = 4;

tl::unexpected<Error> rejected(std::string_view text, std::string_view reason) {
    return fail(ErrorKind::invalid_config, fmt::format("\"{}\" {}", printable(text), reason));
}

bool is_ascii_letter(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

bool is_ascii_digit(char c) {
    return c >= '0' && c <= '9';
}

bool is_ascii_graphic(char c) {
    return c > 0x20 && c < 0x7f;
}

bool is_alphanumeric_or(std::string_view text, std::string_view others) {
    return std::ranges::all_of(text, [others](char c) {
        return is_ascii_letter(c) || is_ascii_digit(c) || others.find(c) != std::string_view::npos;
    });
}

Status iscsi_name(std::string_view text, bool (*allowed)(char), std::string_view rule) {
    constexpr std::size_t longest = 223; // RFC 7143, 4.2.7.1
    const bool typed =
        text.starts_with("iqn.") || text.starts_with("eui.") || text.starts_with("naa.");
    if (!typed || text.size() < 5 || text.size() > longest) {
        return rejected(text, "is not an iSCSI name: iqn.YYYY-MM.DOMAIN:NAME, eui.HEX or naa.HEX");
    }
    for (const char c : text) {
        if (!allowed(c)) {
            return fail(
                ErrorKind::invalid_config,
                fmt::format("\"{}\": {}, not \"{}\"", printable(text), rule, printable({&c, 1})));
        }
    }
    return {};
}

/// LIO unsets a credential that begins with NULL.
bool is_chap_credential(std::string_view text) {
    return !text.empty() && text.size() <= 255 && std::ranges::all_of(text, is_ascii_graphic) &&
           !text.starts_with("NULL");
}

/// The bytes of an IP address that is written in the notation of its own family.
Result<std::vector<unsigned char>> native_address(std::string_view text) {
    const std::string bytes = ip_bytes(text);
    if (bytes.empty()) {
        return rejected(text, "is not an IP address");
    }
    // Both ::ffff:192.0.2.1 and the deprecated ::192.0.2.1 have a dotted canonical form.
    if (bytes.size() != ipv4_bytes && canonical_address(text).find('.') != std::string::npos) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("{} is an IPv4-mapped IPv6 address: use IPv4 notation", text));
    }
    return std::vector<unsigned char>(bytes.begin(), bytes.end());
}

std::optional<int> minute_of_day(std::string_view text) {
    const auto parts = split(text, ":");
    if (parts.size() != 2) {
        return std::nullopt;
    }
    const auto hour = parse_integer(parts[0], 0, 23);
    const auto minute = parse_integer(parts[1], 0, 59);
    return hour && minute ? std::optional(static_cast<int>(*hour * 60 + *minute)) : std::nullopt;
}

} // namespace

Status absolute_path(std::string_view text) {
    return text.starts_with('/') ? Status{} : rejected(text, "is not an absolute path");
}

Status guest_program(std::string_view text) {
    const bool on_drive = text.size() > 3 && is_ascii_letter(text[0]) && text[1] == ':' &&
                          (text[2] == '\\' || text[2] == '/');
    return on_drive ? Status{} : absolute_path(text);
}

Status uri_component(std::string_view text) {
    return is_alphanumeric_or(text, "-._") ? Status{}
                                           : rejected(text, "contains invalid characters");
}

Status drbd_resource_name(std::string_view text) {
    if (text.empty() || text.size() > 63 || text.front() == '-' || text.front() == '.' ||
        text == "all" || !is_alphanumeric_or(text, "-._")) {
        return rejected(text, "is not a valid DRBD resource name");
    }
    return {};
}

Status target_name(std::string_view text) {
    return iscsi_name(
        text,
        [](char c) {
            return is_alphanumeric_or({&c, 1}, "-.:_");
        },
        "a target name may contain only letters, digits and - . : _");
}

Status initiator_name(std::string_view text) {
    return iscsi_name(
        text, [](char c) { return is_ascii_graphic(c) && c != '/' && c != ','; },
        "an initiator name may contain only printable ASCII except / and ,");
}

Status chap_user(std::string_view text) {
    if (!is_chap_credential(text)) {
        return fail(
            ErrorKind::invalid_config,
            "the CHAP user name is empty, is too long, contains spaces or begins with NULL");
    }
    return {};
}

Status chap_password(std::string_view text) {
    if (!is_chap_credential(text)) {
        return fail(ErrorKind::invalid_config,
                    "the CHAP password is empty, exceeds 255 bytes, begins with NULL, or contains "
                    "spaces or non-ASCII characters");
    }
    return {};
}

Status unicast_address(std::string_view text) {
    const auto bytes = TRY(native_address(text));
    const bool multicast = bytes.size() == ipv4_bytes ? bytes[0] >> 4U == 0xe : bytes[0] == 0xff;
    const char* fault = std::ranges::count(bytes, 0) == std::ssize(bytes) ? "the unspecified"
                        : multicast                                       ? "a multicast"
                        : text == "255.255.255.255"                       ? "the broadcast"
                                                                          : nullptr;
    if (fault != nullptr) {
        return fail(ErrorKind::invalid_config, fmt::format("{} is {} address", text, fault));
    }
    return {};
}

Status portal_address(std::string_view text) {
    const auto bytes = TRY(native_address(text));
    const bool ipv4 = bytes.size() == ipv4_bytes;
    if (!ipv4 && bytes[0] == 0xfe && bytes[1] >> 6U == 2) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("{} is a link-local address, which a portal cannot use", text));
    }
    if (bytes[0] >= (ipv4 ? 224 : 0xff)) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("{} is a multicast or broadcast address", text));
    }
    return {};
}

Status address_in_subnet(std::string_view address, unsigned prefix) {
    const auto bytes = TRY(native_address(address));
    if (bytes.size() != ipv4_bytes || prefix >= 31) {
        return {};
    }
    std::uint32_t number = 0;
    for (const unsigned char byte : bytes) {
        number = number << 8U | byte;
    }
    if ((~number << prefix) == 0) {
        return fail(
            ErrorKind::invalid_config,
            fmt::format("{}/{} is the broadcast address of its network and would be unreachable",
                        address, prefix));
    }
    return {};
}

Status host(std::string_view text) {
    const std::string name = canonical_address(text);
    const auto labels = split(name, ".");
    // RFC 1123, 2.1: the last label of a host name is not numeric.
    if (labels.empty() || !ip_bytes(text).empty() ||
        std::ranges::all_of(labels.back(), is_ascii_digit)) {
        return unicast_address(ip_bytes(text).empty() ? text : name);
    }
    const bool valid = std::ranges::all_of(labels, [](const std::string& label) {
        return label.size() <= 63 && is_alphanumeric_or(label, "-_");
    });
    if (!valid || join(labels, ".") != name) {
        return rejected(text, "is neither an IP address nor a host name");
    }
    return {};
}

Status network_name(std::string_view text, std::size_t limit) {
    if (std::ranges::any_of(text,
                            [](unsigned char c) { return c <= 0x20 || c == 0x7f || c == '/'; })) {
        return rejected(text, "contains spaces or slashes");
    }
    return text.size() <= limit
               ? Status{}
               : rejected(text, fmt::format("is longer than {} characters", limit));
}

Status address_label(std::string_view nic, std::string_view label) {
    constexpr std::size_t longest = 15; // "NIC:LABEL" must fit into IFNAMSIZ
    // A longer NIC is an alternative name; the real one has at least one character.
    const std::size_t used = nic.empty() || nic.size() > longest ? 2 : nic.size() + 1;
    return network_name(label, longest - std::min(used, longest));
}

Status backup_destination(std::string_view text) {
    constexpr std::string_view ssh = "ssh://";
    const auto path = text.find('/', ssh.size());
    const bool local = !text.empty() && text.find("://") == std::string_view::npos;
    if (local || (text.starts_with(ssh) && path != std::string_view::npos && path > ssh.size())) {
        return {};
    }
    return rejected(text, "is neither a directory nor ssh://[USER@]HOST[:PORT]/DIRECTORY");
}

Result<TimeWindow> time_window(std::string_view text) {
    if (const auto times = split(text, "-"); times.size() == 2) {
        const auto begin = minute_of_day(times[0]);
        const auto end = minute_of_day(times[1]);
        if (begin && end) {
            return TimeWindow{*begin, *end};
        }
    }
    return rejected(text, "is not a time window of the form 22:00-05:00");
}

Result<WitnessUrl> witness_url(std::string_view text) {
    constexpr std::string_view invalid = "is not a valid witness URL; expected https://HOST:2379";
    WitnessUrl url{.tls = text.starts_with("https://")};
    if (!url.tls && !text.starts_with("http://")) {
        return rejected(text, invalid);
    }
    std::string_view server = text.substr(url.tls ? 8 : 7);
    server = server.substr(0, server.find('/'));
    const std::size_t colon = server.rfind(':');
    if (colon != std::string_view::npos && server.find(']', colon) == std::string_view::npos) {
        url.port = static_cast<std::uint16_t>(
            parse_integer(server.substr(colon + 1), 1, 65535).value_or(0));
        server = server.substr(0, colon);
    }
    if (server.starts_with('[') && server.ends_with(']')) {
        server = server.substr(1, server.size() - 2);
    }
    if (url.port == 0 || server.empty()) {
        return rejected(text, invalid);
    }
    url.host = server;
    return url;
}

} // namespace twinsite::value_rules
