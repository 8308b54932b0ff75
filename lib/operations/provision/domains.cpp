
#include <twinsite/base/file.hpp>
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/operations/domains.hpp>
#include <twinsite/site/domain_edit.hpp>
#include <twinsite/site/windows.hpp>
#include <twinsite/site/xml_patch.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <random>

namespace twinsite::operations {

namespace {

bool same_xml_content(const site::Xml& one, const site::Xml& other) {
    return one.name == other.name && one.text == other.text &&
           std::ranges::is_permutation(one.attributes, other.attributes) &&
           std::ranges::equal(one.children, other.children, same_xml_content);
}

} // namespace

Result<DomainFile> DomainFile::parse(std::string text, const std::string& origin) {
    auto domain = cluster::parse_xml(text);
    if (!domain) {
        return fail(domain.error().in(origin));
    }
    if (domain->name != "domain") {
        return fail(ErrorKind::invalid_config, origin + " is not a libvirt domain XML");
    }
    return DomainFile{std::move(text), *std::move(domain)};
}

Result<DomainFile> DomainFile::read(const std::string& path) {
    return parse(TRY(read_file(path)), path);
}

std::string DomainFile::text_of(const site::Xml& changed) const {
    const std::string patched = site::patch_xml(text, domain, changed);
    // A file in another encoding than UTF-8 may have to be rewritten.
    const auto parsed = cluster::parse_xml(patched);
    return parsed && same_xml_content(*parsed, changed) ? patched : site::to_text(changed);
}

std::string domain_path(const site::Vm& vm, const std::string& directory) {
    return directory.empty() ? vm.config
                             : (std::filesystem::path(directory) / (vm.name + ".xml")).string();
}

VmDomains read_vm_domains(const site::Topology& topology, const std::string& directory) {
    VmDomains domains;
    for (const site::Vm& vm : topology.vms) {
        const std::string path = domain_path(vm, directory);
        if (auto file = DomainFile::read(path)) {
            domains.readable.push_back({vm, std::move(file->domain)});
        } else {
            domains.unreadable.push_back({"vm-config-missing", site::Severity::error, path,
                                          fmt::format("the domain XML of {} cannot be read: {}",
                                                      vm.name, file.error().message),
                                          "Install the file on every compute node."});
        }
    }
    return domains;
}

Status check_vms_together(Environment& env, const site::Topology& topology) {
    const auto domains = read_vm_domains(topology).readable;
    if (const auto conflicts = site::check_domain_conflicts(topology, domains);
        !conflicts.empty()) {
        return fail(refusal_for(conflicts.front()));
    }
    report_advice(env, site::check_domains(topology, domains));
    report_advice(env, site::check_lun_subnets(topology));
    return {};
}

void report_advice(Environment& env, const std::vector<site::Finding>& findings) {
    for (const site::Finding& finding : findings) {
        env.reporter.warning(fmt::format("{}: {} [{}]\n    {}", site::to_string(finding.severity),
                                         finding.problem, finding.code, finding.remedy));
    }
}

Error refusal_for(const site::Finding& finding) {
    return {ErrorKind::conflict,
            fmt::format("{} [{}]. {}", finding.problem, finding.code, finding.remedy)};
}

Result<std::string> with_new_genid(const std::string& xml_text) {
    const DomainFile file = TRY(DomainFile::parse(xml_text, "the VM's configuration"));
    site::Xml domain = file.domain;
    if (!site::renew_genid(domain, system_random)) {
        site::ensure_genid(domain, system_random);
    }
    return file.text_of(domain);
}

std::uint32_t system_random() {
    return std::random_device()();
}

} // namespace twinsite::operations
