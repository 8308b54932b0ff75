#include <twinsite/base/file.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/site/render.hpp>

#include <fmt/format.h>

namespace twinsite::deploy {

namespace {

constexpr unsigned private_mode = 0600;

/// Passwords and keys that NODE reads itself.
std::set<std::string> secrets_of(const site::Topology& topology, const site::Node& node) {
    if (node.remote) {
        return {}; // it fences nobody, and serves no LUN
    }
    std::set<std::string> files = fencing_secrets(topology);
    for (const site::Lun& lun : topology.luns) {
        if (lun.has_replica_on(node.name)) {
            files.insert(lun.target.chap_secret_file);
        }
    }
    const site::Arbitration& arbitration = topology.arbitration;
    files.insert({arbitration.ca_file, arbitration.certificate_file, arbitration.key_file});
    files.erase("");
    return files;
}

Status copy(std::vector<NodeFile>& files, const std::string& path, unsigned mode,
            const std::string& of) {
    auto content = read_file(path);
    if (!content) {
        return fail(content.error().in(fmt::format("{} must be on this host", of)));
    }
    files.push_back({.path = path, .content = *std::move(content), .mode = mode});
    return {};
}

} // namespace

std::set<std::string> fencing_secrets(const site::Topology& topology) {
    std::set<std::string> files;
    for (const site::Pdu& pdu : topology.pdus) {
        files.insert({pdu.snmp.secret_file, pdu.snmp.priv_secret_file});
    }
    for (const site::Node& node : topology.nodes) {
        if (node.bmc) {
            files.insert(node.bmc->secret_file);
        }
    }
    files.erase("");
    return files;
}

Result<std::vector<NodeFile>> files_for(const site::Topology& topology, const site::Node& node,
                                        const Sources& sources) {
    const std::string text = TRY(read_file(sources.topology, 64 * default_file_limit));
    std::vector<NodeFile> files{{.path = topology_file, .content = text}};
    if (!node.remote) {
        files.push_back({.path = corosync_file, .content = site::render_corosync(topology)});
    }
    for (const site::Lun& lun : topology.luns) {
        if (lun.has_member(node.name)) {
            files.push_back(
                {.path = fmt::format("/etc/drbd.d/{}.res", lun.name),
                 .content = site::render_drbd_resource(topology, lun, sources.drbd_handler)});
        }
    }
    if (topology.policy.isolation != site::Isolation::keep_home && !node.remote) {
        files.push_back({.path = "/etc/default/sbd", .content = site::render_sbd(node)});
    }
    if (topology.wire.encryption && !node.remote) {
        const auto key = read_private_file(topology.wire.key_file);
        if (!key && key.error().kind != ErrorKind::not_found) {
            return fail(key.error());
        }
        files.push_back({.path = topology.wire.key_file,
                         .content = key ? *key : sources.new_key,
                         .mode = 0400});
    }
    if (topology.has_remote_nodes()) {
        TRY(copy(files, remote_key_file, 0640, "the key for remote nodes"));
        files.back().group = "haclient"; // Pacemaker's controller is not root
    }
    for (const std::string& secret : secrets_of(topology, node)) {
        TRY(copy(files, secret, private_mode, "a key or password"));
    }
    for (const site::Vm& vm : topology.vms) {
        if (node.compute) {
            TRY(copy(files, vm.config, private_mode, "the domain XML of " + vm.name));
        }
    }
    return files;
}

} // namespace twinsite::deploy
