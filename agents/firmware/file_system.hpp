// The directory that libvirt, swtpm and qemu see: a FUSE file system in memory, of which two files
// are written through to the firmware volume.
#pragma once

#include <twinsite/firmware/attachment.hpp>
#include <twinsite/firmware/writer.hpp>

namespace twinsite::firmware {

/// Setting it to an Attachment::xml switches to that volume. Only root can set "trusted"
/// attributes.
inline constexpr const char* switch_attribute = "trusted.twinsite.volume";

inline Destination destination_of(const Attachment& attachment) {
    return {attachment.name(), [attachment] { return open_volume(attachment); }};
}

/// Mounts STATE, calls MOUNTED, and returns once DIRECTORY has been unmounted. With a STATUS_FILE
/// of libvirt, the TPM's state is not stored while that says that another host may be running the
/// guest.
Status serve_files(const std::string& directory, const State& state, Writer& writer,
                   const std::string& status_file, const std::function<void()>& mounted);

} // namespace twinsite::firmware
