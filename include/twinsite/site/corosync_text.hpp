// corosync.conf(5) as text: nested sections with "key: value" lines. What they mean, its readers
// know.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

struct CorosyncLine {
    std::string section;      ///< "totem.interface"; empty outside of all
    std::size_t instance = 0; ///< tells one "node" from the next: how many sections began before
    std::string key;
    std::string value;
};

struct CorosyncText {
    std::vector<CorosyncLine> lines;
    std::string problem;     ///< empty when every section is closed; Corosync refuses others
    std::size_t number = 0;  ///< the problem's line
    std::size_t members = 0; ///< sections "node" of the nodelist, also those without a line

    /// The last one, as Corosync takes it; empty when there is none.
    [[nodiscard]] std::string value(std::string_view section, std::string_view key) const;
    /// Signed or encrypted. secauth is only the default of crypto_cipher and crypto_hash.
    [[nodiscard]] bool protects() const;
};

CorosyncText parse_corosync_text(std::string_view text);

} // namespace twinsite::site
