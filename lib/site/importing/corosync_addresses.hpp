// Addresses of nodes that corosync.conf does not call by name or number, as Corosync 1 wrote it.
#pragma once

#include "lib/site/importing/working.hpp"

#include <twinsite/site/corosync_text.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace twinsite::site::importing {

/// "interface { bindnetaddr: 10.0.0.0  member { memberaddr: 10.0.0.1 } }"
class UnnamedMembers {
public:
    /// Whether it is a member's address, and said by that.
    bool take(const CorosyncLine& line);
    /// Of each network, in the order of the file.
    [[nodiscard]] std::map<std::int64_t, std::vector<std::string>> members() const;
    /// Which Corosync finds its own address in, "" for none.
    [[nodiscard]] std::string first_network() const;

private:
    struct Interface {
        std::int64_t ring = 0;
        std::string network;
    };
    std::map<std::size_t, Interface> interfaces_;              ///< by the number of their section
    std::vector<std::pair<std::size_t, std::string>> members_; ///< with that of theirs
};

/// A node that states no number has one that Corosync made from its first address.
void take_unnamed(Working& work, const UnnamedMembers& unnamed);

} // namespace twinsite::site::importing
