#include <twinsite/base/data_size.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/check_domain.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

/// A volume that a VM may open.
struct Disk {
    const Lun& lun;
    const Volume& volume;

    [[nodiscard]] std::string name() const { return volume_name(lun, volume); }
};

std::vector<Disk> all_disks(const Topology& topology) {
    std::vector<Disk> all;
    for (const Lun& lun : topology.luns) {
        for (const Volume& volume : lun.volumes) {
            all.push_back({lun, volume});
        }
    }
    return all;
}

std::vector<Disk> disks_of(const Topology& topology, const Vm& vm) {
    std::vector<Disk> own;
    for (const Disk& disk : all_disks(topology)) {
        if (vm.uses(disk.lun, disk.volume)) {
            own.push_back(disk);
        }
    }
    return own;
}

/// "iqn.2026-11.example:red/0" is what libvirt and qemu call LUN 0 of that target.
bool is_network_disk_of(const Xml& source, const Disk& disk) {
    const auto& [lun, volume] = disk;
    const Xml* host = source.child("host");
    const std::string port = host == nullptr ? "" : std::string(host->get("port"));
    const auto portals = lun.addresses();
    return source.get("protocol") == "iscsi" &&
           source.get("name") == fmt::format("{}/{}", lun.target.iqn, volume.number) &&
           host != nullptr &&
           std::any_of(portals.begin(), portals.end(),
                       [&](const Address& each) { return host->get("name") == each.ip; }) &&
           (port.empty() || port == "3260");
}

/// What udev calls a LUN on an initiator, or a partition of it: /dev/disk/by-path/
/// ip-10.77.2.101:3260-iscsi-iqn.2026-11.example:red-lun-0-part1, after the adapter's own path.
bool is_session_disk_of(std::string_view device, const Disk& disk) {
    constexpr std::string_view folder = "/dev/disk/by-path/";
    if (!device.starts_with(folder)) {
        return false;
    }
    device.remove_prefix(folder.size());
    if (const std::size_t part = device.rfind("-part");
        part != std::string_view::npos && parse_integer(device.substr(part + 5), 1, 1024)) {
        device = device.substr(0, part);
    }
    const auto& [lun, volume] = disk;
    for (const Address& address : lun.addresses()) {
        for (const std::string& portal : {address.ip, fmt::format("[{}]", address.ip)}) {
            const std::string name =
                fmt::format("ip-{}:3260-iscsi-{}-lun-{}", portal, lun.target.iqn, volume.number);
            if (device == name || device.ends_with("-" + name)) {
                return true;
            }
        }
    }
    return false;
}

/// The mirror's device, by its number or by the name that DRBD's udev rules give it.
bool is_mirror_device_of(std::string_view device, const Disk& disk) {
    const auto& [lun, volume] = disk;
    const std::string by_name = fmt::format("/dev/drbd/by-res/{}", lun.name);
    const bool only = volume.name.empty();
    return device == volume.device || (only && device == by_name) ||
           device == fmt::format("{}/{}", by_name, only ? 0 : volume.number);
}

/// With a target only through it: the mirror's device follows no VM to another host.
bool is_disk_of(const Xml& source, const Disk& disk) {
    return disk.lun.converged()
               ? is_mirror_device_of(source.get("dev"), disk)
               : is_network_disk_of(source, disk) || is_session_disk_of(source.get("dev"), disk);
}

bool is_any_of(const Xml* source, const std::vector<Disk>& disks) {
    return source != nullptr && std::any_of(disks.begin(), disks.end(), [&](const Disk& disk) {
               return is_disk_of(*source, disk);
           });
}

std::string describe(const Xml* source) {
    if (source == nullptr) {
        return "a disk without source";
    }
    for (const char* attribute : {"name", "dev", "file", "dir", "volume"}) {
        if (source->has(attribute)) {
            return fmt::format("\"{}\"", printable(source->get(attribute), 120));
        }
    }
    return "a disk of an unknown kind";
}

Result<std::uint64_t> bytes_of(const Xml* element) {
    return element == nullptr ? Result<std::uint64_t>(0)
                              : parse_data_size(element->text, element->get("unit"));
}

/// Rounded up: what the VM may use.
std::uint64_t mib(std::uint64_t bytes) {
    constexpr std::uint64_t one = 1024ULL * 1024;
    return (bytes + one - 1) / one;
}

