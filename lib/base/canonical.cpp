#include <twinsite/base/canonical.hpp>
#include <twinsite/base/text.hpp>

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <filesystem>

namespace twinsite {

namespace {

/// LVM joins the two names with a hyphen and doubles the hyphens within them.
std::string device_of_mapper_name(std::string_view name) {
    std::string volume;
    for (std::size_t at = 0; at < name.size(); ++at) {
        const bool doubled = name.substr(at).starts_with("--");
        volume += name[at] == '-' && !doubled ? '/' : name[at];
        at += doubled ? 1 : 0;
    }
    return std::ranges::count(volume, '/') == 1 ? "/dev/" + volume
                                                : "/dev/mapper/" + std::string(name);
}

} // namespace

std::string ip_bytes(std::string_view text) {
    const bool ipv6 = text.find(':') != std::string_view::npos;
    std::string bytes(ipv6 ? sizeof(in6_addr) : sizeof(in_addr), '\0');
    if (text.find('\0') != std::string_view::npos ||
        ::inet_pton(ipv6 ? AF_INET6 : AF_INET, std::string(text).c_str(), bytes.data()) != 1) {
        bytes.clear();
    }
    return bytes;
}

std::string canonical_address(std::string_view text) {
    using namespace std::string_view_literals;
    constexpr auto mapped = "\0\0\0\0\0\0\0\0\0\0\xff\xff"sv;
    std::string bytes = ip_bytes(text);
    if (bytes.empty()) {
        return to_lower(text.substr(0, text.size() - (text.ends_with('.') ? 1 : 0)));
    }
    bytes.erase(0, bytes.starts_with(mapped) ? mapped.size() : 0);
    std::array<char, INET6_ADDRSTRLEN> shortest{};
    ::inet_ntop(bytes.size() == sizeof(in_addr) ? AF_INET : AF_INET6, bytes.data(), shortest.data(),
                shortest.size());
    return shortest.data();
}

std::string canonical_path(std::string_view text) {
    std::string path = std::filesystem::path(text).lexically_normal().string();
    if (path.size() > 1 && path.ends_with('/')) {
        path.pop_back();
    }
    return path;
}

std::string canonical_device(std::string_view text) {
    std::string path = canonical_path(text);
    for (const std::string_view prefix : {"/dev/mapper/", "/dev/disk/by-id/dm-name-"}) {
        if (path.starts_with(prefix)) {
            return device_of_mapper_name(std::string_view(path).substr(prefix.size()));
        }
    }
    for (const std::string_view prefix :
         {"/dev/disk/by-id/scsi-3", "/dev/disk/by-id/dm-uuid-mpath-3"}) {
        if (path.starts_with(prefix)) {
            return "/dev/disk/by-id/wwn-0x" + path.substr(prefix.size());
        }
    }
    return path;
}

} // namespace twinsite
