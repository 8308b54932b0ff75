#include "lib/hypervisor/resource_mark.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/domain/source.hpp>
#include <twinsite/hypervisor/definition.hpp>
#include <twinsite/initiator/connection.hpp>
#include <twinsite/xml/firmware_disk.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::hypervisor {

namespace {

constexpr std::size_t name_limit = 255;

Result<std::string> read_name(const xml::Element& domain) {
    const std::string name = domain.child("name").text();
    if (name.empty()) {
        return fail(ErrorKind::invalid_config, "the domain has no <name>");
    }
    const bool odd = std::any_of(name.begin(), name.end(), [](char c) {
        return c == '/' || static_cast<unsigned char>(c) < 0x20 || c == 0x7f;
    });
    if (odd || name.size() > name_limit || name == "." || name == "..") {
        return fail(ErrorKind::invalid_config,
                    fmt::format("\"{}\" is not a valid domain name", printable(name)));
    }
    return name;
}

/// libvirt takes a UUID with or without dashes and blanks; it is kept as libvirt prints it.
Result<std::string> read_uuid(const xml::Element& domain) {
    const std::string text = domain.child("uuid").text();
    std::string digits;
    for (const char c : to_lower(text)) {
        if ((c >= '0' && c <= '9') || (c >= 'a' && c <= 'f')) {
            digits += c;
        } else if (c != '-' && c != ' ') {
            digits.clear();
            break;
        }
    }
    if (text.empty()) {
        return std::string();
    }
    if (digits.size() != 32) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("\"{}\" is not a UUID", printable(text)));
    }
    for (const std::size_t at : {20U, 16U, 12U, 8U}) {
        digits.insert(at, 1, '-');
    }
    return digits;
}

/// Zero when there is no <memory>: containers may have none.
Result<std::uint64_t> read_memory_kib(const xml::Element& domain) {
    const xml::Element memory = domain.child("memory");
    if (!memory) {
        return 0;
    }
    const auto bytes = parse_data_size(memory.text(), memory.attribute("unit"));
    if (!bytes) {
        return fail(bytes.error().in("<memory>"));
    }
    return *bytes / 1024;
}

DiskKind disk_kind(const domain::Source& source) {
    if (source.type == "network") {
        return source.is_iscsi() ? DiskKind::iscsi : DiskKind::network;
    }
    if (source.type == "file") {
        return DiskKind::file;
    }
    if (source.type == "block") {
        return DiskKind::block;
    }
    return source.type == "volume" ? DiskKind::volume : DiskKind::other;
}

std::vector<Host> read_hosts(const domain::Source& source) {
    std::vector<Host> hosts;
    for (const domain::Server& host : source.servers) {
        const auto port = parse_integer(host.port, 1, 65535);
        if (!host.name.empty()) {
            hosts.push_back({host.name, static_cast<std::uint16_t>(port.value_or(0))});
        }
    }
    return hosts;
}

/// Servers behind different sockets may well export the same name.
std::string network_name(const domain::Source& source) {
    const std::string socket = source.server().socket;
    return source.name + (socket.empty() ? "" : "@" + socket);
}

std::string source_name(const domain::Source& source) {
    switch (disk_kind(source)) {
    case DiskKind::iscsi:
    case DiskKind::network:
        return network_name(source);
    case DiskKind::file:
        return source.file;
    case DiskKind::block:
        return source.device;
    case DiskKind::volume:
        return source.volume.empty() ? std::string()
                                     : fmt::format("{}/{}", source.pool, source.volume);
    case DiskKind::other:
        for (const std::string* place :
             {&source.socket, &source.device, &source.directory, &source.nvme_namespace}) {
            if (!place->empty()) {
                return *place;
            }
        }
        return {};
    }
    return {};
}

Disk read_disk(const xml::Element& element) {
    const domain::Source source = domain::source_of(element);
    const std::string device = element.attribute("device");
    Disk disk{.kind = disk_kind(source),
              .target = element.child("target").attribute("dev"),
              .protocol = source.protocol,
              .removable = device == "cdrom" || device == "floppy",
              .transient = static_cast<bool>(element.child("transient"))};
    disk.source = source_name(source);
    disk.hosts = read_hosts(source);
    // An empty drive is written with an empty source, or with none; libvirt takes both.
    if (disk.source.empty() && disk.hosts.empty()) {
        disk.kind = DiskKind::other;
        return disk;
    }
    std::ranges::transform(domain::backing_chain(element), std::back_inserter(disk.backing),
                           source_name);
    std::erase(disk.backing, "");
    disk.initiator = source.initiator;
    disk.authenticated = source.authenticated;
    disk.optional = source.startup_policy == "optional" || source.startup_policy == "requisite";
    disk.read_only = element.child("readonly") || device == "cdrom";
    disk.shareable = static_cast<bool>(element.child("shareable"));
    const domain::Slice slice = source.slice().value_or(domain::Slice());
    disk.slice_offset = static_cast<std::uint64_t>(slice.offset);
    disk.slice_size = static_cast<std::uint64_t>(slice.bytes);
    return disk;
}

bool overlap(const Disk& a, const Disk& b) {
    const auto end = [](const Disk& disk) {
        return disk.slice_size == 0 ? UINT64_MAX : disk.slice_offset + disk.slice_size;
    };
    return a.slice_offset < end(b) && b.slice_offset < end(a);
}

