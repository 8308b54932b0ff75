// The steps that set up the witness, from what its host and the members already have.
#include "lib/deploy/host_probe.hpp"
#include "lib/deploy/witness_layout.hpp"
#include "lib/deploy/x509.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/node_files.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::deploy {

namespace {

/// Every member holds the CA's key, so an earlier expiry would only risk losing the witness.
constexpr std::int64_t witness_certificate_lifetime_s = x509::day_s * 365 * 30;
constexpr std::int64_t witness_renewal_period_s = x509::day_s * 365;
constexpr Milliseconds apt_timeout{900'000};
constexpr Milliseconds witness_systemctl_timeout{200'000};

std::string content_in(const FileContents& files, const std::string& path) {
    const auto found = files.find(path);
    return found == files.end() ? "" : found->second;
}

std::string owner_line(const site::Topology& topology) {
    return fmt::format("# The witness of the twinsite cluster {}.\n", topology.cluster);
}

/// etcd derives its cluster ID from the token. A random one makes a reinstalled, empty witness
/// distinguishable from its predecessor.
std::string cluster_token_in(std::string_view drop_in) {
    constexpr std::string_view key = "Environment=ETCD_INITIAL_CLUSTER_TOKEN=";
    for (const std::string_view line : lines(drop_in)) {
        if (line.starts_with(key)) {
            return std::string(line.substr(key.size()));
        }
    }
    return random_hex(32);
}

/// Environment variables, because etcd 3.4 disables the JSON gateway when it reads a configuration
/// file. The condition keeps the package from starting etcd before it has its certificate.
std::string render_etcd_drop_in(const site::Topology& topology, const etcd::Listener& listener,
                                const std::string& token) {
    std::vector<std::string> listen;
    listen.reserve(listener.ports.size());
    for (const std::int64_t port : listener.ports) {
        listen.push_back(fmt::format("https://0.0.0.0:{}", port)); // includes IPv6
    }
    std::string text =
        owner_line(topology) +
        fmt::format(
            R"(# "twinsite deploy" overwrites this file. Put your own settings in /etc/default/etcd.
[Unit]
ConditionPathExists={0}
StartLimitIntervalSec=0

[Service]
Restart=always
RestartSec=2
Environment=ETCD_NAME=witness
Environment=ETCD_DATA_DIR={1}
Environment=ETCD_AUTO_COMPACTION_RETENTION=1h
Environment=ETCD_LISTEN_CLIENT_URLS={2}
Environment=ETCD_ADVERTISE_CLIENT_URLS=https://localhost:{3}
Environment=ETCD_LISTEN_PEER_URLS=https://127.0.0.1:{4}
Environment=ETCD_INITIAL_ADVERTISE_PEER_URLS=https://127.0.0.1:{4}
Environment=ETCD_INITIAL_CLUSTER=witness=https://127.0.0.1:{4}
Environment=ETCD_INITIAL_CLUSTER_TOKEN={5}
)",
            etcd::certificate_file, etcd::data_directory, join(listen, ","),
            *listener.ports.begin(), etcd::peer_port, token);
    for (const char* prefix : {"Environment=ETCD_", "Environment=ETCD_PEER_"}) {
        text += fmt::format(
            "{0}CERT_FILE={1}\n{0}KEY_FILE={2}\n{0}TRUSTED_CA_FILE={3}\n{0}CLIENT_CERT_AUTH=true\n",
            prefix, etcd::certificate_file, etcd::key_file, etcd::ca_file);
    }
    return text;
}

Status check_witness_is_ours(const site::Topology& topology, const WitnessHost& host,
                             const std::map<std::string, FileContents>& members) {
    const site::Arbitration& witness = topology.arbitration;
    if (!host.other_etcd.empty()) {
        return fail(
            ErrorKind::conflict,
            fmt::format(
                "{} already has an etcd ({}). Choose another host, remove that etcd and its data, "
                "or use it through witness.etcd without witness.host",
                witness.host, host.other_etcd));
    }
    if (host.files.contains(etcd::drop_in) &&
        !host.files.at(etcd::drop_in).starts_with(owner_line(topology))) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} is the witness of another cluster: see {} there", witness.host,
                                etcd::drop_in));
    }
    const auto paths = witness_client_files(topology);
    if (std::set(paths.begin(), paths.end()).size() != paths.size()) {
        return fail(
            ErrorKind::invalid_config,
            "with witness.host, ca_file, certificate_file and key_file must be different files");
    }
    for (const auto& [node, files] : members) {
        for (const auto& [path, content] : files) {
            if (path != authority_file("witness") && !content.empty() &&
                !content.starts_with(managed_marker)) {
                return fail(ErrorKind::conflict,
                            fmt::format("{} on {} was not created by twinsite: remove it, or "
                                        "choose another path for the witness's certificates",
                                        path, node));
            }
        }
    }
    return {};
}

