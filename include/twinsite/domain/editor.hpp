// Changes the storage that a <disk> refers to. Pure.
#pragma once

#include <twinsite/base/xml_value.hpp>

#include <cstdint>
#include <string>

namespace twinsite::domain {

// These replace the source with its backing chain and its slice.

void set_block_device(site::Xml& disk, const std::string& path);
/// NAME is "IQN/NUMBER". The disk keeps its login.
void set_iscsi_volume(site::Xml& disk, const std::string& name, const std::string& address);
/// A qcow2 image whose owner libvirt leaves alone.
void set_image_file(site::Xml& disk, const std::string& path);
/// Of a drive that the domain can start without; "" ejects it.
void set_medium(site::Xml& drive, const std::string& path);

/// Leaves only the other storage that DISK refers to, such as its backing chain.
void clear_location(site::Xml& disk);
/// Limits the guest to the first BYTES.
void add_slice(site::Xml& disk, std::int64_t bytes);
void set_initiator(site::Xml& disk, const std::string& name);
/// USAGE names the libvirt secret with the password.
void add_login(site::Xml& disk, const std::string& user, const std::string& usage);
void remove_login(site::Xml& disk);

/// For a disk whose contents are plain guest data: removes its backing chain and its encryption.
void set_plain_contents(site::Xml& disk);
/// For a disk that is a copy of the bytes of ORIGINAL.
void copy_encryption(const site::Xml& original, site::Xml& disk);

} // namespace twinsite::domain
