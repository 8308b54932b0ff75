#include "cli/disks/subject.hpp"

#include "cli/disks/guests.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::cli {

namespace {

using Disks = std::vector<site::DomainDisk>;

Result<Disks> disks_of_vm(const site::Topology& topology, const std::string& name) {
    const site::Vm* vm = TRY(find_vm(topology, name));
    const site::Xml domain = TRY(read_domain(*vm));
    Disks disks = site::domain_disks(topology, domain);
    for (const site::DomainDisk& disk : disks) {
        if (disk.volume == nullptr || !vm->uses(*disk.lun, *disk.volume)) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} of {} is {}, which is on none of its LUNs", disk.device,
                                    name, disk.place));
        }
    }
    return disks;
}

Result<Disks> disks_of_lun(const site::Topology& topology, const std::string& name) {
    const auto lun = std::ranges::find(topology.luns, name, &site::Lun::name);
    if (lun == topology.luns.end()) {
        return fail(ErrorKind::invalid_config, no_such("LUN", name, {}));
    }
    Disks disks;
    for (const site::Volume& volume : lun->volumes) {
        const std::string place = site::volume_name(*lun, volume);
        disks.push_back({place, place, &*lun, &volume});
    }
    return disks;
}

/// A disk that is not recognized, one of multipath for example, may be anywhere on the VM's LUNs.
bool may_touch(const Disks& of_vm, const Disks& others) {
    return std::ranges::any_of(of_vm, [&](const site::DomainDisk& disk) {
        return disk.volume == nullptr ||
               std::ranges::any_of(others, [&](const auto& other) { return disk.overlaps(other); });
    });
}

} // namespace

Result<std::string> subject_key(const site::Topology& topology, const std::string& word) {
    if ((word.starts_with("vm:") || word.starts_with("lun:")) &&
        word.find('/') == std::string::npos) {
        return word;
    }
    std::vector<std::string> known;
    std::ranges::transform(topology.vms, std::back_inserter(known), &site::Vm::name);
    const bool is_vm = std::ranges::count(known, word) > 0;
    std::ranges::transform(topology.luns, std::back_inserter(known), &site::Lun::name);
    const auto meanings = std::ranges::count(known, word);
    if (meanings == 1) {
        return (is_vm ? "vm:" : "lun:") + word;
    }
    return fail(ErrorKind::invalid_config,
                meanings == 0
                    ? no_such("VM or LUN", word, known)
                    : fmt::format("{0} is a VM and a LUN: write vm:{0} or lun:{0}", word));
}

Result<Subject> find_subject(const site::Topology& topology, const std::string& word) {
    Subject subject;
    subject.key = TRY(subject_key(topology, word));
    const std::string name = subject.key.substr(subject.key.find(':') + 1);
    subject.disks =
        TRY(subject.is_vm() ? disks_of_vm(topology, name) : disks_of_lun(topology, name));
    if (subject.disks.empty()) {
        return fail(ErrorKind::conflict, name + " has no disk");
    }
    for (const site::Vm& vm : topology.vms) {
        if (std::ranges::none_of(subject.disks,
                                 [&](auto& disk) { return vm.uses(*disk.lun, *disk.volume); })) {
            continue;
        }
        site::Xml domain = TRY(read_domain(vm));
        if (may_touch(site::domain_disks(topology, domain), subject.disks)) {
            subject.users.push_back({&vm, std::move(domain)});
        }
    }
    return subject;
}

} // namespace twinsite::cli