Result<std::string> choose_witness_authority(const site::Topology& topology,
                                             const WitnessHost& host,
                                             const std::map<std::string, FileContents>& members,
                                             std::int64_t now) {
    const std::string trusted = x509::public_part(content_in(host.files, etcd::ca_file));
    for (const auto& [node, files] : members) {
        std::string stored = content_in(files, authority_file("witness"));
        if (x509::is_authority(stored) &&
            (trusted.empty() || trusted == x509::public_part(stored))) {
            return stored;
        }
    }
    if (!trusted.empty()) {
        return fail(
            ErrorKind::conflict,
            fmt::format("no node has the certificate authority that {} trusts, so it may serve "
                        "another cluster "
                        "of the same name. If it does not, restore {}, or delete {} on the witness",
                        topology.arbitration.host, authority_file("witness"), etcd::ca_file));
    }
    return x509::new_authority("twinsite witness CA for " + topology.cluster, now);
}

struct WitnessIssuer {
    std::string authority;
    Renewal renewal = Renewal::when_due;
    std::int64_t now = 0;

    /// Those of CA, key and certificate that must be written, in this order. A key is kept, so that
    /// a renewal replaces one file atomically.
    [[nodiscard]] Result<std::vector<NodeFile>> missing_files(const FileContents& present,
                                                              const site::Arbitration& paths,
                                                              x509::Subject subject) const {
        const std::string marker(managed_marker);
        std::vector<NodeFile> files;
        if (const std::string root = marker + x509::public_part(authority);
            content_in(present, paths.ca_file) != root) {
            files.push_back({paths.ca_file, root, 0644});
        }
        subject.public_key = x509::public_part(content_in(present, paths.key_file));
        if (subject.public_key.empty()) {
            const std::string key = TRY(x509::new_private_key());
            subject.public_key = x509::public_part(key);
            files.push_back({paths.key_file, marker + key, subject.server ? 0640U : 0600U,
                             subject.server ? "etcd" : ""});
        }
        const std::string current = content_in(present, paths.certificate_file);
        if (renewal == Renewal::all || !x509::certifies(current, authority, subject) ||
            x509::expiry_times(current).front() < now + witness_renewal_period_s) {
            const std::string issued =
                TRY(x509::issue(authority, subject, now, now + witness_certificate_lifetime_s));
            files.push_back({paths.certificate_file, marker + issued, 0644});
        }
        return files;
    }
};

