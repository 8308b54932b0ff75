#include "lab/scenario/cluster_view.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/xml/document.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <ctime>

namespace twinsite::lab {

namespace {

/// Also those in groups and clones.
void take_resources(ClusterView& view, const xml::Element& parent) {
    for (const xml::Element& each : parent.children()) {
        if (!each.is("resource")) {
            take_resources(view, each);
            continue;
        }
        if (each.attribute("active") != "true") {
            continue;
        }
        const std::string role = each.attribute("role");
        for (const xml::Element& node : each.children("node")) {
            view.running[each.attribute("id")] = node.attribute("name");
            if (role == "Promoted" || role == "Master") {
                view.promoted[each.attribute("id")] = node.attribute("name");
            }
        }
    }
}

/// TIME can have a fraction and any zone (2026-11-25 10:12:06.123456 +01:00); what comes out can be
/// compared as text. "" for what is no time.
std::string utc(const std::string& time) {
    std::tm parts{};
    const char* rest = ::strptime(time.c_str(), "%Y-%m-%d %H:%M:%S", &parts);
    if (rest == nullptr) {
        return {};
    }
    std::tm zone{};
    if (::strptime(rest + std::strspn(rest, ".0123456789"), "%z", &zone) == nullptr) {
        return {};
    }
    return fmt::format("{:%Y-%m-%d %H:%M:%SZ}", fmt::gmtime(::timegm(&parts) - zone.tm_gmtoff));
}

} // namespace

bool ClusterView::all_online() const {
    return std::all_of(nodes.begin(), nodes.end(), [](const auto& entry) {
        return entry.second.online && !entry.second.unclean;
    });
}

std::string ClusterView::where(std::string_view resource) const {
    const auto found = running.find(std::string(resource));
    return found == running.end() ? std::string() : found->second;
}

Result<ClusterView> parse_crm_mon(std::string_view text) {
    const auto document = xml::parse(text);
    if (!document) {
        return fail(ErrorKind::protocol, "crm_mon printed no XML");
    }
    const xml::Element top = xml::root_of(*document);
    ClusterView view;
    view.quorate = top.child("summary").child("current_dc").attribute("with_quorum") == "true";
    for (const xml::Element& node : top.child("nodes").children("node")) {
        view.nodes[node.attribute("name")] = {node.attribute("online") == "true",
                                              node.attribute("unclean") == "true",
                                              node.attribute("standby") == "true"};
    }
    take_resources(view, top.child("resources"));
    for (const xml::Element& failure : top.child("failures").children("failure")) {
        view.failures.push_back(
            fmt::format("{} on {}: {} {}", failure.attribute("op_key"), failure.attribute("node"),
                        failure.attribute("exitstatus"), failure.attribute("exitreason")));
    }
    for (const xml::Element& event : top.child("fence_history").children("fence_event")) {
        if (event.attribute("status") == "success") {
            std::string& last = view.fenced[event.attribute("target")];
            last = std::max(last, utc(event.attribute("completed")));
        }
    }
    return view;
}

std::map<unsigned, MirrorState> parse_proc_drbd(std::string_view text) {
    std::map<unsigned, MirrorState> mirrors;
    for (const std::string_view line : lines(text)) {
        const auto words = split(line);
        if (words.size() < 4 || !words[0].ends_with(':') || !words[1].starts_with("cs:")) {
            continue;
        }
        const auto minor = parse_integer(words[0].substr(0, words[0].size() - 1), 0, 1048575);
        if (minor && words[2].starts_with("ro:") && words[3].starts_with("ds:")) {
            mirrors[static_cast<unsigned>(*minor)] = {words[1].substr(3), words[2].substr(3),
                                                      words[3].substr(3)};
        }
    }
    return mirrors;
}

} // namespace twinsite::lab
