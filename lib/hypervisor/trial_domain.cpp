#include "lib/hypervisor/trial_domain.hpp"

#include "lib/hypervisor/libvirt_implementation.hpp"

#include <twinsite/base/markup.hpp>
#include <twinsite/xml/document.hpp>

#include <fmt/format.h>

namespace twinsite::hypervisor {

namespace {

/// A bus that takes read-only disks, whatever the guest has; the source with all that opens it.
std::string trial_disk(const xml::Element& disk, const DomainIdentity& guest, char letter) {
    xml::Element source = disk.child("source");
    if (!source.child("initiator")) {
        // The target may let in this guest alone, and the trial has another UUID.
        source.add(fmt::format("<initiator><iqn name=\"{}\"/></initiator>",
                               escape_markup(usual_initiator(guest))));
    }
    const std::string format = disk.child("driver").attribute("type");
    return fmt::format(
        "<disk type=\"network\" device=\"disk\"><driver name=\"qemu\" type=\"{}\"/>{}"
        "<target dev=\"vd{}\" bus=\"virtio\"/><readonly/></disk>",
        format.empty() ? "raw" : escape_markup(format), source.dump(), letter);
}

} // namespace

Result<std::string> trial_domain(const Definition& definition) {
    const auto document = TRY(xml::parse(definition.xml));
    const xml::Element domain = xml::root_of(document);
    const xml::Element devices = domain.child("devices");
    std::string disks;
    char letter = 'a';
    for (const xml::Element& disk : devices.children("disk")) {
        if (disk.child("source").attribute("protocol") == "iscsi" && letter <= 'z') {
            disks += trial_disk(disk, definition.identity, letter++);
        }
    }
    if (disks.empty()) {
        return fail(ErrorKind::not_found, "the guest has no iSCSI disk");
    }
    return fmt::format(
        "<domain type=\"{}\"><name>twinsite-look-{}</name><memory "
        "unit=\"MiB\">32</memory><vcpu>1</vcpu><os>{}</os><devices>{}{}<controller "
        "type=\"usb\" model=\"none\"/><memballoon model=\"none\"/></devices></domain>",
        escape_markup(definition.type), escape_markup(definition.identity.name),
        domain.child("os").child("type").dump(), devices.child("emulator").dump(), disks);
}

// Looks at a guest's disks from another host.

Status Libvirt::open_disks_on(const std::string& daemon_uri, const Definition& definition,
                              const Deadline& deadline) {
    const auto xml = TRY(trial_domain(definition));
    return bounded<void>(implementation_->connection.clock(), deadline,
                         "libvirt (" + daemon_uri + ")", [daemon_uri, xml = xml]() -> Status {
                             const auto connection = TRY(open_connection(daemon_uri));
                             // Whatever happens to this process, the daemon takes it away.
                             const DomainHandle trial(virDomainCreateXML(
                                 connection.get(), xml.c_str(),
                                 VIR_DOMAIN_START_PAUSED | VIR_DOMAIN_START_AUTODESTROY));
                             if (!trial) {
                                 return fail(last_error("the disks do not open there"));
                             }
                             virDomainDestroy(trial.get());
                             return {};
                         });
}

} // namespace twinsite::hypervisor
