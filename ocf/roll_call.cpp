#include "ocf/roll_call.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <set>

namespace twinsite::ocf {

namespace {

constexpr const char* members = "/cib[@have-quorum='1']/status/node_state[@join='member']";
/// The entry of a monitor stays after a stop, which then is the later call.
constexpr const char* monitored =
    "lrm/lrm_resources/lrm_resource[@provider='twinsite'][lrm_rsc_op[@interval!='0']/@call-id > "
    "lrm_rsc_op[@id=concat(../@id,'_last_0')]/@call-id]";

constexpr const char* last_call = "*";
/// Since when each node is absent, and LAST_CALL, in ms of the steady clock.
using Times = std::map<std::string, std::int64_t>;

Times read_times(const std::filesystem::path& file) {
    Times times;
    const auto words = split(read_file(file).value_or(""));
    for (std::size_t i = 1; i < words.size(); i += 2) {
        if (const auto time =
                parse_integer(words[i], 0, std::numeric_limits<std::int64_t>::max())) {
            times[words[i - 1]] = *time;
        }
    }
    return times;
}

Status write_times(const std::filesystem::path& file, const Times& times) {
    std::string text;
    for (const auto& [node, time] : times) {
        text += fmt::format("{} {}\n", node, time);
    }
    return replace_file(file, text, 0600);
}

/// The attribute KEY of each element that begins with TAG; cibadmin gives each a line.
std::set<std::string> names_in(std::string_view text, std::string_view key, std::string_view tag) {
    std::set<std::string> names;
    for (const std::string_view line : lines(text)) {
        if (line.find(tag) != std::string_view::npos) {
            names.insert(quoted_value(line, key));
        }
    }
    names.erase("");
    return names;
}

Result<std::string> run(const RollCall& call, std::vector<std::string> argv,
                        const Deadline& deadline) {
    return call.runner.run_ok({std::move(argv), {}, {}}, deadline);
}

/// A reboot ends it.
attrd::PrivateAttribute presence(const RollCall& call) {
    return {"twinsite-monitors", call.runner};
}

Status mark_present(const RollCall& call, const std::string& node, const Deadline& deadline) {
    return presence(call).set(node, "1", deadline);
}

/// Without a clone's ":N".
std::filesystem::path answer_of(const RollCall& call, std::string_view resource) {
    return call.folder /
           fmt::format("{}.monitored", resource.substr(0, resource.find_first_of(":/")));
}

Result<std::string> query(const RollCall& call, const std::string& xpath,
                          const Deadline& deadline) {
    return run(call, {"cibadmin", "--query", "--no-children", "--xpath", xpath}, deadline);
}

/// To the others this node is present as soon as it monitors anything.
bool lacks_monitors(const RollCall& call, const Deadline& deadline) {
    const auto own =
        query(call, fmt::format("{}[@uname='{}']/{}", members, call.node, monitored), deadline);
    return std::ranges::any_of(
        names_in(own.value_or(""), "id", "<lrm_resource"), [&](const std::string& resource) {
            std::error_code unknown;
            return !std::filesystem::exists(answer_of(call, resource), unknown) && !unknown;
        });
}

Result<std::set<std::string>> find_absent(const RollCall& call, const Deadline& deadline) {
    const auto present = TRY(presence(call).values(deadline));
    if (!present.contains(call.node)) { // and an answer without this node proves nothing of others
        TRY(mark_present(call, call.node, deadline));
        return std::set<std::string>();
    }
    const std::string states =
        TRY(query(call, fmt::format("{}[{}]", members, monitored), deadline));
    auto absent = names_in(states, "uname", "<node_state");
    std::erase_if(absent, [&](const std::string& node) { return present.contains(node); });
    if (lacks_monitors(call, deadline)) {
        absent.insert(call.node);
    }
    return absent;
}

} // namespace

void RollCall::answer(std::string_view resource) const {
    // Where no empty file can be made, take() cannot note an absence either.
    static_cast<void>(make_state_folder(folder).and_then(
        [&] { return write_note(answer_of(*this, resource), ""); }));
}

Status RollCall::take(const Deadline& deadline) const {
    const auto note = folder / "absent";
    const auto now =
        std::chrono::duration_cast<Milliseconds>(clock.now().time_since_epoch()).count();
    const auto lock = TRY(try_lock_file(folder / "lock"));
    const Times before = read_times(note);
    if (before.contains(last_call) && now - before.at(last_call) < interval.count()) {
        return {};
    }
    // After a look that fails, every absence is counted anew.
    Times times{{last_call, now}};
    const Status noted = write_times(note, times);
    const auto absent = TRY(find_absent(*this, deadline));
    TRY(noted);
    for (const std::string& other : absent) {
        const std::int64_t since = before.contains(other) ? before.at(other) : now;
        if (now - since < grace.count()) {
            times[other] = since;
            continue;
        }
        log::warning("Pacemaker believes in monitors on {0} that have not run since it booted: "
                     "crm_resource --refresh --node {0}",
                     other);
        TRY(run(*this, {"crm_resource", "--refresh", "--node=" + other}, deadline));
        TRY(mark_present(*this, other, deadline)); // once is enough, also for older agents there
    }
    return write_times(note, times);
}

} // namespace twinsite::ocf
