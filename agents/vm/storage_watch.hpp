// Whether the guest's disks answer this host, and whether they answer others.
#pragma once

#include "agents/vm/context.hpp"

namespace twinsite::vm {

/// qemu asks its iSCSI servers every 5 s; one question may be lost.
inline constexpr Milliseconds suspicious_silence{8000};
/// A LUN that is being moved is back by then.
inline constexpr Milliseconds longest_lun_move{30000};

/// WITH_MEDIA: as a start needs them. A running guest may have others in its drives by now.
[[nodiscard]] Status probe_disks(const Context& context, const Definition& definition,
                                 const Deadline& deadline, Milliseconds timeout_per_disk,
                                 bool with_media = false);

/// Resume a guest that an I/O error paused, when its disks answer again.
Judgement resume_if_disks_answer(const Context& context, const Definition& definition,
                                 const Judgement& judgement, const Deadline& deadline);

/// What a monitor saw, in the light of whether the guest's disks answer it.
Judgement watch_storage(const Context& context, const Definition& definition,
                        const Observation& seen, const Judgement& judgement,
                        const Deadline& deadline);

/// Whether a monitor gave the guest up here, and nothing has changed since.
bool is_given_up(const Context& context, const Definition& definition, const Deadline& deadline);

} // namespace twinsite::vm
