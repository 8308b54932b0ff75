#include <twinsite/base/text.hpp>
#include <twinsite/deploy/cloud_init.hpp>

#include <algorithm>
#include <map>
#include <optional>

namespace twinsite::deploy {

namespace {

constexpr std::string_view gzip_magic = "\x1f\x8b";

/// Nothing if it has a foreign character or is not padded.
std::optional<std::string> from_base64(std::string_view text) {
    constexpr std::string_view digits =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    std::string bytes;
    std::size_t bits = 0;
    std::size_t count = 0;
    for (const char digit : text.substr(0, text.find_last_not_of('=') + 1)) {
        if (digits.find(digit) == std::string_view::npos) {
            return {};
        }
        bits = (bits << 6U) | digits.find(digit);
        count += 6;
        if (count >= 8) {
            count -= 8;
            bytes += static_cast<char>(bits >> count);
        }
    }
    return text.size() % 4 == 0 ? std::optional(bytes) : std::nullopt;
}

/// The strings of a key (RFC 4253, 6.6); none if one is incomplete.
std::vector<std::string_view> key_fields(std::string_view bytes) {
    std::vector<std::string_view> fields;
    while (bytes.size() >= 4) {
        std::size_t size = 0;
        for (const char byte : bytes.substr(0, 4)) {
            size = (size << 8U) | static_cast<unsigned char>(byte);
        }
        if (size > bytes.size() - 4) {
            break;
        }
        fields.push_back(bytes.substr(4, size));
        bytes.remove_prefix(4 + size);
    }
    return bytes.empty() ? fields : std::vector<std::string_view>();
}

} // namespace

std::string user_data_problem(std::string_view contents) {
    const std::string start = to_lower(trim(contents).substr(0, 4096));
    // The last four are those of Cloudbase-Init.
    for (const std::string_view header :
         {"#cloud-config", "#!", "#include", "#cloud-boothook", "#part-handler",
          "## template:", "content-type:", "#ps1", "rem cmd", "<powershell>", "<script>"}) {
        if (start.starts_with(header)) {
            return {};
        }
    }
    return contents.starts_with(gzip_magic) || start.find("mime-version:") != std::string::npos
               ? ""
               : R"(cloud-init ignores it, because it does not begin with "#cloud-config" or "#!")";
}

std::string network_config_problem(std::string_view contents) {
    return contents.starts_with(gzip_magic) || contents.find("version") != std::string_view::npos ||
                   contents.find("disabled") != std::string_view::npos
               ? ""
               : R"(cloud-init ignores it, because it has no "version")";
}

std::string public_key_problem(std::string_view line) {
    static const std::map<std::string, std::size_t> field_counts{
        {"ssh-ed25519", 2},
        {"ssh-rsa", 3},
        {"ssh-dss", 5},
        {"ecdsa-sha2-nistp256", 3},
        {"ecdsa-sha2-nistp384", 3},
        {"ecdsa-sha2-nistp521", 3},
        {"sk-ssh-ed25519@openssh.com", 3},
        {"sk-ecdsa-sha2-nistp256@openssh.com", 4}};
    const auto words = split(line);
    for (std::size_t i = 0; i + 1 < words.size(); ++i) {
        if (const auto type = field_counts.find(words[i]); type != field_counts.end()) {
            const std::string bytes = from_base64(words[i + 1]).value_or("");
            const auto fields = key_fields(bytes);
            return fields.size() == type->second && fields.front() == type->first
                       ? ""
                       : "nobody can log in with this key, because it is truncated or damaged";
        }
    }
    return "sshd may ignore this key, because its type is unknown";
}

} // namespace twinsite::deploy
