// The image files of a datastore, through the mount of the host that runs the command.
#pragma once

#include "lib/operations/storage/driver.hpp"

#include <twinsite/operations/plan.hpp>

namespace twinsite::operations {

/// Error conflict: the datastore of DISK is not mounted, or it or a pool below it lacks BYTES.
Status check_datastore_room(Environment& env, const NamedDisk& disk, std::int64_t bytes);
/// The space that the file occupies; none if it does not exist.
Result<std::optional<std::int64_t>> image_allocation(Environment& env, const NamedDisk& image);
/// As a guest sees it. Error: the file is missing, or does not have that FORMAT.
Result<std::int64_t> image_capacity(Environment& env, const NamedDisk& image,
                                    const std::string& format = "qcow2");

/// Checks an existing image, and lets QEMU, but no other user, open it.
Step adoption_step(Environment& env, const NamedDisk& image, const std::string& format = "qcow2");
/// An empty image. It replaces an existing one, unless that is locked by a guest.
Status create_image(Environment& env, const NamedDisk& image, std::int64_t bytes,
                    const std::string& format = "qcow2");

/// Creates an image that appears only once FILL, if any, has completed it. Error conflict: the file
/// exists, and is not from an interrupted run of this command.
Result<Plan> plan_new_image(Environment& env, const NamedDisk& image, std::int64_t bytes,
                            const std::function<Status(const NamedDisk&)>& fill = {});
Result<Plan> plan_image_growth(Environment& env, const site::Topology& topology,
                               const NamedDisk& image, std::int64_t bytes);
/// Succeeds if the file does not exist.
Status delete_image(Environment& env, const NamedDisk& image);
/// After the mirror of DATASTORE has grown.
Status grow_file_system(Environment& env, const NamedDisk& datastore);

const DiskDriver& datastore_driver();

} // namespace twinsite::operations
