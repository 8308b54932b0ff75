// The CHAP password that nobody has to choose.
#pragma once

namespace twinsite::deploy {

/// If a LUN names this file and no node has it, it is created with a random password.
inline constexpr const char* generated_chap_file = "/etc/twinsite/chap.secret";

} // namespace twinsite::deploy
