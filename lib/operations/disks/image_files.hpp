// Backups as ordinary files, which needs no cluster.
#pragma once

#include <twinsite/backup/store.hpp>
#include <twinsite/operations/environment.hpp>

#include <string>

namespace twinsite::operations {

/// "-", or a path that begins with "/" or "."; no volume has such a name.
bool names_a_file(const std::string& destination);

/// A sparse raw image, qcow2 if PATH ends in ".qcow2", or standard output for "-". The file gets
/// its name once it is complete. Blocks are verified if IMAGE has digests. Error conflict: it
/// exists.
Status export_image(Environment& env, const backup::Image& image, const std::string& path);

/// The domain XML and topology of a backup. Error conflict: a different file of that name exists.
Status export_configuration(backup::Store& store, const backup::Manifest& manifest,
                            const std::string& directory);

} // namespace twinsite::operations
