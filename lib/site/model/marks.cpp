#include <twinsite/base/text.hpp>
#include <twinsite/base/vm_conventions.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/marks.hpp>

#include <fmt/format.h>

namespace twinsite::site {

namespace {

std::string mark_id(const std::string& vm) {
    return "twinsite.disks." + vm;
}

} // namespace

std::optional<SplitMarker> parse_split_marker(std::string_view text) {
    const auto words = split(text);
    if (words.size() < 4) {
        return std::nullopt;
    }
    const auto at = parse_integer(words[0], 0, INT64_MAX);
    const auto kib = parse_integer(words[3], 0, INT64_MAX);
    if (!at || !kib) {
        return std::nullopt;
    }
    return SplitMarker{.found_at = *at,
                       .role = printable(words[2]),
                       .written_kib = static_cast<std::uint64_t>(*kib),
                       .ancestor = words.size() > 4 && words[4] != "unknown" ? printable(words[4])
                                                                             : std::string{},
                       .roles = words.size() > 5 ? printable(words[5]) : std::string{}};
}

std::string split_marker_name(std::string_view lun) {
    return fmt::format("mirror-split-{}", lun);
}

Values mark_of(const Xml& cib, const std::string& vm) {
    const Xml* at = cib.child("configuration");
    at = at == nullptr ? at : at->child("resources");
    at = at == nullptr ? at : at->child_with_id(vm_id(vm));
    at = at == nullptr ? at : at->child_with_id(mark_id(vm));
    Values values;
    if (at != nullptr) {
        for (const Xml& pair : at->children) {
            values.emplace(pair.get("name"), pair.get("value"));
        }
    }
    return values;
}

Xml mark_xml(const std::string& vm, const Values& values) {
    Xml set{"meta_attributes", {{"id", mark_id(vm)}, {"score", "INFINITY"}}, {}};
    for (const auto& [name, value] : values) {
        set.add(
            {"nvpair",
             {{"id", fmt::format("{}.{}", mark_id(vm), name)}, {"name", name}, {"value", value}},
             {}});
    }
    return set;
}

std::vector<Finding> check_marks(const Topology& topology, const Xml& cib) {
    std::vector<Finding> findings;
    for (const Vm& vm : topology.vms) {
        Values mark = mark_of(cib, vm.name);
        if (mark.empty()) {
            continue;
        }
        Finding finding{"vm-disk-busy", Severity::warning, vm_id(vm.name),
                        fmt::format("a disk move of {} is not finished", vm.name),
                        fmt::format("Unless it is still running, run \"{}\".",
                                    printable(mark[finish_with], 400))};
        if (mark.contains(vm_attribute::start_refused)) {
            finding.severity = Severity::error;
            finding.problem = fmt::format("{} must not be started or resumed: {}", vm.name,
                                          printable(mark[vm_attribute::start_refused], 200));
        }
        findings.push_back(std::move(finding));
    }
    return findings;
}

} // namespace twinsite::site
