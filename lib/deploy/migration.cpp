#include "lib/deploy/host_probe.hpp"
#include "lib/deploy/x509.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/vm_conventions.hpp>
#include <twinsite/deploy/local_certificates.hpp>
#include <twinsite/deploy/migration.hpp>
#include <twinsite/deploy/node_files.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace twinsite::deploy {

namespace {

constexpr std::int64_t certificate_lifetime_s = x509::day_s * 365 * 5;
constexpr std::int64_t renewal_period_s = x509::day_s * 90;
constexpr Milliseconds libvirt_restart_timeout{300000};

bool uses_tls(const site::Topology& topology, std::string_view service) {
    const site::Migration& migration = topology.migration;
    return service == "qemu" ? migration.encrypt
                             : migration.transport.empty() || migration.transport == "tls";
}

std::array<const TlsFile*, 5> tls_files(const TlsCredentials& of) {
    return {&of.authority, &of.server.key, &of.server.certificate, &of.client.key,
            &of.client.certificate};
}

/// The first certificate in the file is the host's own. 0: unusable.
std::int64_t identity_expiry(const TlsIdentity& identity) {
    const auto times = x509::expiry_times(identity.certificate.pem);
    return times.empty() || !identity.key.present ? 0 : times.front();
}

/// A bundle may still contain retired authorities.
std::int64_t authority_expiry(const TlsFile& file) {
    const auto times = x509::expiry_times(file.pem);
    return times.empty() ? 0 : std::ranges::max(times);
}

/// libvirt connects to the node's name; QEMU connects to the name that the destination reports.
std::vector<std::string> certified_names(const site::Topology& topology, const site::Node& node,
                                         const LibvirtReport& libvirt) {
    std::vector<std::string> more = node.addresses();
    more.push_back(MigrationRoute{{}, {}, topology.migration.network_suffix}.host(node.name));
    more.push_back(libvirt.host_name);
    std::vector<std::string> names{node.name};
    for (const std::string& name : more) {
        if (!name.empty() && std::ranges::count(names, name) == 0) {
            names.push_back(name);
        }
    }
    return names;
}

struct CertificateOrder {
    std::vector<std::string> names;
    Renewal renewal = Renewal::when_due;
    std::int64_t now = 0;
};

Result<std::vector<NodeFile>> issue_files(const TlsCredentials& credentials,
                                          const std::string& authority,
                                          const CertificateOrder& order) {
    const std::string marker(managed_marker);
    std::vector<NodeFile> files;
    if (const std::string root = x509::public_part(authority);
        credentials.authority.pem.find(root) == std::string::npos) {
        files.push_back({credentials.authority.path, marker + root});
    }
    for (const TlsIdentity* identity : {&credentials.server, &credentials.client}) {
        x509::Subject subject{order.names, identity->key.pem, identity == &credentials.server};
        if (subject.public_key.empty()) {
            const std::string key = TRY(x509::new_private_key());
            subject.public_key = x509::public_part(key);
            files.push_back({identity->key.path, marker + key,
                             credentials.key_group.empty() ? 0600U : 0640U, credentials.key_group});
        }
        if (order.renewal == Renewal::all ||
            identity_expiry(*identity) < order.now + renewal_period_s ||
            !x509::certifies(identity->certificate.pem, authority, subject)) {
            const std::string certificate =
                TRY(x509::issue(authority, subject, order.now, order.now + certificate_lifetime_s));
            files.push_back({identity->certificate.path, marker + certificate});
        }
    }
    return files;
}

bool is_renewable(const TlsCredentials& credentials, const Authorities& authorities) {
    const auto authority = authorities.find(credentials.service);
    const auto is_ours = [](const TlsFile* file) { return !file->foreign && !file->pem.empty(); };
    return authority != authorities.end() && x509::is_authority(authority->second) &&
           std::ranges::all_of(tls_files(credentials), is_ours) &&
           credentials.authority.pem.find(x509::public_part(authority->second)) !=
               std::string::npos;
}

/// The first node, by name, that has the host UUID of NODE.
std::string first_with_uuid_of(const Reports& reports, const std::string& node) {
    const std::string& uuid = reports.at(node).libvirt.host_uuid;
    const auto first = std::ranges::find_if(
        reports, [&](const auto& each) { return each.second.libvirt.host_uuid == uuid; });
    return uuid.empty() ? node : first->first;
}

/// What changes for the libvirt daemon of one node.
struct DaemonChange {
    bool listens = false; ///< it should, and will have valid certificates for it
    bool new_certificates = false;
    bool new_uuid = false;
};

void add_daemon_steps(const std::string& node, const LibvirtReport& libvirt, DaemonChange change,
                      std::vector<Step>& steps) {
    const auto add = [&](std::string what, std::vector<std::string> argv, std::string input = {}) {
        steps.push_back(
            {node, std::move(what), {std::move(argv), std::move(input), libvirt_restart_timeout}});
    };
    const LibvirtDaemons daemons(libvirt.modular);
    const auto restart = [&](const std::string& daemon) {
        add(fmt::format("restart {} (guests keep running)", daemon),
            {"systemctl", "restart", daemon + ".service"});
    };
    // A masked socket is the administrator's choice, usually for "libvirtd --listen".
    const bool enable = change.listens && libvirt.socket_unit_file == "disabled";
    const bool start = (enable || (change.listens && libvirt.socket_unit_file == "enabled")) &&
                       libvirt.socket_state != "active";
    if (enable) {
        add("enable libvirt's TLS socket",
            {"systemctl", "enable", "--no-reload", daemons.tls_socket()});
    }
    if (start) {
        // systemd refuses to start the socket while the daemon runs, and any client starts a
        // stopped daemon. With this dependency, one restart does both in the right order.
        add(fmt::format("open the TLS socket at {}'s next start", daemons.listener),
            {"systemctl", "add-wants", "--runtime", daemons.listener + ".service",
             daemons.tls_socket()});
    }
    if (change.new_uuid) {
        add("give libvirt a unique host UUID",
            {"tee", "--append", LibvirtDaemons::config_of(daemons.driver)},
            fmt::format("\nhost_uuid = \"{}\"\n", random_hex(32)));
    }
    if (change.new_uuid && libvirt.modular) {
        restart(daemons.driver);
    }
    if (start || (change.new_uuid && !libvirt.modular)) {
        restart(daemons.listener);
    } else if (change.new_certificates &&
               (libvirt.socket_state == "active" || libvirt.socket_unit_file == "masked")) {
        add("reload libvirt's certificates",
            {"virt-admin", "--connect", daemons.listener + ":///system", "server-update-tls",
             daemons.listener});
    }
}

} // namespace