/// A second way to the same bytes would corrupt them.
Status check_disks(const std::vector<Disk>& disks) {
    std::set<std::string> targets;
    for (auto disk = disks.begin(); disk != disks.end(); ++disk) {
        if (!disk->target.empty() && !targets.insert(disk->target).second) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("two disks have the target {}", printable(disk->target)));
        }
        for (auto other = disks.begin(); other != disk; ++other) {
            const bool same = disk->kind != DiskKind::other && !disk->source.empty() &&
                              disk->kind == other->kind && disk->source == other->source &&
                              disk->hosts == other->hosts && overlap(*disk, *other);
            const bool harmless =
                (disk->read_only && other->read_only) || (disk->shareable && other->shareable);
            if (same && !harmless) {
                return fail(ErrorKind::invalid_config,
                            fmt::format("the disks {} and {} use the same storage ({})",
                                        printable(other->target), printable(disk->target),
                                        printable(disk->source)));
            }
        }
    }
    return {};
}

std::string interface_source(const std::string& kind, const domain::Uplink& uplink) {
    if (kind == "bridge") {
        return uplink.bridge;
    }
    return kind == "network" ? uplink.network : uplink.device;
}

void read_devices(const xml::Element& devices, Definition& definition) {
    for (const xml::Element& disk : devices.children("disk")) {
        definition.disks.push_back(read_disk(disk));
    }
    for (const xml::Element& interface : devices.children("interface")) {
        const std::string kind = interface.attribute("type");
        definition.interfaces.push_back(
            {.kind = kind,
             .source = interface_source(kind, domain::uplink_of(interface)),
             .virtual_port = static_cast<bool>(interface.child("virtualport"))});
    }
    for (const xml::Element& channel : devices.children("channel")) {
        const xml::Element target = channel.child("target");
        if (target.attribute("name") == "org.qemu.guest_agent.0") {
            definition.guest_agent = true;
            definition.agent_away = target.attribute("state") == "disconnected";
        }
    }
    const xml::Element balloon = devices.child("memballoon");
    definition.balloon = balloon && balloon.attribute("model") != "none";
}

/// Where libvirt keeps them when the XML does not say (libvirt, qemu_conf.c).
std::vector<std::string> read_state_paths(const xml::Element& domain) {
    std::vector<std::string> paths;
    const xml::Element system = domain.child("os");
    const xml::Element nvram = system.child("nvram");
    const bool firmware = system.attribute("firmware") == "efi" ||
                          system.child("loader").attribute("type") == "pflash";
    if (const std::string path = domain::nvram_file(domain); !path.empty()) {
        paths.push_back(path);
    } else if (firmware && !domain::source_of(nvram).present) {
        paths.emplace_back("/var/lib/libvirt/qemu/nvram");
    }
    for (const xml::Element& tpm : domain.child("devices").children("tpm")) {
        if (tpm.child("backend").attribute("type") == "emulator") {
            paths.emplace_back("/var/lib/libvirt/swtpm");
        }
    }
    return paths;
}

Result<DomainIdentity> read_identity(const xml::Element& domain) {
    if (!domain.is("domain")) {
        return fail(ErrorKind::invalid_config, "the root of the XML is not <domain>");
    }
    auto name = TRY(read_name(domain));
    auto uuid = TRY(read_uuid(domain));
    return DomainIdentity{.name = std::move(name), .uuid = std::move(uuid)};
}

} // namespace

Result<DomainIdentity> parse_identity(std::string_view xml) {
    const auto document = xml::parse(xml);
    if (document) {
        return read_identity(xml::root_of(*document));
    }
    const auto fragment = xml::parse_fragment(xml);
    auto identity = fragment ? read_identity(xml::root_of(*fragment)) : fail(document.error());
    if (identity && identity->uuid.empty()) {
        return fail(document.error());
    }
    return identity;
}

std::string usual_initiator(const DomainIdentity& identity) {
    return initiator::qemu_default_name(identity.uuid, identity.name);
}

bool share_storage(const Definition& a, const Definition& b) {
    return std::any_of(a.disks.begin(), a.disks.end(), [&](const Disk& mine) {
        return !mine.source.empty() && !mine.read_only &&
               std::any_of(b.disks.begin(), b.disks.end(),
                           [&](const Disk& other) { return mine.source == other.source; });
    });
}

Result<Definition> parse_definition(std::string_view xml) {
    constexpr std::size_t limit = 4UL * 1024UL * 1024UL; // VIR_NET_MESSAGE_STRING_MAX of libvirt
    if (xml.size() > limit) {
        return fail(ErrorKind::invalid_config, "the XML is too large: libvirt's limit is 4 MiB");
    }
    const auto document = TRY(xml::parse(xml));
    const xml::Element domain = xml::root_of(document);
    auto identity = TRY(read_identity(domain));
    const auto memory = TRY(read_memory_kib(domain));
    Definition definition{.identity = std::move(identity),
                          .type = domain.attribute("type"),
                          .memory_kib = memory,
                          .vcpus = static_cast<unsigned>(
                              parse_integer(domain.child("vcpu").text(), 1, 65535).value_or(1)),
                          .xml = std::string(xml)};
    if (definition.type.empty()) {
        return fail(ErrorKind::invalid_config, "<domain> has no type attribute");
    }
    definition.huge_pages = static_cast<bool>(domain.child("memoryBacking").child("hugepages"));
    read_devices(domain.child("devices"), definition);
    if (const xml::Element volume = xml::firmware_disk(domain)) {
        definition.disks.push_back(read_disk(volume));
        definition.disks.back().target = firmware_state::device;
    } else {
        definition.state_paths = read_state_paths(domain);
    }
    definition.started_with = started_disks(domain);
    TRY(check_disks(definition.disks));
    return definition;
}

} // namespace twinsite::hypervisor
