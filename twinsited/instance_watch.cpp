#include "twinsited/instance_watch.hpp"

#include <twinsite/alerts/recipients.hpp>
#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/guard/permit.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::daemon {

namespace {

constexpr const char* instances_attribute = "twinsite-instances";
constexpr Milliseconds survey_pause{3000};
constexpr Milliseconds publication_timeout{15'000};
constexpr Milliseconds alert_submission_budget{1000};
constexpr std::size_t most_unsent_alerts = 1000;

std::string state_in(const std::string& problem) {
    return problem.substr(0, problem.find(':'));
}

std::string resource_in(const std::string& problem) {
    return problem.substr(problem.find(':') + 1);
}

std::string describe_problem(const std::string& problem) {
    const std::string state = state_in(problem);
    return state == "override"
               ? fmt::format("The libvirt hook is overridden by {}", guard::override_file)
               : alerts::describe_instance(state, resource_in(problem), "this host");
}

} // namespace

std::vector<cluster::Alert> InstancePublisher::publish(const InstanceProblems& problems) {
    if (problems == problems_ && clock_.now() < due_) {
        return {};
    }
    problems_ = problems;
    due_ = clock_.now() + refresh_interval;
    const Deadline deadline = Deadline::after(clock_, publication_timeout);
    attrd::NodeAttribute attribute(instances_attribute, runner_);
    Status published;
    if (!problems.empty()) {
        published =
            attribute.set(join(std::vector(problems.begin(), problems.end()), " "), deadline);
    } else if (!attribute_removed_) {
        published = attribute.remove(deadline);
    }
    attribute_removed_ = problems.empty() && published;
    const auto raised = published.and_then([&] { return new_alerts(deadline); });
    if (!raised && !problems.empty()) {
        log::warning("cannot report VM instances to Pacemaker: {}", raised.error().message);
    }
    return raised.value_or(std::vector<cluster::Alert>());
}

Result<InstancePublisher::Located> InstancePublisher::problems_to_alert(const Deadline& deadline) {
    const auto values = TRY(attrd::values_of(instances_attribute, runner_, deadline));
    Located located;
    if (values.empty() && problems_.empty()) {
        return located;
    }
    const std::string self = cluster_node_name(runner_, clock_);
    const auto names = split(TRY(runner_.run_ok({{"crm_node", "--partition"}, {}, {}}, deadline)));
    const std::set<std::string> members(names.begin(), names.end());
    if (!members.contains(self)) {
        return located;
    }
    for (const std::string& problem : problems_) {
        located.emplace(self, problem);
    }
    for (const auto& [node, value] : values) {
        if (self == *members.begin() && !members.contains(node)) {
            for (const std::string& problem : split(value)) {
                located.emplace(node, problem);
            }
        }
    }
    std::erase_if(located, [](const auto& each) { return state_in(each.second) == "override"; });
    return located;
}

Result<std::vector<cluster::Alert>> InstancePublisher::new_alerts(const Deadline& deadline) {
    Located current = TRY(problems_to_alert(deadline));
    std::vector<alerts::Recipient> recipients;
    if (!std::ranges::includes(alerted_, current)) {
        const auto section =
            TRY(runner_.run({cibadmin::query("/cib/configuration/alerts"), {}, {}}, deadline));
        if (section.ok()) {
            recipients = TRY(alerts::parse_recipients(section.out));
        } else if (section.exit_code != cibadmin::no_such_object) {
            return fail(ErrorKind::unreachable, section.error_text());
        }
    }
    std::vector<cluster::Alert> raised;
    for (const auto& [node, problem] : current) {
        if (alerted_.contains({node, problem})) {
            continue;
        }
        for (const alerts::Recipient& recipient : recipients) {
            raised.push_back({recipient.alert_id, recipient.agent, recipient.environment});
            raised.back().environment.insert({{"CRM_alert_kind", alerts::instance_kind},
                                              {"CRM_alert_node", node},
                                              {"CRM_alert_task", state_in(problem)},
                                              {"CRM_alert_rsc", resource_in(problem)}});
        }
    }
    alerted_ = std::move(current);
    return raised;
}

struct InstanceWatch::Worker {
    SystemClock clock;
    process::SystemCommandRunner runner;
    InstanceSurvey survey{local_instance_host(), runner, clock};
    InstancePublisher publisher{runner, clock};
};

InstanceWatch::InstanceWatch(cluster::Executor& executor, Metrics& metrics, const Clock& clock)
    : executor_(executor)
    , metrics_(metrics)
    , clock_(clock)
    , worker_(std::make_shared<Worker>()) {}

void InstanceWatch::turn(const std::function<MonitoredGuests()>& monitored) {
    if (!round_) {
        if (clock_.now() >= due_) {
            round_.emplace([worker = worker_, guests = monitored()]() -> Result<Round> {
                const InstanceProblems problems = worker->survey.run(guests);
                return Round{problems, worker->survey.ended_count(),
                             worker->publisher.publish(problems)};
            });
        }
    } else if (auto finished = round_->wait(clock_, Deadline(clock_.now()))) {
        round_.reset();
        due_ = clock_.now() + survey_pause;
        if (*finished) {
            adopt(std::move(**finished));
        } else {
            log::error("cannot check the VM instances: {}", finished->error().message);
        }
    }
}

void InstanceWatch::adopt(Round round) {
    std::map<std::string, std::size_t> counts{{"missing", 0}, {"revoked", 0}, {"stray", 0}};
    for (const std::string& problem : round.problems) {
        if (const auto count = counts.find(state_in(problem)); count != counts.end()) {
            ++count->second;
        }
        if (!problems_.contains(problem)) {
            log::warning("{}", describe_problem(problem));
        }
    }
    metrics_.set_instances(counts, round.ended_count);
    problems_ = std::move(round.problems);

    // The executor runs the agent as Pacemaker's own alerts are run, outside this daemon's sandbox.
    unsent_.insert(unsent_.end(), round.alerts.begin(), round.alerts.end());
    unsent_.resize(std::min(unsent_.size(), most_unsent_alerts));
    const Deadline budget = Deadline::after(clock_, alert_submission_budget);
    while (!unsent_.empty() && !budget.passed(clock_)) {
        if (const Status started = executor_.alert(unsent_.front()); !started) {
            if (started.error().kind == ErrorKind::unreachable) {
                return;
            }
            log::error("an alert may not have been sent: {}", started.error().message);
        }
        unsent_.pop_front();
    }
}

std::string InstanceWatch::text() const {
    std::string text;
    for (const std::string& problem : problems_) {
        text += fmt::format("Problem: {}\n", describe_problem(problem));
    }
    return text.empty() ? text : text + "\n";
}

} // namespace twinsite::daemon