void check_memory(const Vm& vm, const Xml& domain, std::vector<Finding>& findings) {
    const Xml* current_element = domain.child("currentMemory");
    const auto most = bytes_of(domain.child("memory"));
    const auto current = current_element == nullptr ? most : bytes_of(current_element);
    if (!most || !current) {
        findings.push_back({"vm-config-missing", Severity::error, vm.config,
                            fmt::format("libvirt refuses the domain XML of {}: {}: {}", vm.name,
                                        most ? "<currentMemory>" : "<memory>",
                                        (most ? current : most).error().message),
                            "Write a whole number, with unit='MiB' for example."});
        return;
    }
    const Xml* devices = domain.child("devices");
    const Xml* balloon = devices == nullptr ? nullptr : devices->child("memballoon");
    const bool can_balloon = balloon == nullptr || balloon->get("model") != "none";
    if (can_balloon && *current < *most) {
        findings.push_back(
            {"balloon-enabled", Severity::warning, vm.config,
             fmt::format("{} starts with {} MiB and may grow to {} MiB: a host that looks free may "
                         "not be when it is needed",
                         vm.name, mib(*current), mib(*most)),
             "Make <currentMemory> equal to <memory>, or set <memballoon model='none'/>."});
    }
    if (vm.memory_mib > 0 && mib(*most) > static_cast<std::uint64_t>(vm.memory_mib)) {
        findings.push_back({"balloon-enabled", Severity::warning, vm.config,
                            fmt::format("{} may use {} MiB, but the topology counts {} MiB",
                                        vm.name, mib(*most), vm.memory_mib),
                            fmt::format("Write \"memory_mib\": {} for it.", mib(*most))});
    }
}

/// The disk whose device a VM opens on its own host though it has a target.
const Disk* bypassed_target(const Xml* source, const std::vector<Disk>& disks) {
    const auto found = std::find_if(disks.begin(), disks.end(), [&](const Disk& disk) {
        return source != nullptr && !disk.lun.converged() &&
               is_mirror_device_of(source->get("dev"), disk);
    });
    return found == disks.end() ? nullptr : &*found;
}

Finding wrong_disk(const Topology& topology, const Vm& vm, const Xml* source) {
    const auto own = disks_of(topology, vm);
    if (const Disk* disk = bypassed_target(source, own)) {
        return {"vm-disk-not-on-lun", Severity::error, vm.config,
                fmt::format("{} opens {}, the mirror's device of {}, past its target: it runs on "
                            "one host only, and keeps the mirror from being demoted",
                            vm.name, describe(source), disk->name()),
                fmt::format("Use the target: <source protocol='iscsi' name='{}/{}'><host "
                            "name='{}'/></source>.",
                            disk->lun.target.iqn, disk->volume.number, disk->lun.address.ip)};
    }
    for (const Disk& disk : all_disks(topology)) {
        const bool same_lun =
            std::find(vm.luns.begin(), vm.luns.end(), disk.lun.name) != vm.luns.end();
        if (source != nullptr && same_lun && is_disk_of(*source, disk)) {
            return {
                "vm-disk-not-on-lun", Severity::error, vm.config,
                fmt::format("{} opens {}, but the topology gives it {}: two guests that write "
                            "to one disk destroy what is on it",
                            vm.name, disk.name(), join(vm.disks(), ", ")),
                fmt::format("Correct the disk, or add \"{}\" to the VM's \"luns\".", disk.name())};
        }
    }
    return {"vm-disk-not-on-lun", Severity::error, vm.config,
            fmt::format("{} has a disk on {}, which is none of its LUNs ({}): it does not survive "
                        "its host, and site affinity does not cover it",
                        vm.name, describe(source), join(vm.disks(), ", ")),
            "Put the disk on one of the VM's LUNs, or add the LUN to the topology."};
}

Finding unsafe(const Vm& vm, Severity severity, std::string problem, std::string remedy) {
    Finding finding{"vm-disk-unsafe", Severity::error, vm.config, std::move(problem),
                    std::move(remedy)};
    finding.severity = severity;
    return finding;
}

/// <driver cache= error_policy= rerror_policy=> of one disk; libvirt's "Hard drives" page.
void check_driver(const Vm& vm, const Xml& disk, std::vector<Finding>& findings) {
    const Xml* driver = disk.child("driver");
    if (driver == nullptr) {
        return;
    }
    const std::string name = describe(disk.child("source"));
    if (driver->get("cache") == "unsafe") {
        findings.push_back(
            unsafe(vm, Severity::error,
                   fmt::format("{} has cache='unsafe' on {}: it is told that its data are on disk "
                               "while they are in its host's memory, and loses them with the host",
                               vm.name, name),
                   "Write cache='none'."));
    }
    for (const char* policy : {"error_policy", "rerror_policy"}) {
        const std::string_view value = driver->get(policy);
        if (value == "ignore") {
            findings.push_back(
                unsafe(vm, Severity::error,
                       fmt::format("{} has {}='ignore' on {}: what it writes or reads while its "
                                   "LUN moves is lost, and it does not learn of it",
                                   vm.name, policy, name),
                       fmt::format("Write {}='stop': the VM agent lets it go on.", policy)));
        } else if (value == "report" || value == "enospace") {
            findings.push_back(
                unsafe(vm, Severity::warning,
                       fmt::format("{} has {}='{}' on {}: an outage of its LUN reaches it as an "
                                   "I/O error, and most file systems can then only be read",
                                   vm.name, policy, value, name),
                       fmt::format("Write {}='stop': the VM agent lets it go on.", policy)));
        }
    }
}

bool is_data_disk(const Xml& disk) {
    const std::string_view device = disk.get("device");
    // A CD or floppy drive holds no data of the VM.
    return disk.name == "disk" && (device.empty() || device == "disk" || device == "lun");
}

