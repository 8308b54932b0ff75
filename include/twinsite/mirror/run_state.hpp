// The files through which a mirror's agent, link watcher and handlers speak to each other. None
// outlasts a reboot. Processes of two versions share them during an upgrade: the names stay.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

namespace twinsite::mirror {

inline constexpr const char* run_folder = "/run/twinsite/mirror";

class RunState {
public:
    using Path = std::filesystem::path;

    RunState(const Path& folder, std::string_view resource)
        : stem_(folder / resource) {}

    // Written by the link watcher.

    /// Its lock, with its process id.
    [[nodiscard]] Path watcher() const { return file("watcher"); }
    /// Whether the link is up, flapping or lost.
    [[nodiscard]] Path link() const { return file("link"); }
    /// The last contact with the peer, and the memberships since (contact.hpp).
    [[nodiscard]] Path peer() const { return file("peer"); }

    // Written by DRBD's handlers.

    /// What the fence handler answered last.
    [[nodiscard]] Path fence() const { return file("fence"); }
    /// Why it refused a promotion.
    [[nodiscard]] Path refusal() const { return file("refusal"); }
    /// Until when it keeps I/O suspended so that the peer can take over (handover.hpp).
    [[nodiscard]] Path handover() const { return file("handover"); }
    /// The same file, renamed by the stop or demotion that drops the suspended writes.
    [[nodiscard]] Path abandoned() const { return file("abandoned"); }

    // Written by the agent.

    /// The resource as drbdadm understands it, with all that it takes from other files.
    [[nodiscard]] Path configuration() const { return file("drbd"); }
    /// DRBD's options, as they were last inspected.
    [[nodiscard]] Path options() const { return file("options"); }
    /// The kind of reason that Pacemaker was last given.
    [[nodiscard]] Path told() const { return file("told"); }
    /// The comparison of generations while two copies are apart.
    [[nodiscard]] Path apart() const { return file("apart"); }
    /// The value that the node attribute for FACT was last given.
    [[nodiscard]] Path shown(std::string_view fact) const { return file(fact); }

    /// Written by all: what did not fit on the disk (memory.hpp).
    [[nodiscard]] Path spare_memory() const { return file("memory"); }

private:
    [[nodiscard]] Path file(std::string_view kind) const { return stem_ + "." + std::string(kind); }

    std::string stem_;
};

} // namespace twinsite::mirror
