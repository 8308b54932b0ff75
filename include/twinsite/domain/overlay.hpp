// Disks of a guest that runs on copies, and cannot write to the originals. Pure.
#pragma once

#include <twinsite/base/xml_value.hpp>

#include <string>

namespace twinsite::domain {

struct Overlay {
    std::string file; ///< qcow2
    std::string base; ///< is only read, and libvirt leaves its owner alone
    std::string base_format;
};

/// DISK has no source yet. The base is encrypted like ORIGINAL.
void add_overlay(site::Xml& disk, const site::Xml& original, const Overlay& overlay);

/// The file in DRIVE; "" if there is none.
std::string medium_of(const site::Xml& drive);

} // namespace twinsite::domain
