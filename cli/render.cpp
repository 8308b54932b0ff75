#include "cli/command.hpp"
#include "cli/commands.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/site/render.hpp>

#include <fmt/format.h>

#include <cstdio>
#include <filesystem>
#include <string_view>
#include <vector>

namespace twinsite::cli {

namespace {

/// fmt would copy the whole text first, and 10,000 VMs are some 30 MB. That all of it was written
/// is asked at the end, in main.
void put(std::string_view text) {
    static_cast<void>(std::fwrite(text.data(), 1, text.size(), stdout));
}

Exit render_drbd(const Options& options, const RenderOptions& render,
                 const site::Topology& topology) {
    for (const site::Lun& lun : topology.luns) {
        if (render.output_dir.empty()) {
            put(site::render_drbd_resource(topology, lun, TWINSITE_DRBD_HANDLER));
            if (!lun.mirror.secret_file.empty()) {
                fmt::print(stderr,
                           "twinsite: the shared secret of {} is omitted; use --output-dir to "
                           "write complete files\n",
                           lun.name);
            }
            continue;
        }
        const auto complete = deploy::drbd_file(topology, lun, TWINSITE_DRBD_HANDLER);
        if (!complete) {
            return report(options, complete.error(), Exit::usage);
        }
        const auto file = std::filesystem::path(render.output_dir) / (lun.name + ".res");
        if (const auto written = replace_file(file, complete->content, complete->mode); !written) {
            return report(options, written.error(), Exit::usage);
        }
    }
    return Exit::fine;
}

Exit render_sbd(const Options& options, const RenderOptions& render,
                const site::Topology& topology) {
    if (topology.policy.isolation == site::Isolation::keep_home) {
        return report(options,
                      {ErrorKind::conflict, "no host needs sbd under the policy \"keep-home\""},
                      Exit::usage);
    }
    const std::string name = render.node.empty() ? own_name() : render.node;
    const site::Node* node = topology.node(name);
    if (node == nullptr) {
        std::vector<std::string> known;
        for (const site::Node& each : topology.nodes) {
            known.push_back(each.name);
        }
        return report(options, {ErrorKind::not_found, no_such("node", name, known)}, Exit::usage);
    }
    if (node->remote) {
        return report(options, {ErrorKind::conflict, name + " is a remote node, and needs no sbd"},
                      Exit::usage);
    }
    put(site::render_sbd(*node));
    return Exit::fine;
}

/// "3.0" is 3.0.0.
Result<site::PacemakerVersion> version_of(std::string_view text) {
    site::PacemakerVersion version{};
    const auto parts = split(text, ".");
    for (std::size_t i = 0; i < parts.size() && i < version.size(); ++i) {
        version.at(i) = static_cast<int>(TRY(parse_integer(parts[i], 0, 1000)));
    }
    if (parts.empty() || parts.size() > version.size()) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("\"{}\" is not a Pacemaker version", printable(text)));
    }
    return version;
}

Exit render_cib(const Options& options, const RenderOptions& render,
                const site::Topology& topology) {
    if (render.format == "cib" && render.pacemaker.empty()) {
        site::write_cib(topology, put);
        return Exit::fine;
    }
    const auto version = version_of(render.pacemaker.empty() ? "0" : render.pacemaker);
    if (!version) {
        return report(options, version.error(), Exit::usage);
    }
    const site::Xml cib = site::render_cib(topology, *version);
    // pcs 0.12 is the one for Pacemaker 3.
    const auto syntax = version->front() >= 3 ? site::PcsSyntax::newer : site::PcsSyntax::older;
    put(render.format == "pcs"     ? site::render_pcs(cib, syntax)
        : render.format == "crmsh" ? site::render_crmsh(cib)
                                   : site::to_text(cib));
    return Exit::fine;
}

} // namespace

Exit run_render(const Options& options, const RenderOptions& render) {
    const auto loaded = load(options);
    if (!loaded.topology) {
        return loaded.exit;
    }
    if (render.format == "drbd") {
        return render_drbd(options, render, *loaded.topology);
    }
    if (render.format == "sbd") {
        return render_sbd(options, render, *loaded.topology);
    }
    if (render.format != "corosync") {
        return render_cib(options, render, *loaded.topology);
    }
    put(site::render_corosync(*loaded.topology));
    return Exit::fine;
}

} // namespace twinsite::cli
