// `status --follow`: polls only what is cheap, and reads the full status after a change.
#include "lib/operations/status/resync.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/operations/inspection.hpp>
#include <twinsite/operations/listings.hpp>
#include <twinsite/operations/path_states.hpp>
#include <twinsite/operations/several_vms.hpp>
#include <twinsite/site/present.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

constexpr Milliseconds feed_poll_interval{250};
constexpr Milliseconds feed_heartbeat_interval{2000};
/// For the votes, the links, storage paths and resyncs, which do not change the CIB.
constexpr Milliseconds feed_probe_interval{5000};
constexpr Milliseconds feed_refresh_interval{30'000};

/// Unprivileged users may be given the feed.
std::string without_url_password(std::string url) {
    const auto start = url.find("://");
    const auto colon = start == std::string::npos ? start : url.find(':', start + 3);
    if (const auto at = url.rfind('@'); at != std::string::npos && colon < at) {
        url.erase(colon, at - colon);
    }
    return url;
}

/// The members of a status entry take precedence.
template <typename Entries>
void add_listed_members(Json& array, const site::SiteMap& map, const Entries& entries) {
    for (std::size_t i = 0; i < entries.size(); ++i) {
        Json merged = listed_json(map, entries[i]);
        merged.update(array[i]);
        array[i] = std::move(merged);
    }
}

class StatusFeed {
public:
    explicit StatusFeed(Environment& env)
        : env_(env) {}

    /// Null if nothing has changed.
    Result<Json> poll() {
        // Read before the status, so that a change in between causes another refresh.
        const std::string revision = TRY(env_.cluster.revision());
        const bool edited = TRY(reload_topology());
        if (next_probe_.passed(env_.clock)) {
            next_probe_ = env_.deadline(feed_probe_interval);
            votes_ = read_votes() + read_paths();
            query_resyncs();
        }
        bool progressed = false;
        if (query_.valid() && query_.wait_for(Milliseconds(0)) == std::future_status::ready) {
            progressed = true;
            resyncs_ = query_.get();
        }
        if (edited || seen_ != revision + votes_ || next_refresh_.passed(env_.clock)) {
            TRY(refresh());
            seen_ = revision + votes_;
        } else if (!progressed) {
            return Json();
        }
        Json document = document_;
        for (Json& lun : document["luns"]) {
            if (const auto found = resyncs_.find(lun["name"].get<std::string>());
                found != resyncs_.end() && !resync_requests_.empty()) {
                lun["resync_percent"] = found->second.percent();
            }
        }
        return document;
    }

    void invalidate() { next_refresh_ = env_.deadline(Milliseconds(0)); }

private:
    Result<bool> reload_topology() {
        std::error_code unreadable;
        const auto modified = std::filesystem::last_write_time(env_.topology_file, unreadable);
        if (!unreadable && modified == modified_) {
            return false;
        }
        auto loaded = TRY(config::load_topology(env_.topology_file));
        if (!loaded.topology) {
            return fail(ErrorKind::invalid_config,
                        "the topology file is invalid; run \"twinsite check\" for details");
        }
        topology_ = *std::move(loaded.topology);
        modified_ = modified;
        capacity_inputs_.clear();
        constants_ = {{"node", env_.node},
                      {"isolation", site::to_string(topology_.policy.isolation)},
                      {"backup_to", without_url_password(topology_.backup.to)},

                      {"pdus", Json::array()}};
        for (const site::Pdu& pdu : topology_.pdus) {
            constants_["pdus"].push_back({{"name", pdu.name}, {"site", pdu.site}});
        }
        return true;
    }

    std::string read_votes() {
        StatusReport report;
        if (auto quorum = env_.cluster.quorum()) {
            report.map.quorum = *std::move(quorum);
        }
        if (topology_.policy.isolation == site::Isolation::arbitrated) {
            report.map.arbiter = env_.cluster.arbiter();
        }
        return to_json(report).dump(-1, ' ', false, Json::error_handler_t::replace);
    }

    /// Only for detecting a change.
    std::string read_paths() {
        site::ClusterState state;
        for (const site::Node& node : topology_.nodes) {
            state.nodes.emplace_back().name = node.name;
        }
        std::string all = read_path_states(env_, topology_, state) ? "" : "unknown";
        for (const site::NodeState& node : state.nodes) {
            for (const auto& attribute : node.attributes) {
                all += attribute.second + "\n";
            }
        }
        return all;
    }

    /// In the background, because a node may be unreachable.
    void query_resyncs() {
        if (query_.valid()) {
            return;
        }
        if (resync_requests_.empty()) {
            resyncs_.clear();
            return;
        }
        query_ = std::async(std::launch::async, [&remote = env_.remote, asked = resync_requests_] {
            return read_resyncs(remote, asked, 3 * feed_probe_interval);
        });
    }

    /// Computed again only when a node or a replica changes its state.
    const Json& capacity_for(const site::SiteMap& map) {
        std::string inputs;
        for (const site::NodeEntry& node : map.nodes) {
            inputs += fmt::format("{} {};", node.state, site::lun_lost_with(map, node.node->name));
        }
        for (const std::string& name : map.sites) {
            inputs += site::lun_lost_with(map, name) + ";";
        }
        if (std::exchange(capacity_inputs_, inputs) != inputs) {
            capacity_ =
                to_json(CheckReport{{}, site::present_capacity(topology_, map)})["capacity"];
        }
        return capacity_;
    }

    Status refresh() {
        const StatusReport report = TRY(read_status(env_, topology_));
        const site::SiteMap& map = report.map;
        document_ = to_json(report);
        document_.update(constants_);
        document_["capacity"] = capacity_for(map);
        document_["time"] = map.now;
        document_["witness"] = without_url_password(map.witness);
        add_listed_members(document_["nodes"], map, map.nodes);
        add_listed_members(document_["luns"], map, map.luns);
        add_listed_members(document_["vms"], map, map.vms);
        add_tags(document_["vms"], TRY(env_.cluster.read()));
        resync_requests_ = resync_queries(env_, map);
        next_refresh_ = env_.deadline(feed_refresh_interval);
        return {};
    }

    Environment& env_;
    site::Topology topology_;
    std::optional<std::filesystem::file_time_type> modified_;
    Json constants_; ///< the members that depend only on the topology
    Json capacity_;
    std::string capacity_inputs_;
    Json document_;
    std::string votes_;
    std::string seen_; ///< the revision and the votes of DOCUMENT_
    Deadline next_probe_{env_.clock.now()};
    Deadline next_refresh_{env_.clock.now()};
    std::map<std::string, deploy::Errand> resync_requests_;
    Resyncs resyncs_;
    std::future<Resyncs> query_;
};

} // namespace

void follow_status(Environment& env, const std::function<bool(const Json&)>& emit) {
    StatusFeed feed(env);
    for (Deadline heartbeat = env.deadline(feed_heartbeat_interval);;) {
        auto polled = feed.poll();
        Json line;
        if (!polled) {
            feed.invalidate();
            line["error"] = {{"kind", to_string(polled.error().kind)},
                             {"message", polled.error().message}};
        } else if (!polled->is_null()) {
            line = std::move(*polled);
        } else if (heartbeat.passed(env.clock)) {
            line["heartbeat"] = env.unix_time_ms() / 1000;
        }
        if (!line.is_null()) {
            if (!emit(line)) {
                return;
            }
            heartbeat = env.deadline(feed_heartbeat_interval);
        }
        env.clock.pause(polled ? feed_poll_interval : feed_heartbeat_interval);
    }
}

} // namespace twinsite::operations
