#include "agents/mirror/shown_facts.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/node_attribute.hpp>
#include <twinsite/mirror/run_state.hpp>

#include <fmt/format.h>

#include <system_error>

namespace twinsite::mirror {

namespace {

constexpr Milliseconds timeout{3000};
constexpr UnixTime hour = 3600;

} // namespace

std::filesystem::path ShownFacts::note(std::string_view fact) const {
    return RunState(run_, resource_).shown(fact);
}

std::string ShownFacts::attribute(std::string_view fact) const {
    return fmt::format("mirror-{}-{}", fact, resource_);
}

void ShownFacts::show(std::string_view fact, const std::string& value, UnixTime now,
                      const Deadline& deadline) const {
    const auto last = split(read_file(note(fact), 256).value_or(""));
    const UnixTime age =
        last.size() == 2 ? now - parse_integer(last[1], 0, INT64_MAX).value_or(0) : hour;
    if (last.size() == 2 && last[0] == value && age >= 0 && age < hour) {
        return;
    }
    std::error_code ignored;
    std::filesystem::create_directories(run_, ignored);
    // Noted before it is told, and again when it was: what may have been shown is withdrawn.
    static_cast<void>(replace_file(note(fact), "told?\n"));
    const auto told =
        NodeAttribute(attribute(fact), runner_).set(value, deadline.within(clock_, timeout));
    if (!told) {
        log::info("{}", told.error().message);
        return;
    }
    static_cast<void>(replace_file(note(fact), fmt::format("{} {}\n", value, now)));
}

void ShownFacts::withdraw(std::string_view fact, const Deadline& deadline) const {
    std::error_code ignored;
    if (!std::filesystem::exists(note(fact), ignored)) {
        return;
    }
    const auto gone =
        NodeAttribute(attribute(fact), runner_).remove(deadline.within(clock_, timeout));
    if (!gone) {
        log::info("{}", gone.error().message); // the next monitor tries again
        return;
    }
    std::filesystem::remove(note(fact), ignored);
}

} // namespace twinsite::mirror
