// Datastores: their resources, and the image files that domains keep on them. Pure.
#pragma once

#include <twinsite/site/state.hpp>
#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

#include <optional>

namespace twinsite::site {

std::string mount_id(std::string_view lun);       ///< mount_red, on the compute nodes
std::string mount_clone_id(std::string_view lun); ///< mount_red-clone

/// PATH relative to the datastore LUN; "" if it is elsewhere, or LUN is no datastore.
std::string image_on(const Lun& lun, std::string_view path);
std::string image_path(const Lun& lun, std::string_view file);
/// Whether commands accept FILE as an image: a plain relative path that ends in ".qcow2".
bool is_image_name(std::string_view file);
/// "store/web.qcow2", or the volume's name if FILE is empty.
std::string disk_name(const Lun& lun, const Volume& volume, std::string_view file);

/// Points the element DISK to a qcow2 image.
void set_image_source(Xml& disk, const Lun& lun, std::string_view file);
/// The same for the disk of DOMAIN that has that file, or else for its first one.
void attach_image(Xml& domain, const Lun& lun, std::string_view file);
/// Whether libvirt leaves the owner of the file of SOURCE alone. Otherwise a start that fails on
/// one host returns the file to root, and so locks out the guest that is running on another.
bool keeps_owner(const Xml& source);

/// The percentage in use; none while it is not served.
std::optional<std::int64_t> datastore_usage(const Lun& lun, const ClusterState& state);

} // namespace twinsite::site
