#include "lib/mirror/reports.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/value_rules.hpp>
#include <twinsite/mirror/drbd.hpp>
#include <twinsite/mirror/generation.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <string_view>

namespace twinsite::mirror {

namespace {

/// drbdadm's and drbdsetup's exit codes that say what is wrong (drbd-utils 9.22, drbdsetup.c).
constexpr int exit_refused = 11;
constexpr int exit_no_disk = 16;
constexpr int exit_no_good_data = 17;
constexpr int most_minors = 0xFFFFF; // minors have 20 bits

/// A healthy kernel answers within milliseconds, a loaded machine within a second or two.
constexpr Milliseconds timeout{6000};

process::Command command(std::vector<std::string> argv) {
    return {.argv = std::move(argv),
            .input = {},
            // Debian's utilities are newer than its kernel module on purpose.
            .environment = {{"DRBD_DONT_WARN_ON_VERSION_MISMATCH", "1"}, {"LC_ALL", "C"}}};
}

ErrorKind kind_of(int exit_code) {
    switch (exit_code) {
    case exit_refused:
    case exit_no_disk:
    case exit_no_good_data:
        return ErrorKind::conflict;
    default:
        return ErrorKind::internal;
    }
}

Status outcome(const process::Command& what, const Result<process::Output>& output) {
    if (!output) {
        return fail(output.error());
    }
    if (output->ok()) {
        return {};
    }
    return fail(kind_of(output->exit_code),
                fmt::format("{}: {}", join(what.argv, " "), what_went_wrong(*output)));
}

bool says_undefined(std::string_view reason) {
    return reason.find("not defined in your config") != std::string_view::npos ||
           reason.find("no resources defined") != std::string_view::npos;
}

Error undefined(std::string_view resource) {
    return {ErrorKind::not_found,
            fmt::format("the DRBD configuration defines no resource {} for this node: check the "
                        "files and host names in /etc/drbd.d",
                        resource)};
}

/// Why DRBD 9 will never come up on this node as it is, from what drbdadm adjust said; "" when that
/// is not known.
std::string lasting_fault(const process::Output& output) {
    const auto says = [&](std::string_view text) {
        return output.err.find(text) != std::string::npos;
    };
    if (says("ambiguous node id")) {
        return "the configured node-id does not match the DRBD metadata: restore the order of "
               "sites and copies in the topology";
    }
    if (says("Not enough free bitmap")) {
        return "the DRBD metadata has no slot for another peer: remove the new replica from the "
               "topology";
    }
    if (says("No valid meta data found")) {
        return "the disk has no metadata for DRBD 9: 8.4 metadata must be converted first";
    }
    return says("Parse error") ? "DRBD 9 cannot parse its configuration: " + what_went_wrong(output)
                               : "";
}

/// drbdadm adjust looks, then acts: whoever connects in between makes it fail (ERR_LOCAL_ADDR and
/// ERR_NET_CONFIGURED of linux/drbd.h). A second look finds nothing left to do.
bool may_be_connected_already(const process::Output& output) {
    return output.err.find("Failure: (102)") != std::string::npos ||
           output.err.find("Failure: (125)") != std::string::npos;
}

bool says_nothing(std::string_view line) {
    return line.empty() || line.starts_with("Command '") || line.starts_with("additional info") ||
           line.starts_with("modinfo: ") || line.starts_with("Marked additional ");
}

std::string first_complaint(const process::Output& output) {
    std::string said;
    for (const std::string_view line : lines(output.err)) {
        const std::string_view text = trim(line);
        if (!said.empty()) {
            return printable(line.starts_with('\t') ? fmt::format("{} {}", said, text) : said, 200);
        }
        said = says_nothing(text) ? "" : text;
    }
    return said.empty() ? output.error_text() : printable(said, 200);
}

} // namespace

std::string what_went_wrong(const process::Output& output) {
    // drbdadm quotes the drbdsetup command that failed, with all of its options.
    constexpr std::string_view option = "shared-secret";
    const std::string said = first_complaint(output);
    const auto at = said.find(option);
    return at == std::string::npos ? said : said.substr(0, at + option.size()) + " [redacted]";
}

Status check_resource_name(std::string_view name) {
    return value_rules::drbd_resource_name(name);
}

Drbd::Drbd(std::string resource, process::CommandRunner& runner)
    : Drbd(std::move(resource), runner, Paths{}) {}

Drbd::Drbd(std::string resource, process::CommandRunner& runner, Paths paths)
    : resource_(std::move(resource))
    , runner_(runner)
    , paths_(std::move(paths)) {}

Result<int> Drbd::module_version() const {
    const auto text = read_file(paths_.proc_drbd);
    if (!text) {
        return text.error().kind == ErrorKind::not_found ? Result<int>(0) : fail(text.error());
    }
    // "version: 8.4.11 (api:1/proto:86-101)"
    const auto words = split(*text, " \t\n.");
    const auto number = [&](std::size_t at) {
        return at < words.size() ? parse_integer(words[at], 0, 99).value_or(-1) : -1;
    };
    const std::int64_t major = number(1);
    const std::int64_t minor = number(2);
    if (major < 0 || minor < 0) {
        return fail(ErrorKind::protocol,
                    fmt::format("{} does not contain a DRBD version", paths_.proc_drbd.string()));
    }
    if (major < 8 || (major == 8 && minor < 4)) {
        return fail(
            ErrorKind::not_installed,
            fmt::format("the DRBD module of this node is {}.{}: 8.4 or 9 is needed", major, minor));
    }
    return static_cast<int>(major);
}

Result<Observation> Drbd::observe(const Deadline& deadline) {
    // drbdsetup would load the module; without the module there is no resource.
    const auto version = TRY(module_version());
    if (version == 0) {
        return Observation{};
    }
    const bool nine = version >= 9;
    const SystemClock clock;
    auto seen = ask_drbdsetup(nine, nine ? deadline : deadline.within(clock, timeout));
    if (!seen && nine && seen.error().kind != ErrorKind::timeout) {
        if (const auto tools = check_tools(deadline); !tools) {
            // Not not_installed: from a probe, Pacemaker takes that for "stopped".
            return fail(ErrorKind::protocol, tools.error().message);
        }
    }
    if (seen && seen->role == Role::primary && may_be_joining(*seen)) {
        return without_joining_volumes(*std::move(seen), many_volumes(deadline));
    }
    if (seen || nine || seen.error().kind != ErrorKind::timeout) {
        return seen;
    }
    auto second_hand = read_proc(deadline);
    if (!second_hand) {
        return seen;
    }
    second_hand->detour = fmt::format(
        "drbdsetup timed out after {} s; using the state from /proc/drbd", timeout.count() / 1000);
    return second_hand;
}

Result<Observation> Drbd::ask_drbdsetup(bool nine, const Deadline& deadline) {
    const auto what = nine ? command({"drbdsetup", "status", "--json"})
                           : command({"drbdsetup", "events2", "--now", "--statistics", resource_});
    const auto output = runner_.run(what, deadline);
    TRY(outcome(what, output));
    return nine ? parse_status(output->out, resource_) : parse_events(output->out, resource_);
}

Result<Observation> Drbd::read_proc(const Deadline& deadline) {
    // Reads DRBD's configuration only, and asks the kernel nothing.
    const auto what = command({"drbdadm", "sh-minor", resource_});
    const auto output = runner_.run(what, deadline);
    TRY(outcome(what, output));
    std::vector<int> minors;
    for (const std::string& word : split(output->out)) {
        if (const auto minor = parse_integer(word, 0, most_minors)) {
            minors.push_back(static_cast<int>(*minor));
        }
    }
    const auto text = read_file(paths_.proc_drbd);
    return text ? parse_proc_drbd(*text, minors) : fail(text.error());
}

Status Drbd::drbdadm(std::string_view verb, const Deadline& deadline) {
    const auto what = command({"drbdadm", std::string(verb), resource_});
    return outcome(what, runner_.run(what, deadline));
}

Status Drbd::check_tools(const Deadline& deadline) {
    if (module_version().value_or(0) < 9) {
        return {};
    }
    const auto said = runner_.run(command({"drbdadm", "--version"}), deadline);
    if (said && said->out.find("DRBDADM_VERSION=8.") != std::string::npos) {
        return fail(ErrorKind::not_installed, "the DRBD module is version 9 and drbd-utils are "
                                              "version 8: install drbd-utils 9.22 or later");
    }
    return {};
}

Status Drbd::check_configured(const Deadline& deadline) {
    TRY(check_tools(deadline));
    const auto what = command({"drbdadm", "sh-dev", resource_});
    const auto output = TRY(runner_.run(what, deadline));
    if (output.ok()) {
        return {};
    }
    const std::string said = what_went_wrong(output);
    if (says_undefined(said)) {
        return fail(undefined(resource_));
    }
    return fail(ErrorKind::not_installed, fmt::format("this node's DRBD configuration: {}", said));
}

Status Drbd::bring_up(const Deadline& deadline) {
    const auto version = TRY(module_version());
    if (version == 0) {
        const auto modprobe = command({"modprobe", "drbd"});
        if (const auto done = outcome(modprobe, runner_.run(modprobe, deadline)); !done) {
            return fail(
                done.error().kind == ErrorKind::timeout ? done.error().kind
                                                        : ErrorKind::not_installed,
                fmt::format("the DRBD kernel module cannot be loaded: {}", done.error().message));
        }
    }
    // adjust also completes a bring-up that was interrupted between any two steps; up does not.
    const auto adjust = command({"drbdadm", "adjust", resource_});
    auto output = runner_.run(adjust, deadline);
    if (output && !output->ok() && may_be_connected_already(*output)) {
        output = runner_.run(adjust, deadline);
    }
    const auto up = outcome(adjust, output);
    if (!up && output && module_version().value_or(0) >= 9) {
        if (const std::string fault = lasting_fault(*output); !fault.empty()) {
            return fail(ErrorKind::not_installed, fmt::format("{}: {}", resource_, fault));
        }
    }
    // drbdadm has no exit codes for these failures.
    const std::string said = !up && output ? what_went_wrong(*output) : "";
    if (says_undefined(said)) {
        return fail(undefined(resource_));
    }
    // "open(/dev/vg/red) failed: No such file or directory"
    return said.ends_with(") failed: No such file or directory")
               ? fail(ErrorKind::unreachable, up.error().message)
               : up;
}

Status Drbd::bring_down(const Deadline& deadline) {
    // It reads every file and talks to every peer; what hangs there must not use up all the time.
    const SystemClock clock;
    const auto down = drbdadm("down", deadline.within(clock, deadline.left(clock) / 2));
    if (down) {
        return {};
    }
    // The file may have gone or changed since the start; the kernel still knows the resource.
    const auto what = command({"drbdsetup", "down", resource_});
    return outcome(what, runner_.run(what, deadline));
}

Status Drbd::set_role(const std::vector<std::string>& role, const Deadline& deadline) {
    std::vector<std::string> names{resource_};
    if (const auto version = TRY(module_version()); version < 9) {
        const auto seen = TRY(observe(deadline));
        names.clear();
        for (const Volume& volume : seen.volumes) {
            names.push_back(std::to_string(volume.minor));
        }
    }
    for (const std::string& name : names) {
        std::vector<std::string> words{"drbdsetup", role.front(), name};
        words.insert(words.end(), role.begin() + 1, role.end());
        const auto what = command(std::move(words));
        TRY(outcome(what, runner_.run(what, deadline)));
    }
    return names.empty() ? fail(ErrorKind::not_found, fmt::format("{} has no volume", resource_))
                         : Status();
}

std::vector<KernelVolume> Drbd::many_volumes(const Deadline& deadline) const {
    std::vector<KernelVolume> volumes;
    if (paths_.proc_drbd == Paths().proc_drbd) {
        volumes = kernel_volumes(deadline.within(SystemClock(), timeout)).value_or(volumes);
    }
    std::erase_if(volumes, [this](const KernelVolume& each) { return each.resource != resource_; });
    return volumes.size() > 1 ? volumes : std::vector<KernelVolume>();
}

Status Drbd::change_all(const std::vector<KernelVolume>& volumes, KernelCommand change,
                        const char* verb, const Deadline& deadline) {
    const auto with_drbdsetup = [&](int minor) {
        const auto what = command({"drbdsetup", verb, std::to_string(minor)});
        return outcome(what, runner_.run(what, deadline));
    };
    TRY(with_drbdsetup(volumes.front().minor));
    std::vector<int> rest;
    std::ranges::transform(std::span(volumes).subspan(1), std::back_inserter(rest),
                           &KernelVolume::minor);
    const std::size_t done = TRY(run_in_kernel(change, rest, deadline));
    for (const int minor : std::span(rest).subspan(done)) {
        TRY(with_drbdsetup(minor));
    }
    return {};
}

Status Drbd::promote_by(const std::vector<std::string>& role, const Deadline& deadline) {
    std::vector<std::string> words{"drbdadm"};
    words.insert(words.end(), role.begin(), role.end());
    words.push_back(resource_);
    const auto what = command(std::move(words));
    auto promoted = outcome(what, runner_.run(what, deadline));
    if (promoted || promoted.error().kind != ErrorKind::internal) {
        return promoted;
    }
    // A typing error in the file of another resource: drbdadm reads none then. The kernel asks and
    // refuses all the same.
    const auto readable = runner_.run({{"drbdadm", "sh-minor", resource_}, {}, {}}, deadline);
    return readable && !readable->ok() ? set_role(role, deadline) : promoted;
}

Status Drbd::promote(const Deadline& deadline) {
    const auto volumes = many_volumes(deadline);
    return volumes.empty() ? promote_by({"primary"}, deadline)
                           : change_all(volumes, KernelCommand::primary, "primary", deadline);
}

Status Drbd::promote_stale(const Deadline& deadline) {
    return promote_by({"primary", "--force"}, deadline);
}

Status Drbd::demote(const Deadline& deadline) {
    if (const auto volumes = many_volumes(deadline); !volumes.empty()) {
        return change_all(volumes, KernelCommand::secondary, "secondary", deadline);
    }
    auto demoted = drbdadm("secondary", deadline);
    if (demoted || demoted.error().kind != ErrorKind::internal) {
        return demoted;
    }
    const auto directly = set_role({"secondary"}, deadline);
    return directly || directly.error().kind == ErrorKind::conflict ? directly : demoted;
}

Status Drbd::fetch_marked(const Deadline& deadline) {
    if (const auto version = TRY(module_version()); version >= 9) {
        return fail(ErrorKind::conflict,
                    fmt::format("DRBD 9 would lose track of the blocks; on the promoted node, run "
                                "drbdadm invalidate-remote --reset-bitmap=no {}",
                                resource_));
    }
    const Status ended = drbdadm("disconnect", deadline);
    const Status begun = drbdadm("connect", deadline);
    return ended ? begun : ended;
}

Status Drbd::resume_io(const Observation& seen, const Deadline& deadline) {
    if (const auto volumes = many_volumes(deadline); !volumes.empty()) {
        return change_all(volumes, KernelCommand::resume_io, "resume-io", deadline);
    }
    for (const Volume& volume : seen.volumes) {
        const auto what = command({"drbdsetup", "resume-io", std::to_string(volume.minor)});
        TRY(outcome(what, runner_.run(what, deadline)));
    }
    return {};
}

Result<Options> Drbd::options(const Deadline& deadline) {
    const auto what = command({"drbdsetup", "show", resource_});
    const auto output = runner_.run(what, deadline);
    TRY(outcome(what, output));
    return parse_options(output->out);
}

Result<std::string> Drbd::generation(const Observation& seen, const Deadline& deadline) {
    const bool nine = is_drbd_9(seen);
    Generations all;
    const auto known = many_volumes(deadline);
    for (const Volume& volume : seen.volumes) {
        if (volume.disk <= Disk::failed) {
            continue; // its metadata went with the disk
        }
        const auto same = std::ranges::find(known, volume.minor, &KernelVolume::minor);
        if (const auto generation = same == known.end() ? std::nullopt : same->generation) {
            all.emplace(volume.volume, *generation);
            continue;
        }
        const auto what = nine ? command({"drbdsetup", "get-gi", resource_,
                                          std::to_string(seen.peers.front().node_id),
                                          std::to_string(volume.volume)})
                               : command({"drbdsetup", "get-gi", std::to_string(volume.minor)});
        const auto output = runner_.run(what, deadline);
        TRY(outcome(what, output));
        all.emplace(volume.volume, TRY(parse_generation(output->out)));
    }
    return all.empty() ? fail(ErrorKind::not_found, fmt::format("{} has no local disk", resource_))
                       : Result<std::string>(to_string(all));
}

} // namespace twinsite::mirror
