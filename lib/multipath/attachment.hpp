// Builds, repairs and removes the sessions and the map of one volume. Whoever changes an attachment
// holds its lock.
#pragma once

#include "lib/multipath/maps.hpp"
#include "lib/multipath/sessions.hpp"

#include <twinsite/base/handle.hpp>

namespace twinsite::multipath {

Result<FileDescriptor> lock_volume(const Host& host, const Volume& volume,
                                   const Deadline& deadline);

/// True if that is unknown.
[[nodiscard]] bool is_volume_open(const Host& host, const Volume& volume, const Deadline& deadline);

/// Whether the map is open, or libvirt runs the owner with this device. True if that is unknown.
[[nodiscard]] bool is_in_use(const Host& host, const Attachment& attachment,
                             const Deadline& deadline);

/// Ends outdated sessions, and requests those that are missing.
Status renew_sessions(const Host& host, const Target& target, const Attachment& attachment,
                      const Deadline& deadline);

/// Takes the next steps towards a map that has the volume's size and a path for each live session.
Status complete_paths(const Host& host, const Volume& volume, const Deadline& deadline);

/// Whether each live session is a path of a map, and all have one size.
[[nodiscard]] bool are_paths_complete(const std::vector<Session>& sessions);

/// After renew_sessions(). One active path is enough.
Status wait_until_readable(const Host& host, const Target& target, const Attachment& attachment,
                           const Deadline& deadline);

enum class Removal {
    /// No write can reach the volume any more, because the sessions or the map are gone.
    disconnected,
    /// Both are gone. New sessions would join an old map and deliver its queue.
    complete,
};

/// Outstanding writes either complete before this succeeds, or never.
Status remove_attachment(const Host& host, Attachment attachment, Removal required,
                         const Deadline& deadline);

} // namespace twinsite::multipath
