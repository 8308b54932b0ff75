// What live migration needs on the compute nodes: certificates, libvirt's TLS socket and distinct
// host UUIDs. Nothing here reads or changes a host. Times are seconds since 1970.
#pragma once

#include <twinsite/deploy/plan.hpp>

#include <map>
#include <string>
#include <vector>

namespace twinsite::deploy {

/// The certificate and private key of each service's CA. libvirt and QEMU have one each, so that
/// a key that QEMU can read gives no access to the libvirt daemons.
using Authorities = std::map<std::string, std::string>;

/// Where every cluster member stores the CA of SERVICE.
std::string authority_file(const std::string& service);

/// The services that use TLS in TOPOLOGY and for which no node has an administrator's file.
std::vector<std::string> managed_services(const site::Topology& topology, const Reports& reports);

/// The CA of SERVICE among the STORED copies, or a new one if there is none and no node trusts
/// one. Error conflict: the nodes trust a CA that is not among them.
Result<std::string> choose_authority(const site::Topology& topology, const Reports& reports,
                                     const std::string& service,
                                     const std::vector<std::string>& stored, std::int64_t now);

enum class Renewal { when_due, all };

/// Issues the certificates that are missing, wrong or due, and puts them into effect. Existing
/// keys are kept, so that a renewal replaces each certificate atomically.
Result<std::vector<Step>> migration_steps(const site::Topology& topology, const Reports& reports,
                                          const Authorities& authorities, Renewal renewal,
                                          std::int64_t now);

/// Reissues the certificates that are due, for unattended use: only where all files of a service
/// are twinsite's, its keys exist, and it trusts that authority. RELOAD: also without new
/// certificates.
Result<std::vector<Step>> renewal_steps(const site::Topology& topology, const Reports& reports,
                                        const Authorities& authorities, bool reload,
                                        std::int64_t now);

struct CertificateStatus {
    std::string node;
    std::string path;
    bool managed = false;
    std::int64_t expires = 0; ///< 0: it is missing or unreadable, or its key is missing
};

/// Every certificate that TOPOLOGY needs on the nodes that have reported theirs.
std::vector<CertificateStatus> list_certificates(const site::Topology& topology,
                                                 const Reports& reports);

/// certificate-missing and certificate-expiring.
std::vector<site::Finding> check_certificates(const site::Topology& topology,
                                              const Reports& reports, std::int64_t now);

/// Warnings about what migration_steps() cannot correct.
std::vector<Check> migration_checks(const site::Topology& topology, const Reports& reports,
                                    std::int64_t now);

} // namespace twinsite::deploy
