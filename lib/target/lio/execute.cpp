#include "lib/target/lio/plan.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <cerrno>

namespace twinsite::target::lio {

namespace {

Status perform(ConfigTree& tree, const Step& step) {
    switch (step.verb) {
    case Step::Verb::make_directory:
        return tree.make_directory(step.path);
    case Step::Verb::write:
        return tree.write(step.path, step.value);
    case Step::Verb::link:
        return tree.make_link(step.path, step.value);
    case Step::Verb::remove_link:
        return tree.remove_link(step.path);
    case Step::Verb::remove_directory:
        return tree.remove_directory(step.path);
    case Step::Verb::await_zero:
        break; // changes nothing: await()
    }
    return {};
}

std::string_view verb_name(Step::Verb verb) {
    switch (verb) {
    case Step::Verb::make_directory:
        return "mkdir";
    case Step::Verb::write:
        return "write";
    case Step::Verb::link:
        return "link";
    case Step::Verb::remove_link:
        return "unlink";
    case Step::Verb::remove_directory:
        return "rmdir";
    case Step::Verb::await_zero:
        return "await 0 in";
    }
    return "";
}

void announce(const Step& step, const Progress& progress) {
    progress(fmt::format("{} ({} {})", step.purpose, verb_name(step.verb), step.path));
    log::debug("{} {}{}", verb_name(step.verb), step.path,
               step.value.empty() ? ""
               : step.secret      ? " = (secret)"
                                  : " = " + step.value);
}

bool harmless_when_building(const Step& step, const Error& error) {
    const auto harmless =
        step.verb == Step::Verb::make_directory ? ErrorKind::conflict : ErrorKind::not_found;
    return step.optional && error.kind == harmless;
}

bool harmless_when_removing(const Step& step, const Error& error) {
    return error.kind == ErrorKind::not_found ||
           (step.optional && error.kind == ErrorKind::conflict);
}

constexpr Milliseconds contended_interval{20};

bool refused_for_a_moment(const Step& step, const Status& done) {
    return step.contended && !done && done.error().error_number == EINVAL;
}

Status perform_with_retries(ConfigTree& tree, const Step& step, const TimeLimit& limit) {
    Status done;
    poll_until(limit.clock, limit.deadline, contended_interval, [&] {
        done = perform(tree, step);
        return !refused_for_a_moment(step, done);
    });
    return done;
}

/// Whoever cannot be waited for any longer does not keep the rest from its removal.
void await(ConfigTree& tree, const Step& step, const TimeLimit& limit) {
    const bool ended = poll_until(limit.clock, limit.deadline, contended_interval, [&] {
        const auto count = tree.read(step.path);
        return !count || trim(*count) == "0";
    });
    if (!ended) {
        log::warning("timed out waiting for {}; continuing with the removal", step.purpose);
    }
}

} // namespace

Status build(ConfigTree& tree, const std::vector<Step>& steps, const Progress& progress,
             const TimeLimit& limit, Step* failed) {
    for (const Step& step : steps) {
        announce(step, progress);
        if (const auto done = perform_with_retries(tree, step, limit);
            !done && !harmless_when_building(step, done.error())) {
            if (step.best_effort) {
                log::warning("{}: {}", step.purpose, done.error().message);
                continue;
            }
            if (failed != nullptr) {
                *failed = step;
            }
            // The purpose says what; a path in the tree would push the cause out of the reason.
            const int number = done.error().error_number;
            return fail(number != 0 ? error_from_errno(number, step.purpose)
                                    : done.error().in(step.purpose));
        }
    }
    return {};
}

Status remove(ConfigTree& tree, const std::vector<Step>& steps, const Progress& progress,
              const TimeLimit& limit) {
    Status first;
    for (const Step& step : steps) {
        announce(step, progress);
        if (step.verb == Step::Verb::await_zero) {
            await(tree, step, limit);
            continue;
        }
        if (const auto done = perform(tree, step);
            !done && !harmless_when_removing(step, done.error())) {
            log::warning("{}: {}", step.purpose, done.error().message);
            if (first) {
                first = fail(done.error().in(step.purpose));
            }
        }
    }
    return first;
}

} // namespace twinsite::target::lio
