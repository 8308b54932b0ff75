// A cluster, or the part of one, that was configured with pcs or crm instead of a topology. Pure.
#pragma once

#include <twinsite/site/assessment.hpp>
#include <twinsite/site/import.hpp>

#include <map>
#include <set>
#include <string>
#include <vector>

namespace twinsite::site {

/// Translates between an administrator's resource IDs and those of <twinsite/site/ids.hpp>.
class ResourceAliases {
public:
    void add(const std::string& actual, const std::string& usual);
    /// USUAL names no resource; messages name ACTUAL instead.
    void add_substitute(const std::string& actual, const std::string& usual);
    /// Moves ID out of the way if it is the usual ID of another resource.
    void avoid_collision(const std::string& id);
    [[nodiscard]] bool has(const std::string& actual) const { return usual_.contains(actual); }

    void to_usual(Xml& cib) const;
    void to_usual(ClusterState& state) const;
    void to_usual(std::vector<Movement>& movements) const;
    /// Replaces the IDs that are whole words of TEXT.
    [[nodiscard]] std::string to_actual(std::string_view text) const;

private:
    [[nodiscard]] std::string usual_id(const std::string& id) const;

    std::map<std::string, std::string, std::less<>> usual_;
    std::map<std::string, std::string, std::less<>> actual_;
};

/// What a survey needs from the local node.
struct SurveyNeeds {
    std::set<std::string> agents;       ///< "vm", "mirror"
    std::set<std::string> domain_files; ///< paths
    bool anything = false;              ///< false: the topology covers all of twinsite's agents
};
/// KNOWN is the cluster's topology, or null.
SurveyNeeds survey_needs(const Xml& cib, const Topology* known);

/// What could not be read is absent.
struct SurveySources {
    ImportSources files{};
    std::map<std::string, Xml> metadata{}; ///< by agent
    std::map<std::string, Xml> domains{};  ///< by path
};

struct Survey {
    Topology topology; ///< as far as the CIB tells; it need not be valid
    ResourceAliases aliases{};
    std::vector<Finding> findings{};
    std::vector<std::string> not_compared{};
};

/// With KNOWN, only the resources that an administrator has added are checked.
/// Errors: those of import_cib().
Result<Survey> survey_cluster(const Xml& cib, const ClusterState& state,
                              const SurveySources& sources, const Topology* known);

/// For a cluster without a topology. It includes SURVEY's findings, and every remedy works without
/// a topology. SURVEY must outlive the result.
ClusterAssessment assess(const Survey& survey, ClusterSnapshot snapshot);

} // namespace twinsite::site
