// Turns the options of `vm set` into a new domain XML. On a resumed run, it may already have them.
#include "lib/operations/provision/vm_change.hpp"

#include "lib/operations/networks/network_hosts.hpp"
#include "lib/operations/storage/driver.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/operations/disks/unused.hpp>
#include <twinsite/site/domain.hpp>
#include <twinsite/site/domain_edit.hpp>
#include <twinsite/site/firmware_state.hpp>
#include <twinsite/site/hardware_edit.hpp>
#include <twinsite/site/rate_limits.hpp>
#include <twinsite/site/xen.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

struct NicOption {
    std::string bridge;
    std::string mac{};
    std::string model{};
};

Result<NicOption> parse_nic_option(const std::string& text) {
    NicOption nic{text.substr(0, text.find(','))};
    const std::vector<std::string> models{"virtio", "e1000e", "e1000", "vmxnet3", "rtl8139"};
    for (const std::string& part : split(text.substr(nic.bridge.size()), ",")) {
        const std::string value = part.substr(part.find('=') + 1);
        if (part.starts_with("mac=")) {
            nic.mac = TRY(or_bad_request(site::parse_mac(value)));
        } else if (!part.starts_with("model=")) {
            return bad_request(fmt::format(
                "\"{}\" is not of the form BRIDGE[,mac=MAC][,model=MODEL]", printable(text)));
        } else if (std::ranges::count(models, value) == 0) {
            return bad_request(no_such("NIC model", value, models));
        } else {
            nic.model = value;
        }
    }
    return nic;
}

class HardwareEditor {
public:
    HardwareEditor(Environment& env, VmChange& change)
        : env_(env)
        , change_(change) {}

    Status remove_disk(const std::string& word) {
        auto disks = site::domain_disks(change_.storage, domain_);
        std::ranges::move(site::domain_disks(change_.storage, change_.live),
                          std::back_inserter(disks));
        const auto known = names_of("disk");
        std::erase_if(disks, [&](auto& each) { return each.device != word && each.place != word; });
        if (std::ranges::any_of(disks, site::is_firmware_volume)) {
            return bad_request(word +
                               " holds the UEFI variables and TPM state, and cannot be removed");
        }
        const std::string place = choose(disks.empty() ? word : disks.front().place);
        if (disks.empty() && !repeats_choice_ &&
            std::ranges::count(change_.vm.disks(), word) == 0) {
            return bad_request(no_such("disk", word, known));
        }
        for (const site::DomainDisk& disk : disks) {
            if (disk.place == place) {
                site::remove_hardware(domain_, "disk", disk.device);
                change_.goal.requested.emplace("disk", disk.device);
            }
        }
        change_.detached.push_back(place);
        return {};
    }

    Status add_disk(const std::string& word) {
        const bool is_size =
            word.find_first_of("0123456789") == 0 && !find_disk(change_.storage, word);
        const std::string name = TRY(is_size ? create_disk(word) : choose(word));
        const NamedDisk disk = TRY(find_disk(change_.storage, name));
        const std::string place = name_of(disk);
        TRY(check_attachable(disk, place));
        TRY(is_size ? Status() : adopt_disk(disk));
        auto present = site::domain_disks(change_.storage, domain_);
        std::erase_if(present, [&](auto& each) { return each.place != place || each.bytes > 0; });
        const std::string device =
            present.empty() ? add_named_disk(domain_, change_.live, change_.storage, disk)
                            : present.front().device;
        const auto open = site::domain_disks(change_.storage, change_.live);
        if (std::ranges::any_of(
                open, [&](auto& each) { return each.place == place && each.device != device; })) {
            return fail(
                ErrorKind::conflict,
                fmt::format("the running VM has {} under another name; restart it first", place));
        }
        change_.goal.requested.emplace("disk", device);
        change_.attached.push_back(place);
        return {};
    }

    Status remove_nic(const std::string& word) {
        const std::string mac = choose(TRY(or_bad_request(site::parse_mac(word))));
        if (site::find_hardware(domain_, "nic", mac) == nullptr &&
            site::find_hardware(change_.live, "nic", mac) == nullptr && !repeats_choice_) {
            return bad_request(no_such("NIC", mac, names_of("nic")));
        }
        site::remove_hardware(domain_, "nic", mac);
        return claim("nic", mac);
    }

    Status set_nic(const std::string& word) {
        const std::size_t equals = word.find('=');
        if (equals == std::string::npos) {
            return bad_request(
                fmt::format("\"{}\" is not of the form MAC=BRIDGE", printable(word)));
        }
        const std::string mac = TRY(or_bad_request(site::parse_mac(word.substr(0, equals))));
        change_.bridges.push_back(bridge_called(change_.storage, word.substr(equals + 1)));
        TRY(or_bad_request(site::connect_nic(domain_, mac, change_.bridges.back())));
        return claim("nic", mac);
    }

