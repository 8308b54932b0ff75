#include "lab/rehearsal/incident.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace twinsite::lab {

namespace {

bool has_witness(const site::Topology& topology) {
    return !topology.witness.empty() || !topology.arbitration.urls.empty();
}

bool has_copies(const site::Topology& topology, const site::Node& node) {
    return std::ranges::any_of(topology.luns,
                               [&](const site::Lun& lun) { return lun.has_replica_on(node.name); });
}

std::string name_in(const std::string& word) {
    return word.substr(word.find(':') + 1);
}

Result<Incident> incident_of(const site::Topology& topology,
                             const std::vector<std::string>& words) {
    Incident incident{join(words, " ")};
    std::vector<std::string> for_whatif;
    for (const std::string& word : words) {
        if (word == "witness" && has_witness(topology)) {
            incident.witness = true;
        } else if (word.starts_with("pdu:") && topology.pdu(name_in(word)) != nullptr) {
            incident.pdus.insert(name_in(word));
        } else if (word == "witness" || word.starts_with("pdu:")) {
            return fail(ErrorKind::invalid_config, "there is no " + printable(word));
        } else {
            for_whatif.push_back(word);
        }
    }
    incident.predictable = for_whatif.empty() || for_whatif == words;
    incident.failure = TRY(site::parse_failure(topology, for_whatif));
    const site::Failure& failure = incident.failure;
    for (const site::Node& node : topology.nodes) {
        if (failure.nodes.contains(node.name) || failure.sites.contains(node.site)) {
            incident.nodes.insert(node.name);
        }
    }
    for (const site::Pdu& pdu : topology.pdus) {
        if (failure.sites.contains(pdu.site)) {
            incident.pdus.insert(pdu.name);
        }
    }
    return incident;
}

} // namespace

std::string Incident::title() const {
    static const std::map<std::string, std::string> phrases{
        {"link", "the inter-site link fails"},
        {"witness", "the witness is unreachable"},
        {"node", "{} loses power"},
        {"power", "{} loses power"},
        {"site", "the whole site {} loses power"},
        {"storage", "the disks of {} fail"},
        {"pdu", "{} stops answering"}};
    std::vector<std::string> parts;
    for (const std::string& word : split(name)) {
        parts.push_back(
            fmt::format(fmt::runtime(phrases.at(word.substr(0, word.find(':')))), name_in(word)));
    }
    return join(parts, ", and ");
}

Result<std::vector<Incident>> parse_incidents(const site::Topology& topology,
                                              std::string_view text) {
    std::vector<Incident> all;
    unsigned number = 0;
    for (const std::string_view line : lines(text)) {
        ++number;
        const auto words = split(line.substr(0, line.find('#')));
        if (words.empty()) {
            continue;
        }
        auto incident = incident_of(topology, words);
        if (!incident) {
            return fail(incident.error().in(fmt::format("line {} of the events", number)));
        }
        all.push_back(*std::move(incident));
    }
    if (all.empty()) {
        return fail(ErrorKind::invalid_config, "the file has no event, such as \"link\"");
    }
    return all;
}

std::string single_failures(const site::Topology& topology) {
    std::string text = "link\n";
    for (const site::Node& node : topology.nodes) {
        text += fmt::format("node:{}\n", node.name);
        text += has_copies(topology, node) ? fmt::format("storage:{}\n", node.name) : "";
    }
    for (const std::string& site : topology.sites) {
        text += fmt::format("site:{}\n", site);
    }
    for (const site::Pdu& pdu : topology.pdus) {
        text += fmt::format("pdu:{}\n", pdu.name);
    }
    return has_witness(topology) ? text + "witness\n" : text;
}

std::string double_failures(const site::Topology& topology) {
    std::map<std::pair<std::string, bool>, const site::Node*> kinds;
    for (const site::Node& node : topology.nodes) {
        kinds.emplace(std::pair(node.site, has_copies(topology, node)), &node);
    }
    std::string text;
    for (const auto& [kind, node] : kinds) {
        text += fmt::format("link node:{}\n", node->name);
        for (const auto& [other_kind, other] : kinds) {
            if (node->site < other->site) {
                text += fmt::format("node:{} node:{}\n", node->name, other->name);
            }
        }
        if (kind.second && !node->power.empty()) {
            text += fmt::format("pdu:{} node:{}\n", node->power.front().pdu, node->name);
        }
    }
    return has_witness(topology) ? text + "witness link\n" : text;
}

} // namespace twinsite::lab
