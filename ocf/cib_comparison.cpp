#include "ocf/cib_comparison.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <optional>
#include <tuple>

namespace twinsite::ocf {

namespace {

/// admin_epoch, epoch, num_updates.
using Version = std::tuple<std::int64_t, std::int64_t, std::int64_t>;

struct Lead {
    Version own;
    Version of_dc;
};

constexpr std::int64_t highest_counter = std::numeric_limits<int>::max() - 1;
constexpr const char* ahead = "ahead";

Result<std::string> run(const CibComparison& comparison, std::vector<std::string> argv,
                        const Deadline& deadline) {
    return comparison.runner.run_ok({std::move(argv), {}, {}}, deadline);
}

Result<Version> version_in(const std::string& element) {
    const auto counter = [&](std::string_view name) {
        return parse_integer(quoted_value(element, name), 0, highest_counter);
    };
    const auto admin_epoch = TRY(counter("admin_epoch"));
    const auto epoch = TRY(counter("epoch"));
    const auto updates = TRY(counter("num_updates"));
    return Version{admin_epoch, epoch, updates};
}

/// The DC's is read last, so in a sound cluster it is never the older one.
Result<std::optional<Lead>> find_lead(const CibComparison& comparison, const Deadline& deadline) {
    const auto dc = split(TRY(run(comparison, {"crmadmin", "--dc_lookup", "--quiet"}, deadline)));
    if (dc.size() != 1 || dc.front() == comparison.node) {
        return std::nullopt;
    }
    const auto version = [&](const std::string& node, const std::string& path) {
        return run(comparison,
                   {"cibadmin", "--query", "--no-children", "--node", node, "--xpath", path},
                   deadline)
            .and_then(version_in);
    };
    const Version own = TRY(version(comparison.node, "/cib"));
    // A node that is still joining may be ahead by right: its copy is about to be everybody's.
    const std::string joined = fmt::format(
        "/cib[@have-quorum='1'][status/node_state[@uname='{}'][@join='member']]", comparison.node);
    const Version of_dc = TRY(version(dc.front(), joined));
    return own > of_dc ? std::optional(Lead{own, of_dc}) : std::nullopt;
}

Status level(const CibComparison& comparison, const Lead& lead, const Deadline& deadline) {
    const auto& [admin_epoch, epoch, updates] = lead.own;
    const auto& [dc_admin_epoch, dc_epoch, dc_updates] = lead.of_dc;
    log::warning("this node's CIB ({}.{}.{}) refuses that of the DC ({}.{}.{}): all copies get one "
                 "version, so that the DC's replaces it",
                 admin_epoch, epoch, updates, dc_admin_epoch, dc_epoch, dc_updates);
    const std::string version = fmt::format(R"(<cib admin_epoch="{}" epoch="{}" num_updates="0"/>)",
                                            admin_epoch, std::max(epoch, dc_epoch) + 1);
    TRY(run(comparison, {"cibadmin", "--modify", "--xml-text", version}, deadline));
    return {};
}

} // namespace

Status CibComparison::make(const Deadline& deadline) const {
    // When the last look was, in ms of the steady clock, and what it found.
    const auto note = folder / "cib";
    const auto now =
        std::chrono::duration_cast<Milliseconds>(clock.now().time_since_epoch()).count();
    const auto lock = TRY(try_lock_file(folder / "cib.lock"));
    const auto before = split(read_file(note).value_or(""));
    if (!before.empty() &&
        now - parse_integer(before.front(), 0, now).value_or(0) < interval.count()) {
        return {};
    }
    TRY(replace_file(note, std::to_string(now), 0600));
    const auto lead = TRY(find_lead(*this, deadline));
    if (!lead) {
        return {};
    }
    return !before.empty() && before.back() == ahead
               ? level(*this, *lead, deadline)
               : replace_file(note, fmt::format("{} {}", now, ahead), 0600);
}

} // namespace twinsite::ocf
