// What is rehearsed: failures that happen at once, in the words of `twinsite whatif`. Pure.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/what_if.hpp>

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::lab {

struct Incident {
    std::string name; ///< "link node:rz1-a"
    site::Failure failure{};
    std::set<std::string> nodes{}; ///< that lose power, alone or with their site
    std::set<std::string> pdus{};  ///< that do not answer any more
    bool witness = false;          ///< is out of reach
    /// whatif knows neither PDUs nor the witness. Alone, their loss must change nothing.
    bool predictable = true;

    /// "the link between the sites is cut, and rz1-a loses power"
    [[nodiscard]] std::string title() const;
};

/// One in each line; '#' begins a comment. Besides whatif's words: pdu:NAME and witness. Error
/// invalid_config names the line.
Result<std::vector<Incident>> parse_incidents(const site::Topology& topology,
                                              std::string_view text);

/// As such a text: of every node, storage, site and PDU, the link and the witness.
std::string single_failures(const site::Topology& topology);
/// Those that decide about quorum and data, each with one host of its kind.
std::string double_failures(const site::Topology& topology);

} // namespace twinsite::lab