    Status set_network(const std::string& word) {
        const std::size_t equals = word.find('=');
        const auto nics = names_of("nic");
        TRY(bridge_of_network(change_.storage, word.substr(equals + 1)).map([](const auto&) {}));
        if (equals == std::string::npos && nics.size() != 1) {
            return bad_request(fmt::format("{} has {} NICs; use --network MAC={} or --add-nic",
                                           change_.vm.name, nics.size(), word));
        }
        return set_nic(equals == std::string::npos ? nics.front() + "=" + word : word);
    }

    Status limit_disk_rate(const std::string& word) { return limit(site::disk_rate, word); }
    Status limit_disk_iops(const std::string& word) { return limit(site::disk_iops, word); }
    Status limit_nic_rate(const std::string& word) { return limit(site::nic_rate, word); }

    Status add_nic(const std::string& word) {
        NicOption nic = TRY(parse_nic_option(word));
        nic.bridge = bridge_called(change_.storage, nic.bridge);
        const std::string mac = choose(nic.mac.empty() ? site::random_mac(system_random) : nic.mac);
        if (site::find_hardware(domain_, "nic", mac) == nullptr) {
            site::add_nic(domain_, nic.bridge, mac, nic.model);
        } else if (!repeats_choice_) {
            return bad_request(fmt::format("{} already has the NIC {}; change it with --set-nic",
                                           change_.vm.name, mac));
        }
        change_.bridges.push_back(nic.bridge);
        return claim("nic", mac);
    }

    Status eject(const std::string& word) {
        TRY(word == "all" ? Status() : check_drive(word));
        for (const std::string& drive :
             word == "all" ? site::cd_drives(domain_, change_.vm.name) : std::vector{word}) {
            site::set_medium(domain_, drive, "");
            change_.goal.requested.emplace("cdrom", drive);
        }
        return {};
    }

    Status insert(const std::string& word) {
        const std::size_t end = word.find_first_not_of("abcdefghijklmnopqrstuvwxyz");
        const bool named = end != std::string::npos && word[end] == '=';
        const std::string drive = named ? word.substr(0, end) : next_drive();
        TRY(check_drive(drive));
        change_.isos.push_back(
            TRY(or_bad_request(inspect_iso(env_, word.substr(named ? end + 1 : 0)))));
        use_in_place(change_.isos.back(), change_.storage, change_.vm.luns);
        site::set_medium(domain_, drive, change_.isos.back().path);
        return claim("cdrom", drive);
    }

private:
    static std::string choice_key(std::size_t number) { return fmt::format("hardware {}", number); }

    Status limit(const site::RateLimit& kind, const std::string& word) {
        const std::size_t equals = word.find('=');
        const std::int64_t value = TRY(or_bad_request(parse_limit(kind, word.substr(equals + 1))));
        std::vector<std::string> devices = names_of(kind.device);
        if (equals != std::string::npos) {
            const std::string name = word.substr(0, equals);
            const std::string device = kind.device == "nic" ? site::canonical_mac(name) : name;
            if (std::ranges::count(devices, device) == 0) {
                return bad_request(no_such(kind.device, name, devices));
            }
            devices = {device};
        }
        if (change_.storage.xen() || devices.empty()) {
            return bad_request(
                fmt::format("--{} needs a KVM guest with a {}", kind.name, kind.device));
        }
        for (const std::string& device : devices) {
            site::set_limit(domain_, kind, device, value);
            change_.goal.requested.emplace(kind.name, device);
        }
        return {};
    }

    /// PROPOSAL, unless an unfinished run has chosen otherwise at this point.
    std::string choose(const std::string& proposal) {
        const std::string key = choice_key(change_.choices.size());
        const std::string earlier = env_.checkpoint.get(key);
        repeats_choice_ = !earlier.empty();
        return change_.choices[key] = repeats_choice_ ? earlier : proposal;
    }

    Status claim(const char* kind, const std::string& device) {
        change_.goal.requested.emplace(kind, device);
        return claimed_.insert(device).second
                   ? Status()
                   : bad_request(device + " is changed by more than one option");
    }

    [[nodiscard]] std::vector<std::string> names_of(std::string_view kind) const {
        std::vector<std::string> names;
        for (const site::HardwareItem& item : site::hardware_of(change_.storage, domain_)) {
            if (item.kind == kind) {
                names.push_back(item.device);
            }
        }
        return names;
    }

    [[nodiscard]] Status check_drive(const std::string& drive) const {
        return site::find_hardware(domain_, "cdrom", drive) != nullptr
                   ? Status()
                   : bad_request(no_such("CD-ROM drive", drive, names_of("cdrom")));
    }

    std::string next_drive() {
        for (const std::string& drive : site::cd_drives(domain_, change_.vm.name)) {
            if (!claimed_.contains(drive)) {
                return drive;
            }
        }
        return site::add_cd_drive(domain_, change_.live);
    }

