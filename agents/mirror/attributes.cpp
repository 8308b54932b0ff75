#include "agents/mirror/attributes.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/run_state.hpp>

#include <fmt/format.h>

#include <system_error>

namespace twinsite::mirror {

namespace {

std::string sbin(const ocf::Request& request) {
    const auto given = request.environment.find("HA_SBIN_DIR");
    return given == request.environment.end() || given->second.empty() ? "/usr/sbin"
                                                                       : given->second;
}

} // namespace

CrmAttributeScore::CrmAttributeScore(const ocf::Request& request, process::CommandRunner& runner)
    : program_(sbin(request) + "/crm_attribute")
    , refresh_(sbin(request) + "/attrd_updater")
    , resource_(request.resource())
    , runner_(runner) {}

Result<std::string> CrmAttributeScore::run(const std::string& what, const Deadline& deadline) {
    return runner_.run_ok(
        {{program_, "--quiet", "--promotion=" + resource_, "--lifetime=reboot", what}, {}, {}},
        deadline);
}

// A node that was frozen as DC and goes on again takes all others for lost, and deletes their
// attributes from the CIB when they have met again (seen with Pacemaker 2.1.5). pacemaker-attrd
// still knows the value, and does not write one that has not changed. So the CIB is asked, which
// the scheduler reads.
bool CrmAttributeScore::is_published(const std::string& score, const Deadline& deadline) {
    const auto known = run("--query", deadline);
    return known && trim(*known) == score;
}

Status CrmAttributeScore::publish(const std::string& score, const Deadline& deadline) {
    if (is_published(score, deadline)) {
        return {};
    }
    // A refresh writes every attribute of the cluster: after each change, that is N * N writes for
    // N LUNs, and a CIB so busy that monitors time out. So only where the update changes nothing.
    const auto held = attrd::NodeAttribute("master-" + resource_, runner_).get(deadline);
    TRY(run("--update=" + score, deadline));
    if (!held || *held != score) {
        return {};
    }
    return runner_.run_ok({{refresh_, "--quiet", "--refresh"}, {}, {}}, deadline)
        .map([](const std::string&) {});
}

Status CrmAttributeScore::withdraw(const Deadline& deadline) {
    return run("--delete", deadline).map([](const std::string&) {});
}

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
    static_cast<void>(write_note(note(fact), "told?\n")); // creates it even if /run is full
    const auto told =
        attrd::NodeAttribute(attribute(fact), runner_).set(value, deadline.within(clock_, timeout));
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
        attrd::NodeAttribute(attribute(fact), runner_).remove(deadline.within(clock_, timeout));
    if (!gone) {
        log::info("{}", gone.error().message); // the next monitor tries again
        return;
    }
    std::filesystem::remove(note(fact), ignored);
}

} // namespace twinsite::mirror
