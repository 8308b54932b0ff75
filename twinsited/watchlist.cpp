#include "twinsited/watchlist.hpp"

#include "ocf/exit_code.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/network/address.hpp>

#include <algorithm>

namespace twinsite::daemon {

namespace {

using ocf::ExitCode;

/// Of a message that has waited longer, the process numbers may be other processes' by now.
constexpr Milliseconds oldest_news{5000};
constexpr Milliseconds calm_after{60'000};

std::string parameter(const Message& monitor, std::string_view name) {
    const auto found = monitor.parameters.find(name);
    return found == monitor.parameters.end() ? "" : found->second;
}

Milliseconds meta_time(const Message& monitor, const std::string& name) {
    constexpr std::int64_t day_ms = 86'400'000;
    constexpr std::int64_t pacemakers_default_ms = 20'000;
    return Milliseconds(parse_integer(parameter(monitor, "CRM_meta_" + name), 1, day_ms)
                            .value_or(pacemakers_default_ms));
}

/// Pacemaker recovers from what it is told by a restart, whatever the monitor's on-fail says.
bool restarts_on_failure(const Message& monitor) {
    const std::string reaction = parameter(monitor, "CRM_meta_on_fail");
    return reaction.empty() || reaction == "restart";
}

} // namespace

std::vector<Topic> topics_of(const Message& monitor) {
    std::vector<Topic> topics;
    if (monitor.guest) {
        topics.push_back("domain " + monitor.guest->uuid);
    } else if (monitor.agent == "mirror") {
        topics.push_back("drbd " + parameter(monitor, "drbd_resource"));
    } else if (monitor.agent == "iscsi-target") {
        topics.push_back("target " + parameter(monitor, "iqn"));
    } else if (monitor.agent == "vip") {
        for (const std::string& word : split(parameter(monitor, "ip"), ", \t")) {
            if (const auto address = network::parse_ip_address(word.substr(0, word.find('/')))) {
                topics.push_back("address " + address->text());
            }
        }
    }
    return topics;
}

bool may_use_executor(const Message& monitor) {
    // A member's id is its number, a remote node's its name.
    return parse_integer(parameter(monitor, "CRM_meta_on_node_uuid"), 0, UINT32_MAX).has_value();
}

bool Watchlist::take(const Message& message, TimePoint now) {
    const std::string& resource = message.resource;
    if (message.kind == Message::Kind::begin) {
        forget(resource);
        hands_off_[resource] = message.sent + message.time;
        return false;
    }
    if (message.action != "monitor") {
        if (changes_resource(message.action)) {
            forget(resource); // its beginning may have been missed
            hands_off_.erase(resource);
        }
        return false;
    }
    if (!ocf::is_running(static_cast<ExitCode>(message.exit_code))) {
        forget(resource); // Pacemaker knows
        return false;
    }
    const auto held = hands_off_.find(resource);
    const bool hands_off = held != hands_off_.end() && now < held->second;
    return !hands_off && !message.parameters.empty() && now - message.sent < oldest_news &&
           restarts_on_failure(message) && watch(message);
}

/// A doubt stays: the monitor may have looked before the event.
bool Watchlist::watch(const Message& monitor) {
    if (entries_.size() >= most_resources && !entries_.contains(monitor.resource)) {
        return false;
    }
    Entry& entry = entries_[monitor.resource];
    for (const Topic& topic : topics_of(entry.monitor)) {
        topics_.erase({topic, monitor.resource});
    }
    entry.monitor = monitor;
    for (const Topic& topic : topics_of(monitor)) {
        topics_.emplace(topic, monitor.resource);
    }
    roll_called_ = std::max(roll_called_, monitor.sent);
    return true;
}

void Watchlist::forget(const std::string& resource) {
    if (const auto entry = entries_.extract(resource)) {
        for (const Topic& topic : topics_of(entry.mapped().monitor)) {
            topics_.erase({topic, entry.key()});
        }
        doubted_.erase(entry.key());
    }
}

void Watchlist::tidy_up(TimePoint now) {
    std::erase_if(hands_off_, [&](const auto& each) { return now >= each.second; });
    std::erase_if(calls_, [&](const auto& each) { return now >= each.second.until; });
    std::vector<std::string> gone;
    for (const auto& [resource, entry] : entries_) {
        const Message& monitor = entry.monitor;
        const bool lost = entry.call && !calls_.contains(*entry.call);
        const auto age = now - monitor.sent;
        if (lost ||
            (age > oldest_proof && age > oldest_proof + 2 * meta_time(monitor, "interval"))) {
            gone.push_back(resource);
        }
    }
    for (const std::string& resource : gone) {
        forget(resource);
    }
}

std::vector<std::string> Watchlist::resources_of(const Topic& topic) const {
    std::vector<std::string> resources;
    for (auto each = topics_.lower_bound({topic, ""});
         each != topics_.end() && each->first == topic; ++each) {
        resources.push_back(each->second);
    }
    return resources;
}

const Message* Watchlist::answer_to(const Message& question, TimePoint now) {
    const auto found = entries_.find(question.resource);
    if (found == entries_.end()) {
        return nullptr;
    }
    const Message& monitor = found->second.monitor;
    if (!monitor.guest || !monitor.guest->proof || found->second.due || found->second.call ||
        monitor.parameters != question.parameters || now - monitor.sent >= oldest_proof) {
        return nullptr;
    }
    if (now - roll_called_ >= roll_call_interval) {
        roll_called_ = now;
        return nullptr;
    }
    return &monitor;
}

void Watchlist::void_proof(const std::string& resource) {
    const auto found = entries_.find(resource);
    if (found != entries_.end() && found->second.monitor.guest) {
        found->second.monitor.guest->proof.reset();
    }
}

void Watchlist::doubt(const std::string& resource, TimePoint now) {
    const auto found = entries_.find(resource);
    if (found == entries_.end() || found->second.due) {
        return;
    }
    Entry& entry = found->second;
    void_proof(resource);
    if (!may_use_executor(entry.monitor)) {
        return; // its next monitor looks
    }
    if (now - entry.checked >= calm_after) {
        entry.pause = shortest_pause;
    }
    if (!entry.call) {
        entry.noticed = now;
    }
    entry.due = std::max(now, entry.checked + entry.pause);
    doubted_.insert(resource);
}

std::optional<cluster::Action> Watchlist::next_check(TimePoint now) const {
    const Entry* first = nullptr;
    for (const std::string& resource : doubted_) {
        const Entry& entry = entries_.at(resource);
        if (!entry.call && entry.due <= now && (first == nullptr || entry.due < first->due)) {
            first = &entry;
        }
    }
    if (first == nullptr || calls_.size() >= most_checks) {
        return std::nullopt;
    }
    cluster::Action check{first->monitor.resource, "monitor", first->monitor.parameters,
                          meta_time(first->monitor, "timeout")};
    check.parameters[check_parameter] = "true";
    return check;
}

void Watchlist::check_begun(const cluster::Action& check, int call, TimePoint now) {
    Entry& entry = entries_.at(check.resource);
    entry.due.reset();
    doubted_.erase(check.resource);
    entry.call = call;
    entry.checked = now;
    calls_[call] = {check.resource, now + 2 * check.timeout}; // it may wait behind a monitor
}

std::optional<Failure> Watchlist::check_ended(const cluster::ActionResult& result, TimePoint now) {
    const auto call = calls_.extract(result.call);
    const auto found = call ? entries_.find(call.mapped().resource) : entries_.end();
    if (found == entries_.end() || found->second.call != result.call) {
        return std::nullopt;
    }
    Entry& entry = found->second;
    entry.call.reset();
    const auto is = [&](ExitCode code) { return result.exit_code == static_cast<int>(code); };
    if (is(ExitCode::not_running) || is(ExitCode::failed_promoted) ||
        (is(ExitCode::error) && entry.failed_once)) {
        return Failure{entry.monitor, result.exit_code.value_or(0), result.reason, entry.noticed};
    }
    entry.failed_once = is(ExitCode::error);
    if (entry.failed_once) {
        entry.due = now + shortest_pause;
        doubted_.insert(found->first);
    } else {
        entry.pause = std::min(2 * entry.pause, longest_pause);
    }
    return std::nullopt;
}

void Watchlist::failure_told(const std::string& resource, TimePoint now) {
    hands_off_[resource] = now + recovery_time;
    forget(resource);
}

} // namespace twinsite::daemon
