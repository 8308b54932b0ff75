// The domain in which a backup is booted to test it. Pure.
#pragma once

#include <twinsite/site/xml.hpp>

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace twinsite::site {

struct TrialGuest {
    std::string name;
    std::string vm;              ///< whose backup it is
    std::string directory;       ///< of its files
    std::set<std::string> disks; ///< the devices that the backup has: "vda"
    std::int64_t memory_mib = 0;
    bool has_seed_image = false;

    [[nodiscard]] std::string mount_point() const { return directory + "/backup"; }
    [[nodiscard]] std::string base_of(const std::string& device) const {
        return mount_point() + "/" + device + ".img";
    }
    [[nodiscard]] std::string overlay_of(const std::string& device) const {
        return directory + "/" + device + ".qcow2";
    }
    [[nodiscard]] std::string seed_image() const { return directory + "/cidata.iso"; }
    [[nodiscard]] std::string uefi_variables() const { return directory + "/VARS.fd"; }
};

struct TrialDomain {
    Xml domain;                                                ///< without a UUID
    std::vector<std::pair<std::string, std::string>> overlays; ///< device, and format of its base
    bool has_guest_agent = false;
};

/// Takes from SAVED only elements that are known to reach nothing outside the guest. It has no NIC.
TrialDomain trial_domain(const Xml& saved, const TrialGuest& guest);

} // namespace twinsite::site