std::string authority_file(const std::string& service) {
    return fmt::format("/etc/twinsite/pki/{}-ca.pem", service);
}

std::vector<std::string> managed_services(const site::Topology& topology, const Reports& reports) {
    std::map<std::string, bool> foreign;
    for (const auto& [node, report] : reports) {
        if (topology.node(node)->compute && report.libvirt.credentials.empty()) {
            return {}; // an older release: it may have an administrator's files
        }
        for (const TlsCredentials& credentials : report.libvirt.credentials) {
            foreign[credentials.service] |=
                std::ranges::any_of(tls_files(credentials), &TlsFile::foreign);
        }
    }
    std::vector<std::string> services;
    for (const auto& [service, is_foreign] : foreign) {
        if (!is_foreign && uses_tls(topology, service)) {
            services.push_back(service);
        }
    }
    return services;
}

Result<std::string> choose_authority(const site::Topology& topology, const Reports& reports,
                                     const std::string& service,
                                     const std::vector<std::string>& stored, std::int64_t now) {
    std::string trusted;
    std::string trust_file;
    for (const auto& [node, report] : reports) {
        for (const TlsCredentials& credentials : report.libvirt.credentials) {
            // A host that is joining may come from another cluster.
            if (credentials.service == service && (report.cluster_runs || report.connected)) {
                trusted += credentials.authority.pem;
                trust_file = credentials.authority.path;
            }
        }
    }
    for (const std::string& authority : stored) {
        if (x509::is_authority(authority) &&
            (trusted.empty() || trusted.find(x509::public_part(authority)) != std::string::npos)) {
            return authority;
        }
    }
    if (!trusted.empty()) {
        return fail(ErrorKind::conflict,
                    fmt::format("no node has the key of the certificate authority that {} trusts: "
                                "restore {}, or delete {} on all nodes to create a new authority",
                                service, authority_file(service), trust_file));
    }
    return x509::new_authority(fmt::format("twinsite {} CA for {}", service, topology.cluster),
                               now);
}

