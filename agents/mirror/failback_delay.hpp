// Keeps a returned replica from attracting its LUN until the replica and its host are stable.
#pragma once

#include "agents/mirror/files.hpp"

#include <twinsite/base/deadline.hpp>
#include <twinsite/mirror/memory.hpp>
#include <twinsite/mirror/observation.hpp>
#include <twinsite/process/command.hpp>

#include <string>

namespace twinsite::mirror {

struct FailbackWait {
    enum class Stage {
        none,
        away,    ///< it was stopped, out of sync or promoted, and has met no promoted peer since
        waiting, ///< also after an operator has deleted the attribute, until it is in sync
    };

    Stage stage = Stage::none;
    std::string value{}; ///< of failback::attribute(); "": not set
    std::string link{};  ///< LinkNote::mark when the delay began

    friend bool operator==(const FailbackWait&, const FailbackWait&) = default;
};

struct FailbackFacts {
    UnixTime delay = 0;
    UnixTime now = 0;
    bool promoted = false;
    bool peer_promoted = false;
    bool in_sync = false;
    std::string link{};      ///< LinkNote::mark
    std::string readiness{}; ///< of this host; "": it reports none
};

[[nodiscard]] FailbackWait next_failback_wait(const FailbackWait& last, const FailbackFacts& facts);

struct FailbackPolicy {
    UnixTime delay = 0; ///< seconds
    std::string node{}; ///< this one
};

class FailbackDelay {
public:
    /// RUNNER outlives it.
    FailbackDelay(std::string_view resource, const Folders& folders, FailbackPolicy policy,
                  process::CommandRunner& runner);

    /// Call it before the promotion score is published. It starts no program unless the replica is
    /// connected and has returned. After an error, the next call tries again. UNFIT: this node
    /// cannot serve the LUN, which counts as an unready host.
    Status update(const Observation& seen, bool started, const std::string& link, UnixTime now,
                  const Deadline& deadline, bool unfit = false);
    Status withdraw(const Deadline& deadline);

private:
    [[nodiscard]] FailbackWait load() const;
    [[nodiscard]] Status store(const FailbackWait& wait) const;
    Result<std::string> own_value(const std::string& attribute, const Deadline& deadline);

    std::string attribute_;
    std::filesystem::path note_;
    FailbackPolicy policy_;
    process::CommandRunner& runner_;
};

} // namespace twinsite::mirror
