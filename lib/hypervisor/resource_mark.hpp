// What twinsite changes in a domain's XML before libvirt gets it.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/hypervisor/definition.hpp>
#include <twinsite/hypervisor/hypervisor.hpp>
#include <twinsite/xml/document.hpp>

#include <map>
#include <string>
#include <string_view>

namespace twinsite::hypervisor {

// The element in a live domain's metadata that says which resource the domain belongs to. libvirt
// carries it along with migrations, and keeps it in its status files.

inline constexpr const char* mark_namespace = "urn:twinsite:vm:1";
/// Of the element that says which disks a start gave the domain; nothing changes it later.
inline constexpr const char* started_namespace = "urn:twinsite:vm:started:1";

/// The resource's name as the mark holds it.
std::string mark_name(std::string_view resource);

/// The element for virDomainSetMetadata.
std::string mark_text(std::string_view resource, Mark mark);

/// What state the element says, as libvirt prints it.
Mark mark_read(std::string_view text);

/// What the domain's disks were when launch_xml() made it, by target; empty when it did not.
std::map<std::string, std::string> started_disks(const xml::Element& domain);

/// Whether a <domain> carries the mark of this resource, or of any.
bool carries_mark(const xml::Element& domain, std::string_view resource);
bool carries_mark(const xml::Element& domain);

// What a start adds to a domain's XML, and what takes it out again.

/// The XML of a domain as a start hands it to libvirt: with Mark::in_start instead of any other
/// mark, with what its disks are, and with an emulated TPM that outlives the domain (libvirt
/// otherwise erases its state with every transient domain that ends). One without a UUID gets
/// UUID, unless that is "". Unchanged when it is no XML.
std::string launch_xml(const std::string& xml, std::string_view resource,
                       const std::string& uuid = {});

/// The XML of a domain without anything of ours in its metadata. Unchanged when it has none.
std::string without_mark(const std::string& xml);

// A domain that is only created to see whether a guest's disks open on a host.

/// Its XML: the guest's iSCSI disks, read-only, on the guest's kind of machine, and nothing else of
/// it. Error not_found when the guest has none.
Result<std::string> trial_domain(const Definition& definition);

} // namespace twinsite::hypervisor