Result<std::vector<Step>> migration_steps(const site::Topology& topology, const Reports& reports,
                                          const Authorities& authorities, Renewal renewal,
                                          std::int64_t now) {
    std::vector<Step> steps;
    for (const auto& [name, report] : reports) {
        const CertificateOrder order{
            certified_names(topology, *topology.node(name), report.libvirt), renewal, now};
        DaemonChange change{.new_uuid = !report.libvirt.host_uuid_configured &&
                                        first_with_uuid_of(reports, name) != name};
        Step install{name, "install the certificates for live migration", {}};
        for (const TlsCredentials& credentials : report.libvirt.credentials) {
            const bool managed = authorities.contains(credentials.service);
            std::vector<NodeFile> files;
            if (managed) {
                files = TRY(issue_files(credentials, authorities.at(credentials.service), order));
            }
            install.files.insert(install.files.end(), files.begin(), files.end());
            if (credentials.service == "libvirt" && uses_tls(topology, credentials.service)) {
                change.new_certificates = !files.empty();
                // With the socket and without a valid certificate, libvirtd does not start.
                change.listens =
                    managed ||
                    (identity_expiry(credentials.server) > now &&
                     authority_expiry(credentials.authority) > now &&
                     x509::certifies(credentials.server.certificate.pem, credentials.authority.pem,
                                     {{}, credentials.server.key.pem, true}));
            }
        }
        if (!install.files.empty()) {
            steps.push_back(std::move(install));
        }
        add_daemon_steps(name, report.libvirt, change, steps);
    }
    return steps;
}

Result<std::vector<Step>> renewal_steps(const site::Topology& topology, const Reports& reports,
                                        const Authorities& authorities, bool reload,
                                        std::int64_t now) {
    std::vector<Step> steps;
    for (const auto& [name, report] : reports) {
        const CertificateOrder order{
            certified_names(topology, *topology.node(name), report.libvirt), Renewal::when_due,
            now};
        DaemonChange change;
        for (const TlsCredentials& credentials : report.libvirt.credentials) {
            if (!uses_tls(topology, credentials.service) ||
                !is_renewable(credentials, authorities)) {
                continue;
            }
            const std::int64_t expires = first_expiry(credentials).expires;
            const bool due =
                std::min(expires, identity_expiry(credentials.client)) < now + renewal_period_s;
            if (due) {
                steps.push_back(
                    {name,
                     fmt::format("renew the certificates of {}", credentials.service),
                     {},
                     TRY(issue_files(credentials, authorities.at(credentials.service), order))});
            }
            if (credentials.service == "libvirt") {
                // An expired certificate has kept the daemon from starting.
                change = {.listens = expires <= now, .new_certificates = due || reload};
            }
        }
        add_daemon_steps(name, report.libvirt, change, steps);
    }
    return steps;
}

