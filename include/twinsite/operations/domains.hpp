// The domain XML files of the VMs.
#pragma once

#include <twinsite/operations/environment.hpp>
#include <twinsite/site/domain_check.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace twinsite::operations {

struct DomainFile {
    std::string text;
    site::Xml domain;

    /// Errors name ORIGIN.
    static Result<DomainFile> parse(std::string text, const std::string& origin);
    static Result<DomainFile> read(const std::string& path);

    /// The text of CHANGED, with the comments and layout of this file.
    [[nodiscard]] std::string text_of(const site::Xml& changed) const;
};

/// DIRECTORY holds copies called NAME.xml; "" for the path in the topology.
std::string domain_path(const site::Vm& vm, const std::string& directory);

struct VmDomains {
    std::vector<site::VmDomain> readable;
    std::vector<site::Finding> unreadable; ///< vm-config-missing
};
VmDomains read_vm_domains(const site::Topology& topology, const std::string& directory = {});

/// Error conflict: VMs share a disk or an identity. Other findings become warnings.
Status check_vms_together(Environment& env, const site::Topology& topology);

/// As warnings, for an operation that continues.
void report_advice(Environment& env, const std::vector<site::Finding>& findings);
/// FINDING as an error, with its remedy.
Error refusal_for(const site::Finding& finding);

/// The domain XML with a new generation ID; unchanged if it has no fixed one and is not Windows.
Result<std::string> with_new_genid(const std::string& xml_text);

/// vm-cpu-unavailable. Errors: a host could not be asked.
Result<std::vector<site::Finding>> check_host_cpus(Environment& env, const site::Topology& topology,
                                                   const std::vector<site::VmDomain>& domains);

std::uint32_t system_random();

} // namespace twinsite::operations
