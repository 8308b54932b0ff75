#include "ocf/stale_state.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <tuple>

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

Result<std::string> run(process::CommandRunner& runner, std::vector<std::string> argv,
                        const Deadline& deadline) {
    return runner.run_ok({std::move(argv), {}, {}}, deadline);
}

/// Reads the cluster property that permits a repair. It is true by default.
Result<bool> is_repair_enabled(process::CommandRunner& runner, const std::string& property,
                               const Deadline& deadline) {
    auto enabled =
        run(runner,
            {"crm_attribute", "--type=crm_config", "--query", "--quiet", "--default=true",
             "--name=" + property},
            deadline)
            .and_then([](const std::string& value) { return parse_boolean(trim(value)); });
    if (!enabled) {
        log::warning("cannot read cluster property {}: {}", property, enabled.error().message);
    } else {
        log::notice("automatic repair is {} (cluster property {})",
                    *enabled ? "enabled" : "disabled", property);
    }
    return enabled;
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
    return run(call.runner, {"cibadmin", "--query", "--no-children", "--xpath", xpath}, deadline);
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

/// admin_epoch, epoch, num_updates.
using Version = std::tuple<std::int64_t, std::int64_t, std::int64_t>;

struct Lead {
    Version own;
    Version of_dc;
};

constexpr std::int64_t highest_counter = std::numeric_limits<int>::max() - 1;
constexpr const char* ahead = "ahead";

Result<Version> version_in(const std::string& element) {
    const auto counter = [&](std::string_view name) {
        return parse_integer(quoted_value(element, name), 0, highest_counter);
    };
    const auto admin_epoch = TRY(counter("admin_epoch"));
    const auto epoch = TRY(counter("epoch"));
    const auto updates = TRY(counter("num_updates"));
    return Version{admin_epoch, epoch, updates};
}

/// The DC's is read last, so in a sound cluster it is never the older one.
Result<std::optional<Lead>> find_lead(const CibComparison& comparison, const Deadline& deadline) {
    const auto dc =
        split(TRY(run(comparison.runner, {"crmadmin", "--dc_lookup", "--quiet"}, deadline)));
    if (dc.size() != 1 || dc.front() == comparison.node) {
        return std::nullopt;
    }
    const auto version = [&](const std::string& node, const std::string& path) {
        return run(comparison.runner,
                   {"cibadmin", "--query", "--no-children", "--node", node, "--xpath", path},
                   deadline)
            .and_then(version_in);
    };
    const Version own = TRY(version(comparison.node, "/cib"));
    // A node that is still joining may be ahead by right: its copy is about to be everybody's.
    const std::string joined = fmt::format(
        "/cib[@have-quorum='1'][status/node_state[@uname='{}'][@join='member']]", comparison.node);
    const Version of_dc = TRY(version(dc.front(), joined));
    return own > of_dc ? std::optional(Lead{own, of_dc}) : std::nullopt;
}

Status level(const CibComparison& comparison, const Lead& lead, const Deadline& deadline) {
    const auto& [admin_epoch, epoch, updates] = lead.own;
    const auto& [dc_admin_epoch, dc_epoch, dc_updates] = lead.of_dc;
    log::warning("the local CIB ({}.{}.{}) is ahead of the DC's ({}.{}.{}) and cannot be "
                 "synchronized until the epoch is raised",
                 admin_epoch, epoch, updates, dc_admin_epoch, dc_epoch, dc_updates);
    if (!TRY(is_repair_enabled(comparison.runner, "twinsite-auto-cib-sync", deadline))) {
        return {};
    }
    const std::string version = fmt::format(R"(<cib admin_epoch="{}" epoch="{}" num_updates="0"/>)",
                                            admin_epoch, std::max(epoch, dc_epoch) + 1);
    TRY(run(comparison.runner, {"cibadmin", "--modify", "--xml-text", version}, deadline));
    return {};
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
    const auto absent = TRY(find_absent(*this, deadline.within(clock, look_timeout)));
    TRY(noted);
    for (const std::string& other : absent) {
        const std::int64_t since = before.contains(other) ? before.at(other) : now;
        if (now - since < grace.count()) {
            times[other] = since;
            continue;
        }
        log::warning("Pacemaker lists monitors on {0} that have not run since it booted; it needs "
                     "a reprobe: crm_resource --refresh --node {0}",
                     other);
        if (!TRY(is_repair_enabled(runner, "twinsite-auto-reprobe", deadline))) {
            continue;
        }
        TRY(run(runner, {"crm_resource", "--refresh", "--node=" + other}, deadline));
        TRY(mark_present(*this, other, deadline)); // once is enough, also for older agents there
    }
    return write_times(note, times);
}

Status CibComparison::make(const Deadline& deadline) const {
    // When the last look was, in ms of the steady clock, and what it found.
    const auto note = folder / "cib";
    const auto now =
        std::chrono::duration_cast<Milliseconds>(clock.now().time_since_epoch()).count();
    const auto lock = TRY(try_lock_file(folder / "cib.lock"));
    const auto before = split(read_file(note).value_or(""));
    if (!before.empty() &&
        now - parse_integer(before.front(), 0, now).value_or(0) < interval.count()) {
        return {};
    }
    TRY(replace_file(note, std::to_string(now), 0600));
    const auto lead = TRY(find_lead(*this, deadline.within(clock, look_timeout)));
    if (!lead) {
        return {};
    }
    if (!before.empty() && before.back() == ahead) {
        const Status repaired = level(*this, *lead, deadline);
        if (repaired) {
            return {};
        }
        log::warning("cannot raise the epoch: {}", repaired.error().message);
    }
    return replace_file(note, fmt::format("{} {}", now, ahead), 0600);
}

} // namespace twinsite::ocf
