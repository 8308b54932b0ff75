#include "cli/command.hpp"
#include "cli/commands.hpp"
#include "cli/live.hpp"
#include "cli/machines.hpp"
#include "cli/output.hpp"

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/quorum/votes.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <nlohmann/json.hpp>
#include <optional>

namespace twinsite::cli {

namespace {

Json map_json(const site::SiteMap& map, const std::vector<site::Finding>& findings) {
    Json nodes = Json::array();
    for (const auto& node : map.nodes) {
        nodes.push_back({{"name", node.node->name},
                         {"site", node.node->site},
                         {"state", node.state},
                         {"used_mib", node.used_mib},
                         {"usable_mib", node.node->usable_mib()}});
    }
    Json luns = Json::array();
    for (const auto& lun : map.luns) {
        Json copies = Json::array();
        for (const auto& copy : lun.copies) {
            copies.push_back({{"node", copy.node},
                              {"state", std::string(site::to_string(copy.state))},
                              {"running", copy.running}});
            if (copy.pool_percent) {
                copies.back()["pool_used_percent"] = *copy.pool_percent;
            }
        }
        luns.push_back({{"name", lun.lun->name},
                        {"home", lun.lun->home},
                        {"place", std::string(site::to_string(lun.place))},
                        {"promoted_on", lun.promoted_on},
                        {"served_on", lun.served_on},
                        {"site", lun.site},
                        {"copies", std::move(copies)},
                        {"trouble", lun.fault}});
        if (const std::string& node = lun.lun->mirror.tiebreaker; !node.empty()) {
            luns.back()["tiebreaker"] = {{"node", node}, {"running", !lun.tiebreaker_missing}};
        }
        if (lun.behind_kib) {
            luns.back()["behind_kib"] = *lun.behind_kib;
        }
        if (lun.verified) {
            luns.back()["verified"] = *lun.verified;
        }
    }
    Json vms = Json::array();
    for (const auto& vm : map.vms) {
        vms.push_back({{"name", vm.vm->name},
                       {"home", vm.vm->home},
                       {"place", std::string(site::to_string(vm.place))},
                       {"node", vm.node},
                       {"site", vm.site},
                       {"apart_from_lun", vm.apart},
                       {"trouble", vm.fault}});
    }
    return {{"cluster", map.cluster}, {"quorate", map.quorate},       {"dc", map.dc},
            {"sites", map.sites},     {"nodes", std::move(nodes)},    {"luns", std::move(luns)},
            {"vms", std::move(vms)},  {"findings", to_json(findings)}};
}

} // namespace

namespace {

constexpr auto watch_interval = std::chrono::seconds(2);

struct Picture {
    site::ClusterState state;
    std::vector<site::Finding> findings;
    std::optional<site::Quorum> quorum;  ///< nothing where corosync does not answer
    std::vector<std::string> left_out{}; ///< nodes that were to be asked, and were not
};

Result<Picture> take_picture(const Options& options, const StatusOptions& how,
                             const site::Topology& topology) {
    auto live = TRY(look_at_cluster());
    Picture picture;
    if (auto quorum = quorum::read_quorum()) {
        picture.quorum = *std::move(quorum);
    }
    picture.findings = site::check_waiting(topology, live.state, picture.quorum);
    const auto add = [&](std::vector<site::Finding> more) {
        picture.findings.insert(picture.findings.end(), more.begin(), more.end());
    };
    add(site::check_cluster(topology, live.cib, live.state));
    picture.state = std::move(live.state);
    if (picture.quorum) {
        picture.state.quorate = picture.quorum->quorate;
        add(site::check_quorum(topology, *picture.quorum));
    }
    if (how.nodes) {
        auto compared = compare_nodes(options, topology);
        add(std::move(compared.findings));
        picture.left_out = std::move(compared.left_out);
    }
    site::sort_findings(picture.findings);
    return picture;
}

Json arbiter_json(const site::Arbiter& arbiter) {
    Json hosts = Json::object();
    for (const auto& [name, host] : arbiter.hosts) {
        hosts[name] = {{"lease", host.lease}, {"lead", host.lead}, {"dead", host.dead}};
    }
    return {{"answers", arbiter.answers},
            {"witness", arbiter.witness},
            {"votes", arbiter.votes},
            {"reason", arbiter.reason},
            {"written_alone", arbiter.written_alone},
            {"beyond_cut", arbiter.beyond},
            {"unproven", arbiter.unproven},
            {"hosts", std::move(hosts)}};
}

Json quorum_json(const site::Quorum& quorum) {
    Json links = Json::array();
    for (const site::Link& link : quorum.links) {
        links.push_back(
            {{"node_id", link.node_id}, {"link", link.number}, {"connected", link.connected}});
    }
    Json voters = Json::array();
    for (const site::Voter& voter : quorum.voters) {
        voters.push_back({{"node_id", voter.node_id},
                          {"qdevice", voter.client_runs},
                          {"witness_vote", voter.has_vote}});
    }
    return {{"quorate", quorum.quorate},
            {"votes", quorum.total_votes},
            {"expected_votes", quorum.expected_votes},
            {"needed_votes", quorum.needed_votes},
            {"witness", quorum.witness},
            {"two_node", quorum.options.two_node},
            {"links", std::move(links)},
            {"voters", std::move(voters)}};
}

std::string now() {
    return local_time(static_cast<std::int64_t>(std::time(nullptr)));
}

/// Nobody could look. What stands in the file is old, and must not pass for how things are now.
void withdraw(const StatusOptions& how, std::string_view reason) {
    if (how.file.empty()) {
        return;
    }
    if (how.format != "html" || !replace_file(how.file, site::failure_to_html(reason, now()))) {
        remove_file(how.file);
    }
}

/// A web server or a collector that reads FILE meanwhile sees the old page or the new one.
Status write(const std::string& page, const std::string& file) {
    if (file.empty()) {
        fmt::print("{}", page);
        return {};
    }
    return replace_file(file, page);
}

Exit show(const Options& options, const StatusOptions& how, const site::Topology& topology) {
    auto picture = take_picture(options, how, topology);
    if (!picture) {
        withdraw(how, picture.error().message);
        return report(options, picture.error(), Exit::cluster);
    }
    site::SiteMap map = site::map_sites(topology, picture->state);
    map.quorum = picture->quorum;
    map.seen_at = now();
    if (topology.policy.isolation == site::Isolation::arbitrated) {
        map.arbiter = arbiter_state();
        site::see_beyond_cut(map, picture->findings);
    }
    if (options.json) {
        Json json = map_json(map, picture->findings);
        json["quorum"] = map.quorum ? quorum_json(*map.quorum) : Json();
        if (how.nodes) {
            json["not_compared"] = picture->left_out;
        }
        if (map.arbiter) {
            json["arbiter"] = arbiter_json(*map.arbiter);
        }
        print_json(json, options.one_line);
    } else if (how.format == "html" || how.format == "prometheus") {
        const auto written =
            write(how.format == "html" ? site::to_html(map, picture->findings)
                                       : site::to_prometheus(map, picture->findings),
                  how.file);
        if (!written) {
            return report(options, written.error(), Exit::usage);
        }
    } else {
        fmt::print("{}\n", site::to_text(map, options.colour));
        print_findings(options, picture->findings);
        for (const std::string& sentence : picture->left_out) {
            fmt::print("{}\n", sentence);
        }
    }
    const bool at_home =
        std::all_of(map.luns.begin(), map.luns.end(),
                    [](const auto& lun) { return lun.place == site::Place::home; }) &&
        std::all_of(map.vms.begin(), map.vms.end(),
                    [](const auto& vm) { return vm.place == site::Place::home; });
    return at_home ? exit_for(picture->findings) : Exit::findings;
}

} // namespace

Exit run_status(const Options& options, const StatusOptions& how) {
    const auto loaded = load(options);
    if (!loaded.topology) {
        withdraw(how, "its topology file is invalid; run \"twinsite check\" for details");
        return loaded.exit;
    }
    if (!how.watch) {
        return show(options, how, *loaded.topology);
    }
    Options each = options;
    each.one_line = true;
    const bool clears = !options.json && ::isatty(STDOUT_FILENO) == 1;
    SystemClock clock;
    for (;;) { // until the user ends it, or nobody reads it any more
        fmt::print("{}", clears ? "\x1b[H\x1b[2J" : "");
        const Exit shown = show(each, how, *loaded.topology);
        if (std::fflush(stdout) != 0) {
            return shown; // main() says what is wrong with the output
        }
        clock.pause(watch_interval);
    }
}

} // namespace twinsite::cli
