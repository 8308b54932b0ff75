// Brings a domain to life, and says in a few words what keeps libvirt from it.
#include "lib/hypervisor/libvirt_implementation.hpp"
#include "lib/hypervisor/resource_mark.hpp"

#include <twinsite/base/markup.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/domain/source.hpp>
#include <twinsite/hypervisor/definition.hpp>
#include <twinsite/xml/document.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace twinsite::hypervisor {

namespace {

/// A name belongs to one UUID: where libvirt has a definition, a file without a UUID means that
/// one.
std::string defined_uuid(virConnectPtr open, const DomainIdentity& identity) {
    const auto defined = identity.uuid.empty()
                             ? look_up(open, identity)
                             : Result<DomainHandle>(fail(ErrorKind::not_found, ""));
    return defined ? identity_of(defined->get()).uuid : "";
}

/// What an administrator can do about a refusal that he reads as "already exists".
Error explained(virConnectPtr open, const DomainIdentity& identity, Error error) {
    for (const char* what : {"name", "UUID"}) {
        const bool by_name = std::string_view(what) == "name";
        const auto found =
            look_up(open, {.name = identity.name, .uuid = by_name ? "" : identity.uuid});
        const DomainIdentity there = found ? identity_of(found->get()) : identity;
        if (there != identity && virDomainIsActive(found->get()) == 0) {
            return {ErrorKind::conflict, fmt::format("libvirt has another definition with the same "
                                                     "{}: remove it with \"virsh undefine {}\"",
                                                     what, there.name)};
        }
    }
    return error;
}

/// Neither qemu nor libvirt has a code for these.
constexpr std::array<std::string_view, 7> passing{
    "Failed to get \"",        // "write" lock: qemu
    "Failed to get shared \"", // the same
    "Failed to lock byte",     // the same
    "Lockspace resource",      // virtlockd
    "Failed to acquire lock",  // sanlock
    "Machine 'qemu-",          // systemd-machined: already exists
    "Unit machine-qemu",       // systemd: already exists, or was already loaded
};

/// A bus that takes read-only disks, whatever the guest has; the source with all that opens it.
std::string trial_disk(const xml::Element& disk, const DomainIdentity& guest, char letter) {
    xml::Element source = domain::source_element(disk);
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

bool may_pass(const Error& refusal) {
    return std::any_of(passing.begin(), passing.end(), [&](std::string_view sign) {
        return refusal.message.find(sign) != std::string::npos;
    });
}

Status Libvirt::create(const std::string& xml, std::string_view resource,
                       const Deadline& deadline) {
    return implementation_->connection.call<void>(
        deadline, [xml, resource = std::string(resource)](virConnectPtr open) -> Status {
            DomainIdentity identity = parse_identity(xml).value_or(DomainIdentity{});
            identity.uuid = identity.uuid.empty() ? defined_uuid(open, identity) : identity.uuid;
            const std::string launched = launch_xml(xml, resource, identity.uuid);
            DomainHandle domain(
                virDomainCreateXML(open, launched.c_str(), VIR_DOMAIN_START_PAUSED));
            if (!domain && refuses_flags()) {
                domain.reset(virDomainCreateXML(open, launched.c_str(), 0));
            }
            if (!domain) {
                return fail(explained(open, identity, last_error("libvirt failed to start it")));
            }
            return {};
        });
}

namespace {

/// qemu may not start, or not in time, without the guest's overrides of its capabilities.
std::string trial_capabilities(const xml::Element& domain) {
    constexpr std::string_view space = "http://libvirt.org/schemas/domain/qemu/1.0";
    std::string changes;
    for (const xml::Element& change : domain.child("capabilities", space).children()) {
        const bool adds = split(change.dump()).front().ends_with("add");
        changes += fmt::format(R"(<qemu:{} capability="{}"/>)", adds ? "add" : "del",
                               escape_markup(change.attribute("capability")));
    }
    return changes.empty()
               ? ""
               : fmt::format(R"(<qemu:capabilities xmlns:qemu="{}">{}</qemu:capabilities>)", space,
                             changes);
}

} // namespace

Result<std::string> trial_domain(const Definition& definition) {
    const auto document = TRY(xml::parse(definition.xml));
    const xml::Element domain = xml::root_of(document);
    const xml::Element devices = domain.child("devices");
    std::string disks;
    char letter = 'a';
    for (const xml::Element& disk : devices.children("disk")) {
        if (domain::source_of(disk).is_iscsi() && letter <= 'z') {
            disks += trial_disk(disk, definition.identity, letter++);
        }
    }
    if (disks.empty()) {
        return fail(ErrorKind::not_found, "the guest has no iSCSI disk");
    }
    return fmt::format(
        "<domain type=\"{}\"><name>twinsite-look-{}</name><memory "
        "unit=\"MiB\">32</memory><vcpu>1</vcpu><os>{}</os><devices>{}{}<controller "
        "type=\"usb\" model=\"none\"/><memballoon model=\"none\"/></devices>{}</domain>",
        escape_markup(definition.type), escape_markup(definition.identity.name),
        domain.child("os").child("type").dump(), devices.child("emulator").dump(), disks,
        trial_capabilities(domain));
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
                                 return fail(last_error("that host cannot open the disks"));
                             }
                             virDomainDestroy(trial.get());
                             return {};
                         });
}

} // namespace twinsite::hypervisor
