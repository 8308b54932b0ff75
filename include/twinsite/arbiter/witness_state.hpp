// What the hosts of a cluster have written at the witness, as one consistent reading. What cannot
// be understood is left out: a word that nobody can read proves nothing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::arbiter {

// Which hosts of a cluster belong to which site, and how many of them need no witness.

using Names = std::set<std::string, std::less<>>;

struct Hosts {
    std::map<std::string, Names, std::less<>> by_site{};

    /// "" for a host that does not belong to the cluster.
    [[nodiscard]] std::string site_of(std::string_view host) const;
    [[nodiscard]] Names of(std::string_view site) const;
    [[nodiscard]] Names all() const;
    /// Votes of the quorum device (corosync.conf, quorum.device.votes): so many that Corosync's
    /// quorum is one host more than the larger site has.
    [[nodiscard]] std::size_t device_votes() const;
    /// So many hosts together are quorate also without the device.
    [[nodiscard]] std::size_t quorum() const;
};

Names both(const Names& one, const Names& other);
Names without(const Names& all, const Names& taken);

/// A key with what stands there; the revision is that of its last change (etcd: mod_revision).
struct Entry {
    std::string key;
    std::string value;
    std::int64_t revision = 0;
};

/// What is active on a host. VMs are listed only while hosts are missing or have recently joined.
struct Activity {
    bool known = false;
    /// The lists are complete, including actions that were scheduled in the previous membership.
    bool settled = false;
    Names vms{};
    Names luns{}; ///< promoted

    friend bool operator==(const Activity&, const Activity&) = default;
};

/// What a host says of itself. It is gone when the host's lease has run out.
struct Presence {
    std::string boot; ///< which of its starts (/proc/sys/kernel/random/boot_id)
    std::string ring; ///< Corosync's membership, the same text on all of its members
    Names members{};  ///< of that membership
    bool quorate = false;
    Activity activity{};

    friend bool operator==(const Presence&, const Presence&) = default;
};

/// The hosts of a site that may go on when the site is split, too.
struct Lead {
    Names hosts;
    std::int64_t revision = 0; ///< 0: nobody has written it yet

    friend bool operator==(const Lead&, const Lead&) = default;
};

/// A site writes a LUN without the other one's copy.
struct Solo {
    std::string site;
    std::int64_t revision = 0;

    friend bool operator==(const Solo&, const Solo&) = default;
};

/// With this prefix on "boot" and "dead", every release reads a host as dead, but the record
/// matches no real boot (must_end).
inline constexpr std::string_view absent_prefix = "absent:";

struct WitnessState {
    std::map<std::string, Presence, std::less<>> present{};  ///< by host
    std::map<std::string, Lead, std::less<>> leads{};        ///< by site
    std::map<std::string, Solo, std::less<>> solos{};        ///< by LUN
    std::map<std::string, std::string, std::less<>> boots{}; ///< by host: its last start
    /// By host: the start that was condemned, or proven dead.
    std::map<std::string, std::string, std::less<>> condemned{};
    std::map<std::string, std::string, std::less<>> dead{};
    /// Made up once, when nothing stood here yet: another one means that the witness was set up
    /// anew, and has forgotten who wrote a LUN alone.
    std::string memory{};
    /// By host. A counter only ever increases, unless the witness is restored from a snapshot.
    std::map<std::string, std::int64_t, std::less<>> counters{};
    /// By host: the start that promises to self-fence without quorum, or a withdrawal of that.
    std::map<std::string, std::string, std::less<>> armed{};

    /// Every host of the site, where nobody has written otherwise.
    [[nodiscard]] Lead lead(const Hosts& hosts, std::string_view site) const;
    /// Proven dead, and not started since.
    [[nodiscard]] bool is_dead(std::string_view host) const;
    /// Its last start has published that it self-fences, and has not withdrawn this.
    [[nodiscard]] bool is_armed(std::string_view host) const;
    /// It holds a lease, or somebody who does and is not in RING calls it a member.
    [[nodiscard]] bool shows_life(std::string_view host, const Names& ring) const;
    /// Hosts outside RING whose end nobody has proven, and who show no sign of life. Without the
    /// witness they may go on all the same, if they are enough (Hosts::quorum).
    [[nodiscard]] Names unaccounted(const Hosts& hosts, const Names& ring) const;
};

WitnessState read_entries(const std::vector<Entry>& entries);

} // namespace twinsite::arbiter
