// What each kind of storage can do, and how a domain refers to it. Pure.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

#include <array>
#include <string_view>

namespace twinsite::site {

/// Code outside the drivers asks for one of these instead of testing the kind.
struct Capabilities {
    std::string_view kind;   ///< its name in the manual and in JSON
    std::string_view access; ///< how hosts reach it, for a sentence
    /// One promoted replica serves all hosts. Otherwise a VM needs a replica on its own host.
    bool fails_over = false;
    /// A target exports its volumes, so it can issue grants and serve external clients.
    bool iscsi = false;
    /// Each host has a path to both storage nodes, and reports the state of its paths.
    bool several_paths = false;
    /// Disks are files in one file system, and the topology does not list them.
    bool image_files = false;
    /// Guests open a block device of their host, which QEMU may zero before it copies to it.
    bool block_device = false;
    /// Several VMs can use one disk.
    bool shared_disks = false;
    /// A host's page cache could write to it after the VM has restarted elsewhere.
    bool needs_direct_io = false;
};

const Capabilities& capabilities_of(const Lun& lun);
std::array<Capabilities, 4> all_capabilities();

bool any_lun_has(const Topology& topology, bool Capabilities::*capability);

// In these, FILE is an image on a LUN with image files, and empty otherwise.

/// DISK, a <disk>, refers to all of that storage from now on. It logs in as before.
void set_disk_source(Xml& disk, const Lun& lun, const Volume& volume, std::string_view file);
/// Makes it a disk of DOMAIN that holds plain guest data: the disk that already refers to it,
/// otherwise the first one, otherwise a new one.
void attach_disk(Xml& domain, const Lun& lun, const Volume& volume, std::string_view file);

/// Whether reading DISK, a <disk> on LUN, without its guest yields what the guest sees.
bool has_plain_contents(const Xml& disk, const Lun& lun);
/// ORIGINAL, a <disk> on FROM, for another VM that has a copy of it on that storage.
/// Error conflict: its format or its encryption cannot be kept there.
Result<Xml> copied_disk(const Xml& original, const Lun& from, const Lun& lun, const Volume& volume,
                        std::string_view file);

} // namespace twinsite::site
