// What this host remembers of its recent attempts to migrate a guest.
#pragma once

#include "agents/vm/context.hpp"

namespace twinsite::vm {

struct MigrationAttempts {
    std::int64_t failures = 0;
    std::vector<std::string> yielded{}; ///< the work that they have yielded to
    std::string began_on{};             ///< the target of the last transfer
    std::string arrived_on{};           ///< if the last one has succeeded within a minute

    /// None, if the last one ended long ago.
    [[nodiscard]] static MigrationAttempts read(const Context& context);
    void write(const Context& context) const;
};

/// The time from the last of so many FAILURES until the next attempt.
[[nodiscard]] std::chrono::seconds back_off(std::int64_t failures);

} // namespace twinsite::vm