/// That of a partition is counted from a place which the XML does not tell.
void take_slice(const Xml& source, DomainDisk& disk) {
    const Xml* slices = source.child("slices");
    const Xml* slice = slices == nullptr ? nullptr : slices->child("slice");
    if (slice == nullptr || source.get("dev").find("-part") != std::string_view::npos) {
        return;
    }
    const auto offset = parse_data_size(slice->get("offset"), "b");
    const auto size = parse_data_size(slice->get("size"), "b");
    if (offset && size && *size > 0) {
        disk.offset = static_cast<std::int64_t>(*offset);
        disk.bytes = static_cast<std::int64_t>(*size);
    }
}

} // namespace

std::string volume_name(const Lun& lun, const Volume& volume) {
    return volume.name.empty() ? lun.name : fmt::format("{}/{}", lun.name, volume.name);
}

bool DomainDisk::overlaps(const DomainDisk& other) const {
    return volume != nullptr && volume == other.volume &&
           (bytes == 0 || other.bytes == 0 ||
            (offset < other.offset + other.bytes && other.offset < offset + bytes));
}

std::vector<DomainDisk> domain_disks(const Topology& topology, const Xml& domain) {
    std::vector<DomainDisk> found;
    const auto known = all_disks(topology);
    const Xml* devices = domain.child("devices");
    for (const Xml& element : devices == nullptr ? std::vector<Xml>{} : devices->children) {
        const Xml* source = element.child("source");
        const Xml* target = element.child("target");
        if (!is_data_disk(element) || source == nullptr || target == nullptr) {
            continue;
        }
        DomainDisk disk{std::string(target->get("dev")), describe(source)};
        for (const Disk& each : known) {
            if (is_disk_of(*source, each)) {
                disk = {disk.device, each.name(), &each.lun, &each.volume};
            }
        }
        take_slice(*source, disk);
        found.push_back(std::move(disk));
    }
    return found;
}

std::vector<Finding> check_initiator(const Topology& topology, const Vm& vm, const Xml& domain,
                                     const InitiatorTimeouts& timeout) {
    std::vector<Finding> findings;
    const Xml* devices = domain.child("devices");
    const std::int64_t needed = longest_takeover_s(topology);
    const auto disks = disks_of(topology, vm);
    for (const Lun& lun : topology.luns) {
        const auto opens = [&](const Xml& element) {
            const Xml* source = element.child("source");
            return is_data_disk(element) && source != nullptr &&
                   std::any_of(disks.begin(), disks.end(), [&](const Disk& disk) {
                       return &disk.lun == &lun && is_session_disk_of(source->get("dev"), disk);
                   });
        };
        if (devices == nullptr || lun.converged() ||
            std::none_of(devices->children.begin(), devices->children.end(), opens)) {
            continue;
        }
        const auto session = timeout.by_target.find(lun.target.iqn);
        const std::int64_t waits =
            session == timeout.by_target.end() ? timeout.configured_s : session->second;
        if (waits >= 0 && waits < needed) {
            findings.push_back(unsafe(
                vm, Severity::error,
                fmt::format("{} uses {} through the kernel's initiator, which fails its writes "
                            "after {} s (replacement_timeout); a LUN may need {} s to move",
                            vm.name, lun.name, waits, needed),
                fmt::format("Write \"node.session.timeo.replacement_timeout = {}\" into "
                            "/etc/iscsi/iscsid.conf on every host, and log in anew; -1 waits for "
                            "ever.",
                            std::max<std::int64_t>(needed, 300))));
        }
    }
    return findings;
}

std::vector<Finding> check_domain(const Topology& topology, const Vm& vm, const Xml& domain) {
    std::vector<Finding> findings;
    const auto own = disks_of(topology, vm);
    const Xml* devices = domain.child("devices");
    for (const Xml& disk : devices == nullptr ? std::vector<Xml>{} : devices->children) {
        if (!is_data_disk(disk)) {
            continue;
        }
        check_driver(vm, disk, findings);
        const Xml* source = disk.child("source");
        if (!is_any_of(source, own)) {
            findings.push_back(wrong_disk(topology, vm, source));
        }
    }
    check_memory(vm, domain, findings);
    return findings;
}

std::vector<std::string> whole_disks_on(const Lun& lun, const Volume& volume, const Xml& domain) {
    std::vector<std::string> names;
    const Xml* devices = domain.child("devices");
    for (const Xml& disk : devices == nullptr ? std::vector<Xml>{} : devices->children) {
        const Xml* source = disk.child("source");
        const Xml* target = disk.child("target");
        if (is_data_disk(disk) && source != nullptr && target != nullptr &&
            source->child("slices") == nullptr && is_disk_of(*source, {lun, volume})) {
            names.emplace_back(target->get("dev"));
        }
    }
    return names;
}

std::int64_t most_memory_mib(const Xml& domain) {
    return static_cast<std::int64_t>(mib(bytes_of(domain.child("memory")).value_or(0)));
}

std::int64_t cpus_of(const Xml& domain) {
    const Xml* cpus = domain.child("vcpu");
    return cpus == nullptr ? 0 : parse_integer(trim(cpus->text), 1, 65536).value_or(0);
}

} // namespace twinsite::site