Result<std::vector<Step>> witness_host_steps(const site::Topology& topology,
                                             const WitnessHost& host, const WitnessIssuer& issuer) {
    const auto listener = TRY(etcd::listener_of(topology.arbitration));
    std::vector<Step> steps;
    FileContents after = host.files;
    const auto add = [&](const char* what, Program program, std::vector<NodeFile> files = {}) {
        for (const NodeFile& file : files) {
            after[file.path] = file.content;
        }
        steps.push_back({topology.arbitration.host, what, std::move(program), std::move(files)});
    };
    const std::string drop_in =
        render_etcd_drop_in(topology, listener, cluster_token_in(after[etcd::drop_in]));
    if (after[etcd::drop_in] != drop_in) {
        add("configure etcd", {}, {{etcd::drop_in, drop_in, 0644}});
    }
    if (!host.installed) {
        add("update the package lists", {{"apt-get", "update"}, {}, apt_timeout});
        add("install etcd",
            {{"env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "install", "--yes", "--no-remove",
              "--no-install-recommends", "-o", "DPkg::Lock::Timeout=300", "etcd-server"},
             {},
             apt_timeout});
    }
    // The JSON gateway connects to etcd with the server's certificate.
    const auto files = TRY(issuer.missing_files(
        host.files, {{}, etcd::ca_file, etcd::certificate_file, etcd::key_file},
        {.names = listener.names, .public_key = {}, .server = true, .also_client = true}));
    if (!files.empty()) {
        add("install etcd's certificate", {}, files);
    }
    if (!host.enabled) {
        add("enable etcd", {{"systemctl", "enable", "--no-reload", "etcd.service"},
                            {},
                            witness_systemctl_timeout});
    }
    const std::string applied = drop_in + after[etcd::ca_file] + after[etcd::certificate_file];
    if (!host.active || after[etcd::applied_file] != applied) {
        add("reload systemd", {{"systemctl", "daemon-reload"}, {}, witness_systemctl_timeout});
        add(host.active ? "restart etcd" : "start etcd",
            {{"systemctl", "restart", "etcd.service"}, {}, witness_systemctl_timeout});
        add("record etcd's configuration", {}, {{etcd::applied_file, applied, 0644}});
    }
    return steps;
}

} // namespace

Result<etcd::Listener> etcd::listener_of(const site::Arbitration& witness) {
    constexpr std::string_view scheme = "https://";
    Listener listener;
    for (std::string_view url : witness.urls) {
        url.remove_suffix(url.ends_with('/') ? 1 : 0);
        const auto colon = url.rfind(':');
        const auto port = parse_integer(url.substr(colon + 1), 1024, UINT16_MAX);
        if (!url.starts_with(scheme) || !port || *port == peer_port || colon <= scheme.size()) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("with witness.host, \"{}\" must have the form "
                                    "https://HOST:PORT, with an unprivileged port other than {}",
                                    printable(url), peer_port));
        }
        listener.ports.insert(*port);
        listener.names.push_back(
            join(split(url.substr(scheme.size(), colon - scheme.size()), "[]"), ""));
    }
    if (listener.ports.empty()) {
        return fail(ErrorKind::invalid_config, "the witness has no URL");
    }
    listener.names.emplace_back("localhost");
    return listener;
}

std::vector<std::string> witness_client_files(const site::Topology& topology) {
    const site::Arbitration& witness = topology.arbitration;
    return {authority_file("witness"), witness.ca_file, witness.key_file, witness.certificate_file};
}

Result<WitnessSetup> plan_witness_setup(const site::Topology& topology, const WitnessHost& host,
                                        const std::map<std::string, FileContents>& members,
                                        Renewal renewal, std::int64_t now) {
    TRY(check_witness_is_ours(topology, host, members));
    const WitnessIssuer issuer{TRY(choose_witness_authority(topology, host, members, now)), renewal,
                               now};
    WitnessSetup setup;
    for (const auto& [node, present] : members) {
        auto files = TRY(issuer.missing_files(present, topology.arbitration, {{node}, {}}));
        if (content_in(present, authority_file("witness")) != issuer.authority) {
            files.insert(files.begin(), {authority_file("witness"), issuer.authority, 0600});
        }
        if (!files.empty()) {
            setup.on_members.push_back(
                {node, "install the certificates for the witness", {}, std::move(files)});
        }
    }
    setup.on_host = TRY(witness_host_steps(topology, host, issuer));
    return setup;
}

} // namespace twinsite::deploy
