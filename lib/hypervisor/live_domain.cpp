#include "lib/hypervisor/resource_mark.hpp"
#include "lib/hypervisor/status_files.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/hypervisor/live_domain.hpp>

namespace twinsite::hypervisor {

bool LiveDomain::is_marked_for(std::string_view resource) const {
    return mark_name(resource) == marked_for;
}

Result<LiveDomain> parse_live_domain(std::string_view text) {
    const auto document = TRY(xml::parse(text));
    const xml::Element root = xml::root_of(document);
    const xml::Element domain = root.is("domstatus") ? root.child("domain") : root;
    const xml::Element mark = domain.child("metadata").child("resource", mark_namespace);
    auto definition = TRY(parse_definition(domain.dump()));
    return LiveDomain{std::move(definition), mark.attribute("name"),
                      mark_read(mark.dump()) == Mark::in_migration};
}

std::optional<DomainInstance> read_domain_instance(const std::filesystem::path& status_file) {
    // In this order, a restart in between cannot pair the old XML with the new process.
    const auto entry = read_status_file(status_file);
    auto domain = read_file(status_file).and_then(parse_live_domain);
    if (!entry || !domain) {
        return std::nullopt;
    }
    return DomainInstance{entry->process, std::move(*domain), entry->at_rest};
}

} // namespace twinsite::hypervisor
