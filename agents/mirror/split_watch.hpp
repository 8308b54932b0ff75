// Finds a split brain that DRBD's handler did not report: while there is no connection each side
// shows its generation identifiers to the cluster, and reads the other's.
#pragma once

#include "agents/mirror/files.hpp"

#include <twinsite/base/deadline.hpp>
#include <twinsite/mirror/generation.hpp>
#include <twinsite/mirror/memory.hpp>
#include <twinsite/process/command.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::mirror {

/// The node attribute that shows this side's generations: mirror-generation-RESOURCE.
std::string generation_attribute(std::string_view resource);

/// What both sides told the cluster, in the attribute above and in that of a split brain.
Result<std::vector<Generations>> shown_generations(std::string_view resource,
                                                   process::CommandRunner& runner,
                                                   const Deadline& deadline);

/// The last generation OURS has in common with one of SHOWN: hexadecimal, "none"; "" when SHOWN
/// has no other than ours.
std::string find_ancestor(const Generations& ours, const std::vector<Generations>& shown);

/// DRBD 9 keeps generations for each peer. With three copies, each pair shows them under a name of
/// its own, which stands for RESOURCE above: RESOURCE.pair-ID-ID, the lower node id first.
std::string pair_name(std::string_view resource, int one, int other);

class SplitWatch {
public:
    /// Seconds between two looks while nothing has changed here.
    static constexpr UnixTime look_interval = 60;
    /// Seconds after which an attribute is told again: the cluster may have lost it.
    static constexpr UnixTime tell_interval = 300;

    SplitWatch(std::string resource, const Folders& folders, process::CommandRunner& runner,
               Clock& clock);

    struct Finding {
        /// Both sides have a current generation that the other does not know.
        std::optional<SplitBrain> split_brain{};
        bool peer_is_ahead = false; ///< only the peer has
    };
    /// For a side that has lost a peer. Unless it PUBLISHES, it only reads the peer's generations.
    Finding look(const Observation& seen, UnixTime now, const Deadline& deadline,
                 bool publishes = true);
    /// There is a connection, or the mirror is stopped. Costs nothing when nothing was told.
    void withdraw(const Deadline& deadline);

private:
    /// What the last look found, in RUN/RESOURCE.apart.
    struct Note {
        std::string key;
        UnixTime looked = 0;
        UnixTime told = 0;
        std::string generation;
    };
    // NAME is the resource's, or a pair_name().
    [[nodiscard]] std::filesystem::path file_of(const std::string& name) const;
    [[nodiscard]] Note read(const std::string& name) const;
    void tell(const std::string& name, Note& note, const std::string& generation, UnixTime now,
              const Deadline& deadline);
    Finding look_at_pair(const std::string& name, const Observation& seen, UnixTime now,
                         const Deadline& deadline, bool publishes);
    void withdraw_pair(const std::string& name, const Deadline& deadline);

    std::string resource_;
    std::filesystem::path folder_;
    process::CommandRunner& runner_;
    Clock& clock_;
};

} // namespace twinsite::mirror
