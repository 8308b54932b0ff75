#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/multipath_files.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/operations/render.hpp>
#include <twinsite/site/render.hpp>

#include <fmt/format.h>

namespace twinsite::operations {

namespace {

Result<Rendered> render_drbd_files(const site::Topology& topology,
                                   const std::filesystem::path& directory,
                                   const RenderOutput& write) {
    Rendered rendered;
    for (const site::Lun& lun : topology.luns) {
        if (!directory.empty()) {
            const auto file = TRY(deploy::drbd_file(topology, lun, TWINSITE_DRBD_HANDLER));
            rendered.files.push_back((directory / (lun.name + ".res")).string());
            TRY(replace_file(rendered.files.back(), file.content, file.mode));
            continue;
        }
        write(site::render_drbd_resource(topology, lun, TWINSITE_DRBD_HANDLER));
        if (!lun.mirror.secret_file.empty()) {
            rendered.warnings.push_back(fmt::format(
                "the shared secret of {} is omitted; use --output-dir to write complete files",
                lun.name));
        }
    }
    return rendered;
}

Result<std::string> render_sbd_of(const site::Topology& topology, const std::string& name) {
    if (topology.policy.isolation == site::Isolation::keep_home) {
        return fail(ErrorKind::conflict, "no host needs sbd under the policy \"keep-home\"");
    }
    const site::Node* node = topology.node(name);
    if (node == nullptr) {
        std::vector<std::string> known;
        known.reserve(topology.nodes.size());
        for (const site::Node& each : topology.nodes) {
            known.push_back(each.name);
        }
        return fail(ErrorKind::not_found, no_such("node", name, known));
    }
    if (node->remote) {
        return fail(ErrorKind::conflict, name + " is a remote node, and needs no sbd");
    }
    return site::render_sbd(*node);
}

/// "3.0" is 3.0.0.
Result<site::PacemakerVersion> parse_pacemaker_version(std::string_view text) {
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

Status render_pacemaker(const site::Topology& topology, const RenderRequest& request,
                        const RenderOutput& write) {
    if (request.format == "cib" && request.pacemaker.empty()) {
        site::write_cib(topology, write);
        return {};
    }
    const auto version =
        TRY(parse_pacemaker_version(request.pacemaker.empty() ? "0" : request.pacemaker));
    const site::Xml cib = site::render_cib(topology, version);
    // Pacemaker 3 comes with pcs 0.12.
    const auto syntax = version.front() >= 3 ? site::PcsSyntax::newer : site::PcsSyntax::older;
    write(request.format == "pcs"     ? site::render_pcs(cib, syntax)
          : request.format == "crmsh" ? site::render_crmsh(cib)
                                      : site::to_text(cib));
    return {};
}

} // namespace

Result<Rendered> render(Environment& env, const RenderRequest& request, const RenderOutput& write) {
    const site::Topology topology = TRY(load_topology(env));
    const std::string& format = request.format;
    if (format == "drbd") {
        return or_bad_request(render_drbd_files(topology, request.output_dir, write));
    }
    if (format == "sbd") {
        write(TRY(or_bad_request(
            render_sbd_of(topology, request.node.empty() ? env.node : request.node))));
    } else if (format == "multipath") {
        write(deploy::multipath_daemon_file().content);
    } else if (format == "udev") {
        write(deploy::multipath_udev_file().content);
    } else if (format == "corosync") {
        write(site::render_corosync(topology));
    } else if (format == "cib" || format == "pcs" || format == "crmsh") {
        TRY(or_bad_request(render_pacemaker(topology, request, write)));
    } else {
        return bad_request(fmt::format("unknown format \"{}\"", printable(format)));
    }
    return Rendered{};
}

} // namespace twinsite::operations
