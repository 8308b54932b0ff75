#include "cli/frontend/confirmation.hpp"

#include <twinsite/backup/blocks.hpp>
#include <twinsite/base/error_code.hpp>
#include <twinsite/operations/disks/guests.hpp>

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <iostream>
#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

using operations::Effect;
using operations::Environment;
using operations::Outcome;
using operations::Plan;

/// TEXT without the words that begin with DIGITS digits: such values change by themselves.
std::string without_numbers(const std::string& text, std::size_t digits) {
    auto words = split(text, " ()");
    std::erase_if(words, [&](const std::string& word) {
        return std::min(word.find_first_not_of("0123456789"), word.size()) >= digits;
    });
    return join(words, " ");
}

std::string short_digest(const std::vector<std::string>& lines) {
    return backup::digest_of(join(lines, "\n")).substr(0, 12);
}

/// The effects are a part of their own, because some operations predict them only in a preview.
/// Those predict again in the step that changes the CIB, and refuse to interrupt anything there.
std::string digest_of(const Plan& plan, PlanRemarks remarks) {
    constexpr std::size_t digits_of_a_date = 8;
    std::vector<std::string> lines = std::move(remarks.warnings);
    for (std::string& warning : lines) {
        warning = without_numbers(warning, 1);
    }
    std::ranges::sort(lines); // the nodes are asked in parallel
    for (const operations::Step& step : plan.steps) {
        if (step.effect != Effect::none) {
            lines.push_back(fmt::format("{} {}: {}", step.effect == Effect::destructive, step.node,
                                        without_numbers(step.name, digits_of_a_date)));
        }
    }
    std::ranges::sort(remarks.effects);
    return short_digest(lines) +
           (remarks.effects.empty() ? "" : "-" + short_digest(remarks.effects));
}

/// None if that is unknown, as for an image on a datastore.
std::optional<bool> exists(Environment& env, const NamedObject& object) {
    const auto topology = operations::load_topology(env);
    if (!topology) {
        return std::nullopt;
    }
    const std::string& name = *object.name;
    if (object.kind == "vm") {
        return operations::find_vm(*topology, name).has_value();
    }
    if (object.kind == "network") {
        return std::ranges::count(topology->networks, name, &site::Network::name) > 0;
    }
    const std::size_t slash = name.find('/');
    const auto lun = std::ranges::find(topology->luns, name.substr(0, slash), &site::Lun::name);
    if (lun == topology->luns.end() || slash == std::string::npos) {
        return lun != topology->luns.end();
    }
    if (std::ranges::count(lun->volumes, name.substr(slash + 1), &site::Volume::name) > 0) {
        return true;
    }
    return name.ends_with(".qcow2") ? std::nullopt : std::optional(false);
}

class Confirmation {
public:
    Confirmation(const Invocation& given, Context& context, Console& console,
                 const operations::Operation& operation)
        : given_(given)
        , env_(context.env)
        , console_(console)
        , operation_(operation)
        , expected_(given.expected_plan) {}

    Outcome run() {
        operations::Operation checked = operation_;
        checked.plan = [this, first = std::make_shared<bool>(true)](Environment& env) {
            return std::exchange(*first, false) ? first_plan() : operation_.plan(env);
        };
        if (given_.repeatable && operation_.locks) { // they may depend on the missing object
            checked.locks = [this](Environment& env) {
                return Result<operations::Locks>(
                    operation_.locks(env).value_or(operations::Locks()));
            };
        }
        console_.result("would_change", nullptr);
        return operations::run(env_, checked);
    }

