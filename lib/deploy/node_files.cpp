#include <twinsite/base/file.hpp>
#include <twinsite/base/kept_fua.hpp>
#include <twinsite/deploy/chap_secret.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/site/domain_edit.hpp>
#include <twinsite/site/render.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <random>

namespace twinsite::deploy {

namespace {

constexpr unsigned private_mode = 0600;

/// Passwords and keys that NODE reads itself.
std::set<std::string> secrets_of(const site::Topology& topology, const site::Node& node) {
    std::set<std::string> files;
    for (const site::Lun& lun : topology.luns) {
        if (site::capabilities_of(lun).several_paths && node.compute &&
            !lun.target.chap_secret_file.empty()) {
            files.insert(lun.target.chap_secret_file);
        }
    }
    if (node.remote) {
        return files; // it fences nobody, and serves no LUN
    }
    files.merge(fencing_secrets(topology));
    for (const site::Lun& lun : topology.luns) {
        for (const site::Client& client : lun.target.clients) { // any member may distribute them
            files.insert(client.chap_secret_file);
        }
        if (lun.has_replica_on(node.name) || topology.policy.ssh_trust ||
            lun.target.chap_secret_file == generated_chap_file) {
            files.insert(lun.target.chap_secret_file);
        }
    }
    const site::Arbitration& arbitration = topology.arbitration;
    if (arbitration.host.empty()) { // otherwise each node has its own
        files.insert({arbitration.ca_file, arbitration.certificate_file, arbitration.key_file});
    }
    files.erase("");
    return files;
}

Result<std::string> read_source(const Sources& sources, const std::string& path,
                                std::size_t limit = default_file_limit) {
    return sources.pending.contains(path) ? sources.pending.at(path) : read_file(path, limit);
}

Status copy(std::vector<NodeFile>& files, const Sources& sources, const std::string& path,
            unsigned mode, const std::string& of) {
    auto content = read_source(sources, path);
    if (!content) {
        return fail(content.error().in(fmt::format("{} must be on this host", of)));
    }
    files.push_back(
        {.path = path, .content = *std::move(content), .mode = mode, .origin = Origin::copied});
    return {};
}

Result<std::string> mirror_secret(const site::Lun& lun, const std::string& new_secret) {
    constexpr std::size_t longest = 63; // DRBD's SHARED_SECRET_MAX includes the final null byte
    constexpr std::string_view punctuation = "+/=._-";
    auto secret = read_secret_file(lun.mirror.secret_file);
    if (!secret) {
        if (secret.error().kind == ErrorKind::not_found && !new_secret.empty()) {
            return new_secret;
        }
        return fail(secret.error().in("cannot read the shared secret of " + lun.name));
    }
    const auto allowed = [&](char each) {
        return std::isalnum(static_cast<unsigned char>(each)) != 0 ||
               punctuation.find(each) != std::string_view::npos;
    };
    if (secret->empty() || secret->size() > longest || !std::ranges::all_of(*secret, allowed)) {
        return fail(
            ErrorKind::invalid_config,
            fmt::format("{}: a shared secret consists of 1 to {} letters, digits or any of {}",
                        lun.mirror.secret_file, longest, punctuation));
    }
    return secret;
}

/// Every member needs them all, because it may have to render the other nodes' files.
Status add_mirror_secrets(std::vector<NodeFile>& files, const site::Topology& topology,
                          const std::string& new_secret) {
    for (const site::Lun& lun : topology.luns) {
        const std::string& path = lun.mirror.secret_file;
        if (!path.empty() && std::ranges::count(files, path, &NodeFile::path) == 0) {
            const std::string secret = TRY(mirror_secret(lun, new_secret));
            files.push_back({path,
                             read_private_file(path).value_or(secret + "\n"),
                             private_mode,
                             {},
                             Origin::copied});
        }
    }
    return {};
}

} // namespace

std::string random_hex(std::size_t digits) {
    std::random_device random;
    std::string text;
    while (text.size() < digits) {
        text += fmt::format("{:08x}", random());
    }
    return text.substr(0, digits);
}

Result<NodeFile> drbd_file(const site::Topology& topology, const site::Lun& lun,
                           const std::string& handler, const std::string& new_secret) {
    NodeFile file{.path = fmt::format("/etc/drbd.d/{}.res", lun.name),
                  .content = {},
                  .origin = Origin::rendered};
    std::string secret;
    if (!lun.mirror.secret_file.empty()) {
        secret = TRY(mirror_secret(lun, new_secret));
        file.mode = private_mode;
    }
    file.content = site::render_drbd_resource(topology, lun, handler, secret);
    return file;
}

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
    const std::string text = TRY(read_source(sources, sources.topology, largest_node_file));
    std::vector<NodeFile> files{{.path = topology_file, .content = text, .origin = Origin::copied}};
    if (!node.remote) {
        files.push_back({.path = corosync_file,
                         .content = site::render_corosync(topology),
                         .origin = Origin::rendered});
        TRY(add_mirror_secrets(files, topology, sources.new_mirror_secret));
    }
    for (const site::Lun& lun : topology.luns) {
        if (lun.has_member(node.name)) {
            files.push_back(
                TRY(drbd_file(topology, lun, sources.drbd_handler, sources.new_mirror_secret)));
        }
    }
    if (topology.policy.isolation != site::Isolation::keep_home && !node.remote) {
        files.push_back(
            {.path = sbd_file, .content = site::render_sbd(node), .origin = Origin::rendered});
    }
    if (topology.wire.encryption && !node.remote) {
        const auto key = read_private_file(topology.wire.key_file);
        if (!key && key.error().kind != ErrorKind::not_found) {
            return fail(key.error());
        }
        files.push_back({.path = topology.wire.key_file,
                         .content = key ? *key : sources.new_key,
                         .mode = 0400,
                         .origin = Origin::copied});
    }
    if (std::error_code absent; !node.remote && std::filesystem::exists(kept_fua_file, absent)) {
        TRY(copy(files, sources, kept_fua_file, 0644, "the FUA setting")); // for replaced nodes
    }
    if (topology.has_remote_nodes()) {
        TRY(copy(files, sources, remote_key_file, 0640, "the key for remote nodes"));
        files.back().group = "haclient"; // Pacemaker's controller is not root
    }
    for (const std::string& secret : secrets_of(topology, node)) {
        TRY(copy(files, sources, secret, private_mode, "a key or password"));
    }
    for (const site::Vm& vm : topology.vms) {
        // A member that manages the cluster distributes them.
        if (node.compute || (topology.policy.ssh_trust && !node.remote)) {
            TRY(copy(files, sources, vm.config, private_mode, "the domain XML of " + vm.name));
            const std::string seed = site::seed_image_path(vm.name);
            if (std::error_code ignored;
                sources.pending.contains(seed) || std::filesystem::exists(seed, ignored)) {
                TRY(copy(files, sources, seed, private_mode, "the cloud-init data of " + vm.name));
            }
        }
    }
    return files;
}

} // namespace twinsite::deploy
