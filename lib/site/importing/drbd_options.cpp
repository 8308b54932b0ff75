// DRBD's options by the names of today, and those that twinsite's files for the LUNs say otherwise.
#include "lib/site/importing/drbd_grammar.hpp"
#include "lib/site/importing/lun_parts.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/render.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::site::importing {

namespace {

constexpr std::string_view handler = "handler";

bool holds_options(std::string_view section) {
    return section == "net" || section == "disk" || section == "syncer" || section == "options" ||
           section == "handlers" || section == "startup" || section == "proxy";
}

/// Where DRBD 8.4 and later have what 8.3 had in the section syncer.
std::string_view section_today(std::string_view section, std::string_view option) {
    if (section != "syncer") {
        return section;
    }
    const bool of_net = option.ends_with("-alg") || option == "use-rle";
    return of_net ? "net" : option == "cpu-mask" ? "options" : "disk";
}

void read_option(std::string_view section, const DrbdStatement& statement, Options& options) {
    std::string_view name = statement.word(0);
    std::string value =
        statement.words.size() < 2 ? "yes" : join(std::span(statement.words).subspan(1), " ");
    if (statement.words.size() == 1 && name.starts_with("no-")) { // "no-disk-flushes;" of 8.3
        name.remove_prefix(3);
        value = "no";
    }
    const std::string_view today = section_today(section, name);
    const std::string_view renamed = section != "syncer" ? name
                                     : name == "rate"    ? "resync-rate"
                                     : name == "after"   ? "resync-after"
                                                         : name;
    options[fmt::format("{} {}", today, renamed)] = std::move(value);
}

/// What DRBD does where nothing is said, of options about which twinsite's files may be silent.
bool is_default(std::string_view name, std::string_view value) {
    static const Options defaults{{"disk al-updates", "yes"},
                                  {"disk bitmap", "yes"},
                                  {"disk discard-zeroes-if-aligned", "yes"},
                                  {"disk disk-barrier", "no"},
                                  {"disk disk-drain", "yes"},
                                  {"disk disk-flushes", "yes"},
                                  {"disk disk-timeout", "0"},
                                  {"disk md-flushes", "yes"},
                                  {"disk read-balancing", "prefer-local"},
                                  {"disk size", "0"},
                                  {"net allow-two-primaries", "no"},
                                  {"net always-asbp", "no"},
                                  {"net data-integrity-alg", "none"},
                                  {"net on-congestion", "block"},
                                  {"net rcvbuf-size", "0"},
                                  {"net sndbuf-size", "0"},
                                  {"net socket-check-timeout", "0"},
                                  {"net tcp-cork", "yes"},
                                  {"net transport", "tcp"},
                                  {"net use-rle", "yes"},
                                  {"options cpu-mask", "0"},
                                  {"options on-no-data-accessible", "io-error"},
                                  {"options quorum", "off"},
                                  {"startup degr-wfc-timeout", "0"},
                                  {"startup outdated-wfc-timeout", "0"},
                                  {"startup wfc-timeout", "0"}};
    const auto found = defaults.find(name);
    return found != defaults.end() && found->second == value;
}

/// A handler is the same program wherever it is installed.
bool says_the_same(std::string_view given, std::string_view rendered) {
    return given == rendered ||
           (rendered.starts_with(handler) && rendered.size() > handler.size() &&
            given.ends_with(rendered.substr(handler.size())));
}

std::vector<std::string> said_otherwise(const DrbdResource& drbd, const Options& rendered) {
    std::vector<std::string> other;
    for (const Options* given : {&drbd.options, &drbd.common}) {
        for (const auto& [name, value] : *given) {
            const auto mine = rendered.find(name);
            const bool silent = mine == rendered.end();
            const bool carried = name == "net protocol" || name == "disk resync-rate";
            // What stands in "common" stays in force where twinsite's file is silent.
            const bool own = given == &drbd.options;
            const bool stays = !own && (silent || drbd.options.contains(name));
            const bool usual = silent && own && !drbd.common.contains(name);
            if (!carried && !stays && !(usual && is_default(name, value)) &&
                (silent || !says_the_same(value, mine->second))) {
                other.push_back(name);
            }
        }
    }
    return other;
}

} // namespace

void read_options(const DrbdStatement& section, Options& options) {
    for (const DrbdStatement& part : section.inside) {
        if (!part.is_section && part.word(0) == "protocol") { // as DRBD 8.3 wrote it
            options["net protocol"] = part.word(1);
        } else if (part.is_section && holds_options(part.word(0))) {
            for (const DrbdStatement& option : part.inside) {
                read_option(part.word(0), option, options);
            }
        }
    }
}

void compare_options(Working& work) {
    Topology complete = work.topology;
    for (Node& node : complete.nodes) {
        if (node.cluster_addresses.empty()) { // no option depends on it
            node.cluster_addresses = {"192.0.2.1"};
        }
    }
    for (const Lun& lun : complete.luns) {
        const auto drbd = std::find_if(work.drbd.begin(), work.drbd.end(),
                                       [&](const auto& each) { return each.name == lun.name; });
        if (drbd == work.drbd.end()) {
            continue;
        }
        Options rendered;
        if (const auto statements = parse_drbd(
                {"rendered", render_drbd_resource(complete, lun, std::string(handler))})) {
            for (const DrbdStatement& statement : *statements) {
                read_options(statement, rendered);
            }
        }
        const auto other = said_otherwise(*drbd, rendered);
        if (!other.empty()) {
            work.means_less(fmt::format("DRBD resource {}", printable(lun.name)),
                            fmt::format("the generated file changes or omits {}",
                                        printable(join(other, ", "), 400)),
                            "Compare with \"twinsite render --format drbd\". Move any options you "
                            "need to the common section of global_common.conf.");
        }
    }
}

} // namespace twinsite::site::importing
