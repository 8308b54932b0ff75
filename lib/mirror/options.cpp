// The options that DRBD runs with, and whether they fit the clone.
#include <twinsite/base/text.hpp>
#include <twinsite/mirror/decision.hpp>

#include <fmt/format.h>

namespace twinsite::mirror {

Options parse_options(std::string_view shown) {
    Options options;
    // Only 9 has node ids, and prints the option only when it is off.
    options.auto_promote = shown.find("node-id") != std::string_view::npos;
    for (const std::string_view line : lines(shown)) {
        // "        fencing         \tresource-only;"
        const auto words = split(line, " \t;");
        if (words.size() < 2) {
            continue;
        }
        if (words[0] == "auto-promote") {
            options.auto_promote = words[1] != "no";
        } else if (words[0] == "allow-two-primaries") {
            options.allow_two_primaries = words[1] == "yes";
        } else if (words[0] == "fencing") {
            options.fencing = words[1];
        } else if (words[0] == "protocol") {
            options.protocol = words[1];
        } else if (words[0] == "disk" && words[1].size() > 2 && words[1].front() == '"') {
            // The path of a backing device; without quotes it opens a section.
            options.disks.push_back(words[1].substr(1, words[1].size() - 2));
        } else if ((words[0] == "address" || words[0] == "_this_host") && words.size() > 2) {
            const auto port = parse_integer(words[2].substr(words[2].rfind(':') + 1), 1, 65535);
            options.port = static_cast<unsigned>(port.value_or(0));
        }
    }
    return options;
}

Status check_primaries(const Options& options, int promoted_max) {
    if (options.auto_promote) {
        return fail(
            ErrorKind::not_installed,
            "auto-promote is on in this node's DRBD: whoever opens the device would promote "
            "this copy past the cluster; write auto-promote no into the options of its file");
    }
    if (promoted_max > 2) {
        return fail(ErrorKind::invalid_config, "promoted-max is more than DRBD's two primaries");
    }
    if (promoted_max == 2 && !options.allow_two_primaries) {
        return fail(ErrorKind::not_installed,
                    "promoted-max is 2, but allow-two-primaries of this node's DRBD is not set");
    }
    if (promoted_max == 2 && options.fencing != "resource-and-stonith") {
        return fail(
            ErrorKind::not_installed,
            fmt::format(
                "two primaries need fencing resource-and-stonith in this node's DRBD, not {}",
                printable(options.fencing)));
    }
    if (promoted_max == 1 && options.allow_two_primaries) {
        return fail(ErrorKind::not_installed, "allow-two-primaries is set in this node's DRBD, but "
                                              "promoted-max is 1: one of them is wrong");
    }
    return {};
}

} // namespace twinsite::mirror