    /// Holds no lock while it waits for the answer.
    Outcome ask_and_run() {
        const operations::RunOptions given = env_.options;
        for (;;) {
            env_.options.yes = repeated_ = false;
            env_.options.dry_run = true;
            Outcome outcome = run();
            env_.options = given;
            if (outcome.error || (!changes_ && !given.wait)) {
                return outcome;
            }
            if (changes_ && !is_accepted()) {
                outcome.error = conflict(ErrorCode::confirmation_required, "nothing was changed");
                return outcome;
            }
            env_.options.yes = changes_;
            expected_ = digest_;
            repeated_ = true;
            outcome = run();
            if (!outcome.error || !has_code(*outcome.error, ErrorCode::plan_changed)) {
                return outcome;
            }
            console_.warning("The plan has changed meanwhile, and nothing was done.");
            expected_.clear();
        }
    }

private:
    [[nodiscard]] bool is_accepted() const {
        fmt::print(stderr, "{}",
                   destructive_ ? "This is destructive. Type \"yes\" to proceed: "
                                : "Proceed? [y/N] ");
        std::string line;
        if (!std::getline(std::cin, line)) {
            fmt::print(stderr, "\n");
        }
        const std::string answer = to_lower(trim(line));
        return answer == "yes" || (answer == "y" && !destructive_);
    }

    Result<Plan> plan_unless_done() {
        const Command& command = *given_.command;
        const bool adds = command.name == "add";
        const auto is_done = [&] {
            return command.object.name != nullptr && !env_.checkpoint.resumed &&
                   exists(env_, command.object) == adds;
        };
        if (given_.repeatable && is_done()) {
            console_.note(fmt::format("{} {}.", printable(*command.object.name),
                                      adds ? "already exists" : "does not exist"));
            return Plan();
        }
        auto plan = operation_.plan(env_);
        if (!plan && adds && plan.error().source != ErrorSource::cluster &&
            plan.error().kind != ErrorKind::unreachable && is_done()) {
            return fail(with_code(ErrorCode::already_exists, plan.error()));
        }
        return plan;
    }

    Result<Plan> first_plan() {
        console_.begin_plan(repeated_);
        auto plan = plan_unless_done();
        PlanRemarks remarks = console_.end_plan(!plan || plan->refusal);
        if (!plan) {
            return plan;
        }
        digest_ = digest_of(*plan, std::move(remarks));
        changes_ = plan->changes_anything();
        destructive_ =
            std::ranges::count(plan->steps, Effect::destructive, &operations::Step::effect) > 0;
        console_.result("would_change", changes_);
        console_.result("plan", digest_);
        if (expected_.empty() || expected_ == digest_ || expected_.starts_with(digest_ + "-") ||
            plan->refusal) {
            return plan;
        }
        return fail(conflict(ErrorCode::plan_changed,
                             "the plan has changed since it was reviewed; nothing was changed"));
    }

    const Invocation& given_;
    Environment& env_;
    Console& console_;
    const operations::Operation& operation_;
    std::string expected_;
    bool repeated_ = false; ///< the user has just seen this plan
    // Of the last plan.
    std::string digest_;
    bool changes_ = false;
    bool destructive_ = false;
};

/// The variable leaves alone what scripts run without --yes.
bool wants_question(const Invocation& given, const Context& context) {
    const operations::RunOptions& options = context.env.options;
    const OperationStyle& style = given.command->style;
    if (options.yes || options.dry_run || context.json) {
        return false;
    }
    const char* variable = std::getenv("TWINSITE_ASK");
    return given.ask || (variable != nullptr && std::string_view(variable) == "1" &&
                         !style.immediate && (!style.advisory || ::isatty(STDIN_FILENO) == 1));
}

} // namespace

Outcome run_confirmed(const Invocation& given, Context& context, Console& console,
                      const operations::Operation& operation) {
    Confirmation confirmation(given, context, console, operation);
    if (wants_question(given, context)) {
        return confirmation.ask_and_run();
    }
    operations::RunOptions& options = context.env.options;
    options.yes |= given.command->style.immediate && !options.dry_run;
    options.dry_run |= given.command->style.advisory && !options.yes;
    return confirmation.run();
}

} // namespace twinsite::cli