    Result<std::string> create_disk(const std::string& size) {
        const std::int64_t mib = TRY(or_bad_request(parse_disk_mib(size)));
        const site::Vm& vm = change_.vm;
        const std::string lun =
            TRY(or_bad_request(lun_for_new_disks(change_.storage, vm.home, vm.luns.front())));
        const DiskDriver& driver = driver_of(change_.storage, lun);
        std::string unused;
        for (int number = 2; unused.empty(); ++number) {
            unused = additional_disk_name(change_.storage, lun, vm.name, number);
            if (std::ranges::count(change_.attached, unused) > 0 ||
                TRY(driver.exists(env_, change_.storage, unused))) {
                unused.clear();
            }
        }
        std::string name = choose(unused);
        // A new volume is assigned in the same step, so this one was created by another command.
        if (const auto taken = find_disk(change_.storage, name);
            taken && !vm.uses(*taken->lun, *taken->volume)) {
            name = change_.choices[choice_key(change_.choices.size() - 1)] = unused;
        }
        const bool was_known = find_disk(change_.storage, name).has_value();
        const Edit edit = TRY(driver.adding(change_.storage, name, mib));
        change_.add_volumes = in_sequence({change_.add_volumes, edit});
        change_.storage = TRY(or_bad_request(edit_topology(env_, change_.add_volumes))).topology;
        const NamedDisk disk = TRY(find_disk(change_.storage, name));
        if (!was_known || !driver.is_listed(disk)) {
            change_.disk_steps.append(
                TRY(driver.plan_creation(env_, disk, mib << 20, "--add-disk")));
        }
        if (driver.is_listed(disk)) {
            change_.new_volumes.push_back(name);
        }
        return name;
    }

    Status adopt_disk(const NamedDisk& disk) {
        const DiskDriver& driver = driver_of(disk.lun);
        if (std::ranges::count(change_.new_volumes, name_of(disk)) > 0) {
            return {};
        }
        change_.disk_steps.append(TRY(driver.plan_use(env_, change_.storage, disk, "qcow2")));
        // admit_domain() refuses an unlisted disk that another VM has.
        if (driver.is_listed(disk) && !change_.vm.uses(*disk.lun, *disk.volume)) {
            TRY(prove_unused(env_, change_.storage, {disk}));
        }
        return driver.check_exported(env_, disk, change_.vm.name, false);
    }

    [[nodiscard]] Status check_attachable(const NamedDisk& disk, const std::string& place) const {
        TRY(check_not_grant_volume(disk));
        if (std::ranges::count(change_.detached, place) > 0) {
            return bad_request(place + " is both removed and added");
        }
        if (std::ranges::count(disk.lun->target.external_volumes, disk.volume->name) > 0) {
            return fail(ErrorKind::conflict,
                        place + " is open to external initiators; add it to the domain XML as "
                                "<shareable/>");
        }
        return {};
    }

    Environment& env_;
    VmChange& change_;
    site::Xml& domain_ = change_.goal.domain;
    std::set<std::string> claimed_;
    bool repeats_choice_ = false; ///< in the last call of choose()
};

} // namespace

Status design_vm_change(Environment& env, const SetVmRequest& request, VmChange& change) {
    site::Xml& domain = change.goal.domain = change.file.domain;
    site::adopt_macs(domain, change.live);
    TRY(or_bad_request(site::resize(domain, request.size)));
    if (request.size.memory_mib > 0) {
        change.goal.requested.emplace("memory", "");
    }
    if (request.size.cpus > 0) {
        change.goal.requested.emplace("cpus", "");
    }
    HardwareEditor editor(env, change);
    bool any = request.size.max_memory_mib > 0 || request.size.max_cpus > 0;
    for (const auto& [words, edit] :
         {std::pair{&request.remove_disks, &HardwareEditor::remove_disk},
          {&request.add_disks, &HardwareEditor::add_disk},
          {&request.remove_nics, &HardwareEditor::remove_nic},
          {&request.set_nics, &HardwareEditor::set_nic},
          {&request.networks, &HardwareEditor::set_network},
          {&request.add_nics, &HardwareEditor::add_nic},
          {&request.disk_rates, &HardwareEditor::limit_disk_rate},
          {&request.disk_iops, &HardwareEditor::limit_disk_iops},
          {&request.nic_rates, &HardwareEditor::limit_nic_rate},
          {&request.eject, &HardwareEditor::eject},
          {&request.cdroms, &HardwareEditor::insert}}) {
        for (const std::string& word : *words) {
            TRY((editor.*edit)(word));
            any = true;
        }
    }
    if (!change.bridges.empty()) {
        const auto found = TRY(add_virtual_ports(env, change.storage, domain));
        std::erase_if(change.bridges, [&](const auto& bridge) { return found.contains(bridge); });
    }
    site::adapt_to_xen(domain);
    if (!any && change.goal.requested.empty()) {
        return bad_request("specify what to change, such as --memory, --cpus or --add-disk");
    }
    if (!change.detached.empty() && site::guest_disks(change.storage, domain).empty()) {
        return bad_request(fmt::format(
            "{0} would have no disk left; to remove the VM, use \"twinsite vm remove {0}\"",
            change.vm.name));
    }
    return {};
}

} // namespace twinsite::operations
