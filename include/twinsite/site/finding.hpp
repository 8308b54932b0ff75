// Something an admin should know: what is wrong, where, and what to do.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

enum class Severity { notice, warning, error };
std::string_view to_string(Severity severity);

struct Finding {
    std::string code; ///< stable, see finding_kinds.hpp
    Severity severity = Severity::error;
    std::string where;       ///< JSON path, or the object in the cluster
    std::string problem;     ///< one sentence
    std::string remedy;      ///< one sentence
    std::string caused_by{}; ///< the code of another finding that includes this one
};

/// Outages first, then other errors, warnings and notices; otherwise the order they were found in.
void sort_findings(std::vector<Finding>& findings);

/// The worst of a list of findings. Notices leave it at `ok`.
enum class ClusterVerdict { ok, warning, error, outage };
std::string_view to_string(ClusterVerdict verdict);
ClusterVerdict verdict_of(std::span<const Finding> findings);

/// Whether FINDING says that a VM or LUN is out of service, or may be.
bool is_outage(const Finding& finding);

// What each finding code means, for people who met one and for the page of the docs.

enum class FindingSource {
    file,     ///< the topology file and the files it names: `twinsite check`
    cluster,  ///< a running cluster: `twinsite check --live` and `status`
    imported, ///< `twinsite import`
};
std::string_view to_string(FindingSource source);

struct FindingKind {
    std::string_view code; ///< stable: codes are added, never renamed
    FindingSource source;
    std::string_view title;  ///< a few words, without a full stop
    std::string_view cause;  ///< what is wrong, and what it would lead to
    std::string_view remedy; ///< what to do
};

/// Every code there is, in the order of docs/admin/findings.md.
std::span<const FindingKind> finding_kinds();

/// nullptr when there is no such code.
const FindingKind* finding_kind(std::string_view code);

} // namespace twinsite::site
