// The parameters that nfs-server and nfs-mount have in common.
#pragma once

#include "ocf/agent.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/value_rules.hpp>

#include <algorithm>
#include <cctype>

namespace twinsite::nfs {

inline ocf::Parameter datastore_parameter() {
    return {.name = "datastore",
            .shortdesc = "Name of the datastore",
            .longdesc = "Name of the datastore: letters, digits, dots, hyphens and underscores.",
            .required = true,
            .unique_group = "datastore",
            .identity = true};
}

inline ocf::Parameter ip_parameter() {
    return {.name = "ip",
            .shortdesc = "Floating IP address",
            .longdesc = "The floating IPv4 or IPv6 address of the datastore.",
            .required = true};
}

inline bool has_only_path_characters(std::string_view text) {
    return std::ranges::all_of(text, [](unsigned char c) {
        return std::isalnum(c) != 0 || c == '.' || c == '-' || c == '_' || c == '/';
    });
}

inline bool is_datastore_name(std::string_view name) {
    return !name.empty() && name.size() <= 128 && has_only_path_characters(name) &&
           name.find('/') == std::string_view::npos && name.front() != '.';
}

inline Status check_common_parameters(const ocf::Values& values) {
    if (const std::string& name = values.text("datastore"); !is_datastore_name(name)) {
        return fail(ErrorKind::invalid_config,
                    "datastore: \"" + printable(name) + "\" is not a valid name");
    }
    return value_rules::unicast_address(values.text("ip")).map_error([](const Error& error) {
        return error.in("ip");
    });
}

} // namespace twinsite::nfs
