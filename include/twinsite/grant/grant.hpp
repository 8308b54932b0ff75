// A grant is a fencing token: an initiator name that a target maps to one volume, and that belongs
// to one instance of a VM. See docs/admin/grants.md.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::grant {

inline constexpr std::uint16_t default_port = 3261;
/// A line of at least 32 characters, the same on every node, with mode 0600.
inline constexpr const char* default_key_file = "/etc/twinsite/grant.key";
/// Of every initiator name that a target issues.
inline constexpr std::string_view name_prefix = "iqn.2026-12.invalid.twinsite:";

enum class Access {
    exclusive,
    shared, ///< <shareable/>: compatible with shared claims of other owners
    read,   ///< compatible with every claim
};

std::string_view to_string(Access access);

/// What one disk needs of a target.
struct Claim {
    std::uint64_t lun = 0;
    Access access = Access::exclusive;
    std::uint64_t offset = 0; ///< of a slice, in bytes
    std::uint64_t size = 0;   ///< 0: to the end of the volume

    friend bool operator==(const Claim&, const Claim&) = default;
};

struct Grant {
    std::string owner{}; ///< the domain name
    Claim claim{};
    std::string initiator{};
    std::uint64_t generation = 0; ///< of the record that first contained it

    friend bool operator==(const Grant&, const Grant&) = default;
};

/// All grants of one target.
struct Record {
    std::uint64_t generation = 0;
    std::vector<Grant> grants{};

    friend bool operator==(const Record&, const Record&) = default;
};

/// Of a running instance, from best to worst.
enum class Standing {
    held,
    /// The target does not enforce grants yet, and would lock this instance out if it did.
    unregistered,
    /// Locked out without a successor: the record was lost. "twinsite grant recover" readmits it.
    missing,
    /// Another instance has the volume. This one can never write again.
    revoked,
};

} // namespace twinsite::grant
