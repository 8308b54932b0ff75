// twinsite import and twinsite render.
#include "cli/frontend/output.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/operations/import.hpp>
#include <twinsite/operations/render.hpp>

#include <fmt/format.h>

#include <cstdio>
#include <nlohmann/json.hpp>
#include <unordered_map>

namespace twinsite::cli {

namespace {

/// One line for each cause, with all its places. Returns the number of causes.
std::size_t print_grouped(const std::vector<site::Finding>& findings) {
    std::vector<std::pair<const site::Finding*, std::vector<std::string>>> causes;
    std::unordered_map<std::string, std::size_t> known;
    for (const site::Finding& finding : findings) {
        const auto [at, fresh] =
            known.emplace(finding.code + finding.problem + finding.remedy, causes.size());
        if (fresh) {
            causes.push_back({&finding, {}});
        }
        causes[at->second].second.push_back(printable(finding.where, 200));
    }
    constexpr std::size_t enough = 20; // the rest is in --output json
    for (auto& [finding, places] : causes) {
        const std::size_t more = places.size() > enough ? places.size() - enough : 0;
        places.resize(places.size() - more);
        fmt::print(stderr, "{}: {}{}: {} [{}]\n    {}\n", site::to_string(finding->severity),
                   join(places, ", "), more == 0 ? "" : fmt::format(" and {} more", more),
                   finding->problem, finding->code, finding->remedy);
    }
    return causes.size();
}

Result<Exit> print_import(const Context& context, const operations::ImportRequest& request) {
    const site::Imported imported = TRY(operations::import_topology(context.env, request));
    const Json topology = Json::parse(config::to_text(imported.topology));
    if (context.json) {
        print_json({{"topology", topology}, {"findings", to_json(imported.findings)}});
        return exit_for(imported.findings);
    }
    print_json(topology);
    const std::size_t causes = print_grouped(imported.findings); // stdout is the file
    fmt::print(stderr,
               "twinsite: {} LUN(s), {} VM(s), {} PDU(s) imported; review the {} note(s) above, "
               "then run \"twinsite check\"\n",
               imported.topology.luns.size(), imported.topology.vms.size(),
               imported.topology.pdus.size(), causes);
    return exit_for(imported.findings);
}

Result<Exit> print_rendered(const Context& context, const operations::RenderRequest& request) {
    std::string text;
    const auto write = [&](std::string_view piece) {
        if (context.json) {
            text += piece;
        } else { // main() checks for write errors
            static_cast<void>(std::fwrite(piece.data(), 1, piece.size(), stdout));
        }
    };
    const auto rendered = TRY(operations::render(context.env, request, write));
    for (const std::string& warning : rendered.warnings) {
        fmt::print(stderr, "twinsite: {}\n", warning);
    }
    if (context.json) {
        print_json({{"format", request.format},
                    {"text", std::move(text)},
                    {"files", rendered.files},
                    {"warnings", rendered.warnings}});
    }
    return Exit::fine;
}

} // namespace

void add_topology_commands(Command& root) {
    Command& render = root.command("render", "Print the configuration generated from the topology");
    auto& what = render.values<operations::RenderRequest>();
    render.options = {
        {.names = "--format",
         .target = &what.format,
         .help = "cib, pcs, crmsh, drbd, corosync, sbd, multipath or udev",
         .required = true,
         .choices = {"cib", "pcs", "crmsh", "drbd", "corosync", "sbd", "multipath", "udev"}},
        {"--output-dir", &what.output_dir, "With drbd: write LUN.res files into this directory"},
        {"--node", &what.node, "With sbd: the node to render for (default: this node)"},
        {"--for", &what.pacemaker,
         "Use the syntax of this Pacemaker version, such as 3.0.2 (default: syntax that all "
         "versions accept)"}};
    render.writes_data = [] { return true; };
    render.action = [&what](Context& context) { return print_rendered(context, what); };

    Command& importer = root.command("import", "Generate a topology from an existing cluster");
    auto& from = importer.values<operations::ImportRequest>();
    importer.options = {
        {"--cib", &from.cib,
         "Read the CIB from this file, or \"-\" for standard input (default: the live cluster)"},
        {.names = "--site",
         .target = &from.sites,
         .help = "SITE=NODE,NODE for nodes without a site attribute; may be repeated",
         .greedy = true},
        {.names = "--site-attribute",
         .target = &from.site_attribute,
         .help = "The node attribute that names a node's site",
         .show_default = true},
        {"--corosync", &from.corosync,
         "Read the cluster name, addresses and witness from this corosync.conf"},
        {.names = "--drbd",
         .target = &from.drbd,
         .help = "Read devices, disks and ports from this DRBD resource file or directory",
         .greedy = true}};
    importer.action = [&from](Context& context) { return print_import(context, from); };
}

} // namespace twinsite::cli
