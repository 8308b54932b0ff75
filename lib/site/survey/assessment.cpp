// The findings of assess(), in the terms of a cluster that has no topology.
#include "lib/site/survey/parts.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

using surveying::with_pcs_or_crm;

/// False for the findings that compare a cluster with what only a topology would prescribe.
bool holds_without_topology(const Finding& finding, const Topology& derived) {
    if (finding.code == "cluster-policy-mismatch") {
        return finding.where == "no-quorum-policy" && derived.sites.size() == 2 &&
               derived.policy.isolation == Isolation::keep_home && derived.witness.empty();
    }
    if (finding.code == "node-without-site-attribute") {
        return !derived.luns.empty();
    }
    return finding.code != "stickiness-defeats-failback" && finding.code != "fencing-untested" &&
           finding.code != "constraint-not-soft" && finding.code != "resource-not-configured" &&
           finding.code != "order-restarts-vm"; // the survey has its own
}

std::string set_property(std::string_view assignment) {
    return with_pcs_or_crm(fmt::format("property set {}", assignment),
                           fmt::format("configure property {}", assignment));
}

std::string manual_remedy(const Finding& finding) {
    const std::string& code = finding.code;
    const std::string& id = finding.where;
    const auto mentions = [&](std::string_view text) {
        return finding.remedy.find(text) != std::string::npos;
    };
    if (code == "cluster-policy-mismatch") {
        return set_property("no-quorum-policy=freeze");
    }
    if (code == "utilization-ignored") {
        return set_property("placement-strategy=balanced");
    }
    if (code == "node-without-site-attribute") {
        return with_pcs_or_crm(fmt::format("node attribute {} site=SITE", id),
                               fmt::format("node attribute {} set site SITE", id));
    }
    if (code == "node-standby") {
        return with_pcs_or_crm("node unstandby " + id, "node online " + id);
    }
    if (code == "resource-disabled" && mentions("twinsite vm")) {
        return with_pcs_or_crm("resource enable " + id, "resource start " + id);
    }
    if (code.ends_with("-away-from-home") && (mentions("twinsite") || mentions("\"failback"))) {
        return "See \"crm_simulate -Ls\" for the scores that keep it there.";
    }
    if (mentions("twinsite go-live")) {
        return "Restore the missing nodes or links. If the nodes are powered off, follow \"Site "
               "failover\" in by-hand.md.";
    }
    if (mentions("twinsite resolve")) {
        return "Follow the manual steps under \"Split brain\" in runbook.md.";
    }
    if (code == "constraint-infinity-on-clone" || code == "home-beats-replica-quality") {
        return with_pcs_or_crm("constraint delete " + id, "configure delete " + id) +
               " Then create it as in by-hand.md.";
    }
    return mentions("twinsite apply") ? "Compare the configuration with by-hand.md."
                                      : finding.remedy;
}

} // namespace

ClusterAssessment assess(const Survey& survey, ClusterSnapshot snapshot) {
    survey.aliases.to_usual(snapshot.cib);
    survey.aliases.to_usual(snapshot.state);
    ClusterAssessment result = assess(survey.topology, snapshot);
    std::vector<Finding>& findings = result.findings;
    std::erase_if(findings, [&](const Finding& finding) {
        return !holds_without_topology(finding, survey.topology);
    });
    const auto restore = [&](auto&... texts) { ((texts = survey.aliases.to_actual(texts)), ...); };
    for (Finding& finding : findings) {
        finding.remedy = manual_remedy(finding);
        restore(finding.where, finding.problem, finding.remedy);
    }
    for (LunEntry& lun : result.map.luns) {
        restore(lun.fault, lun.outage);
    }
    for (VmEntry& vm : result.map.vms) {
        restore(vm.fault, vm.outage);
    }
    // A fence device with the usual ID is seen twice.
    std::erase_if(findings, [&](const Finding& finding) {
        return std::ranges::any_of(survey.findings, [&](const Finding& each) {
            return each.code == finding.code && each.where == finding.where;
        });
    });
    findings.insert(findings.end(), survey.findings.begin(), survey.findings.end());
    sort_findings(findings);
    return result;
}

} // namespace twinsite::site
