// Location constraints that others wrote.
#pragma once

#include "lib/site/importing/bonds.hpp"
#include "lib/site/importing/working.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site::importing {

// On which nodes the rule of a location constraint holds.

struct RuleVerdict {
    std::string why_not; ///< what makes the rule one that a topology cannot say; "" for none
    std::vector<std::size_t> nodes; ///< of the topology, on which it holds
    std::vector<DateSpec> times;    ///< only then; empty: always
    bool by_name = false;           ///< it asks for nodes, not only for what they have in common
    bool excludes = false;          ///< it names whom it does not mean: "#uname ne ..."
};

/// RESOURCE is what the constraint is about, for rules that compare with its parameters.
RuleVerdict judge_rule(const Working& work, const Xml& rule, const std::string& resource);

// Which resources the rsc-pattern of a location constraint means.

/// Those of IDS that fit PATTERN. Nothing for a pattern that is more than plain text with ".*",
/// "^", "$" and a leading "!": a CIB is no place to run foreign regular expressions from.
std::optional<std::vector<std::string>> resources_matching(std::string_view pattern,
                                                           std::span<const std::string> ids);

// How much the location constraints draw a resource to each site, as Pacemaker adds them up.

/// -INFINITY beats all, and INFINITY the rest.
std::int64_t add_scores(std::int64_t one, std::int64_t other);

/// The score of the best node in each site; none for a site where nothing may run it.
using SiteScores = std::map<std::string, std::int64_t, std::less<>>;

/// Of what is on one node or on none. MORE is what else draws them to a whole site.
SiteScores scores_of(const Working& work, const Companions& companions,
                     const SiteScores& more = {});
SiteScores scores_of_lun(const Working& work, std::size_t lun);
SiteScores scores_of_vm(const Working& work, std::size_t vm);

/// How much more it is drawn to HOME than to another site; 0 when it is not.
std::int64_t drawn_home(const SiteScores& scores, std::string_view home);

} // namespace twinsite::site::importing