CertificateExpiry first_expiry(const TlsCredentials& credentials) {
    const bool managed = std::ranges::none_of(tls_files(credentials), &TlsFile::foreign);
    std::vector<CertificateExpiry> all{
        {credentials.server.certificate.path, managed, identity_expiry(credentials.server)},
        {credentials.authority.path, managed, authority_expiry(credentials.authority)}};
    if (credentials.service == "libvirt") { // QEMU can be configured not to ask for one
        all.push_back(
            {credentials.client.certificate.path, managed, identity_expiry(credentials.client)});
    }
    return std::ranges::min(all, {}, &CertificateExpiry::expires);
}

std::vector<CertificateStatus> list_certificates(const site::Topology& topology,
                                                 const Reports& reports) {
    const auto services = managed_services(topology, reports);
    std::vector<CertificateStatus> all;
    for (const auto& [node, report] : reports) {
        for (const TlsCredentials& each : report.libvirt.credentials) {
            if (!uses_tls(topology, each.service)) {
                continue;
            }
            const bool managed = std::ranges::count(services, each.service) > 0;
            all.push_back({node, each.authority.path, managed, authority_expiry(each.authority)});
            for (const TlsIdentity* identity : {&each.server, &each.client}) {
                all.push_back(
                    {node, identity->certificate.path, managed, identity_expiry(*identity)});
            }
        }
    }
    return all;
}

namespace {

/// One finding for each node and code, about the certificates that are MANAGED or not.
std::vector<site::Finding> certificate_findings(std::vector<CertificateStatus> all, bool managed,
                                                std::int64_t now) {
    std::ranges::stable_sort(all, {}, &CertificateStatus::expires);
    const char* own = "Install a certificate from your own authority; \"twinsite certificate "
                      "list\" shows all of them.";
    std::set<std::pair<std::string, bool>> reported;
    std::vector<site::Finding> findings;
    for (const CertificateStatus& each : all) {
        if (each.managed != managed || each.expires >= now + renewal_period_s ||
            !reported.emplace(each.node, each.expires == 0).second) {
            continue;
        }
        if (each.expires == 0) {
            findings.push_back(
                {"certificate-missing", site::Severity::warning, each.node,
                 fmt::format(
                     "{} or its key is missing or unreadable on {}, so live migration fails",
                     each.path, each.node),
                 managed ? "Run \"twinsite deploy --yes\"." : own});
            continue;
        }
        const bool expired = each.expires <= now;
        findings.push_back(
            {"certificate-expiring", expired ? site::Severity::error : site::Severity::warning,
             each.node,
             fmt::format("{} on {} {} on {:%Y-%m-%d}; libvirt and QEMU reject expired certificates",
                         each.path, each.node, expired ? "expired" : "expires",
                         fmt::gmtime(each.expires)),
             managed ? "Run \"twinsite certificate renew --yes\"." : own});
    }
    return findings;
}

} // namespace

std::vector<site::Finding> check_certificates(const site::Topology& topology,
                                              const Reports& reports, std::int64_t now) {
    const auto all = list_certificates(topology, reports);
    auto findings = certificate_findings(all, true, now);
    std::ranges::move(certificate_findings(all, false, now), std::back_inserter(findings));
    return findings;
}

std::vector<Check> migration_checks(const site::Topology& topology, const Reports& reports,
                                    std::int64_t now) {
    std::vector<Check> checks;
    for (const auto& finding :
         certificate_findings(list_certificates(topology, reports), false, now)) {
        checks.push_back({finding.where, "certificates", Verdict::warning,
                          finding.problem + ". " + finding.remedy});
    }
    for (const auto& [node, report] : reports) {
        if (const std::string first = first_with_uuid_of(reports, node);
            first != node && report.libvirt.host_uuid_configured) {
            checks.push_back({node, "migration", Verdict::warning,
                              fmt::format("{} has the same host UUID, so libvirt refuses to "
                                          "migrate between them: change host_uuid in {}",
                                          first,
                                          LibvirtDaemons::config_of(
                                              LibvirtDaemons(report.libvirt.modular).driver))});
        }
    }
    return checks;
}

} // namespace twinsite::deploy
