#include "lib/operations/status/survey.hpp"

#include "lib/operations/topology/local_sources.hpp"

#include <twinsite/operations/domains.hpp>
#include <twinsite/operations/inspection.hpp>

#include <fmt/format.h>

namespace twinsite::operations {

namespace {

constexpr const char* agent_directory = "/usr/lib/ocf/resource.d/twinsite";
constexpr auto metadata_timeout = std::chrono::seconds(10); ///< for all agents together

/// The parser refuses a document type.
Result<site::Xml> parse_metadata(std::string_view text) {
    return cluster::parse_xml(text.substr(std::min(text.find("<resource-agent"), text.size())));
}

site::SurveySources read_needs(Environment& env, const site::SurveyNeeds& needs) {
    site::SurveySources sources;
    const Deadline deadline = env.deadline(metadata_timeout);
    for (const std::string& agent : needs.agents) {
        if (agent.find('/') != std::string::npos) {
            continue;
        }
        const std::string program = env.path(agent_directory) / agent;
        if (auto metadata = env.commands.run_ok({{program, "meta-data"}, {}, {}}, deadline)
                                .and_then(parse_metadata)) {
            sources.metadata.emplace(agent, *std::move(metadata));
        }
    }
    for (const std::string& path : needs.domain_files) {
        if (auto file = DomainFile::read(env.path(path))) {
            sources.domains.emplace(path, std::move(file->domain));
        }
    }
    return sources;
}

} // namespace

bool lacks_topology(const Environment& env) {
    std::error_code error;
    return env.topology_file == default_topology_file &&
           std::filesystem::symlink_status(env.topology_file, error).type() ==
               std::filesystem::file_type::not_found;
}

Result<Live> read_cluster_instead_of_topology(Environment& env) {
    auto live = read_cluster(env);
    if (!live) {
        return bad_request(fmt::format("{}: No such file or directory, and the cluster cannot be "
                                       "read instead: {}",
                                       env.topology_file, live.error().message));
    }
    return live;
}

Result<site::Survey> read_survey(Environment& env, const site::Xml& cib,
                                 const site::ClusterState& state, const site::Topology* known) {
    const site::SurveyNeeds needs = site::survey_needs(cib, known);
    if (known != nullptr && !needs.anything) {
        return site::Survey{};
    }
    site::SurveySources sources = read_needs(env, needs);
    auto survey = local_import_sources(env, state).and_then([&](site::ImportSources files) {
        sources.files = std::move(files);
        return site::survey_cluster(cib, state, sources, known);
    });
    if (!survey) { // a broken file must not hide the cluster's state
        const std::string reason = survey.error().message;
        sources.files = {};
        survey = TRY(site::survey_cluster(cib, state, sources, known));
        survey->findings.push_back({"cib-not-understood", site::Severity::warning, env.node,
                                    "the files of Corosync and DRBD were not used: " + reason,
                                    "Correct the file, or run this as root."});
    }
    if (known == nullptr) {
        survey->not_compared.insert(
            survey->not_compared.begin(),
            fmt::format("There is no {}, so this was derived from the CIB. Capacity, Corosync's "
                        "options and disk settings were not checked.",
                        env.topology_file));
    }
    return survey;
}

} // namespace twinsite::operations
