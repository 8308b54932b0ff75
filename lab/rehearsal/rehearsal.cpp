#include "lab/rehearsal/rehearsal.hpp"

#include "lab/campaign/arena.hpp"
#include "lab/campaign/planner.hpp"
#include "lab/rehearsal/drill.hpp"
#include "lab/rehearsal/miniature.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/check.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <random>
#include <thread>

namespace twinsite::lab {

namespace {

using cli::RehearseOptions;

constexpr const char* ask_for_versions =
    "echo twinsite $(twinsite --version); echo Debian $(cat /etc/debian_version); "
    "echo Linux $(uname -r), user mode; echo DRBD $(cat /sys/module/drbd/version); "
    "dpkg-query -W -f '${Package} ${Version}\\n' pacemaker corosync libvirt0 qemu-system-x86";

/// What is played under one policy.
struct Part {
    Miniature lab;
    std::vector<Incident> incidents;
    std::optional<GuestImage> image;

    [[nodiscard]] std::string policy() const {
        return std::string(to_string(lab.topology.policy.isolation));
    }
};

Status without_errors(const std::vector<site::Finding>& findings, const std::string& what) {
    const auto error = std::ranges::find(findings, site::Severity::error, &site::Finding::severity);
    return error == findings.end()
               ? Status()
               : fail(ErrorKind::conflict, fmt::format("{}: {}: {} [{}]", what, error->where,
                                                       error->problem, error->code));
}

Result<Part> part_for(const RehearseOptions& options, const site::Topology& real,
                      const std::string& policy, const std::string& events) {
    const auto image = TRY(guest_image(options, real));
    Part part{TRY(scale_down(real, site::isolation_of(policy), image)), {}, image};
    allow_for_cpus(part.lab, std::thread::hardware_concurrency());
    site::Topology& small = part.lab.topology;
    TRY(without_errors(site::check(small), "it cannot run under " + policy));
    if (options.campaign_minutes == 0) {
        const std::string usual =
            single_failures(small) + (options.all ? double_failures(small) : "");
        part.incidents = TRY(parse_incidents(small, options.events.empty() ? usual : events));
    } else if (small.policy.failback != site::Failback::automatic) {
        small.policy.failback = site::Failback::automatic;
        part.lab.stand_ins.insert(
            "Failback is automatic: each round must end with all resources in their home sites.");
    }
    return part;
}

Result<std::vector<Part>> parts_for(const RehearseOptions& options) {
    const config::Loaded loaded = TRY(config::load_topology(options.topology));
    TRY(without_errors(loaded.topology ? site::check(*loaded.topology) : loaded.findings,
                       "\"twinsite check\" refuses it"));
    const site::Topology& real = loaded.topology.value();
    std::string events;
    if (!options.events.empty()) {
        events = TRY(read_input(options.events));
    }
    const std::vector own{std::string(to_string(real.policy.isolation))};
    std::vector<Part> parts;
    for (const std::string& policy : options.policies.empty() ? own : options.policies) {
        parts.push_back(TRY(part_for(options, real, policy, events)));
    }
    return parts;
}

class Rehearsal {
public:
    Rehearsal(const RehearseOptions& options, std::vector<Part> parts, std::FILE* progress)
        : options_(options)
        , parts_(std::move(parts))
        , progress_(progress) {
        report_.cluster = parts_.front().lab.topology.cluster;
        report_.date = fmt::format("{:%Y-%m-%d}", fmt::gmtime(std::time(nullptr)));
        report_.unfinished = "it is under way, or was interrupted";
        for (const Part& part : parts_) {
            report_.stand_ins.insert(part.lab.stand_ins.begin(), part.lab.stand_ins.end());
        }
    }

    /// As a file of events.
    void show() const {
        say(fmt::format("# It needs {} MiB of memory.", parts_.front().lab.needed_mib()));
        for (const std::string& sentence : report_.stand_ins) {
            say("# " + sentence);
        }
        for (const Part& part : parts_) {
            say(fmt::format("# Under {}:", part.policy()));
            for (const Incident& incident : part.incidents) {
                say(incident.name);
            }
        }
    }

    Status prepare() {
        std::vector<std::string> check{TWINSITE_LAB_FOLDER "/lab", "check", "--memory-mib",
                                       std::to_string(parts_.front().lab.needed_mib())};
        check.insert(check.end(), {"--disk-mib", std::to_string(parts_.front().lab.images_mib)});
        if (std::ranges::count(parts_, "arbitrated", &Part::policy) > 0) {
            check.emplace_back("--etcd");
        }
        TRY(run(check));
        TRY(save());
        say("Preparing the lab. The first time it fetches Debian, which takes some minutes.");
        TRY(run({TWINSITE_LAB_FOLDER "/lab", "root"}));
        return run({TWINSITE_LAB_FOLDER "/node-cost"});
    }

    const Report& play() {
        Status done;
        for (const Part& part : parts_) {
            done = done.and_then([&] { return play(part); });
        }
        report_.unfinished = done ? "" : done.error().message;
        if (const Status saved = save(); !saved) {
            report_.unfinished = saved.error().message;
        }
        say(report_.verdict());
        return report_;
    }

private:
    void say(const std::string& line) const {
        fmt::print(progress_, "{}\n", line);
        std::fflush(progress_);
    }

    [[nodiscard]] Status run(std::vector<std::string> argv) const {
        const auto said = TRY(process::SystemCommandRunner().run(
            {std::move(argv), {}, {}}, Deadline::after(clock_, std::chrono::hours(1))));
        return said.ok() ? Status() : fail(ErrorKind::conflict, said.error_text());
    }

    /// After each event: a rehearsal that is interrupted has its report.
    Status save() {
        report_.seconds = seconds_between(began_, clock_.now());
        return options_.report.empty() ? Status() : replace_file(options_.report, to_html(report_));
    }

    Status play(const Part& part) {
        // In memory, so that nothing is left of it however this process ends.
        const FileDescriptor memory(::memfd_create("topology", MFD_CLOEXEC));
        const std::string file = fmt::format("/proc/{}/fd/{}", ::getpid(), memory.get());
        TRY(write_attribute(file, config::to_text(part.lab.topology)));
        std::vector<std::string> words{"--for", "86400",      "--topology",
                                       file,    "--node-mib", std::to_string(part.lab.node_mib)};
        const Milliseconds to_boot = part.image ? longest_boot : Milliseconds(0);
        if (part.image) {
            std::ranges::copy(part.image->lab_options(), std::back_inserter(words));
        }
        Arena arena(TWINSITE_BUILD_FOLDER, std::move(words), false, to_boot);
        report_.policies.push_back({part.policy()});
        say(fmt::format("Under {}:", part.policy()));
        auto first = arena.ready();
        if (!first && part.image && first.error().kind == ErrorKind::timeout) {
            first.error().message +=
                "; the image has to run \"head -n 1 /dev/vdb | sh\" at its boot";
        }
        LabControl& lab = TRY(first)->lab();
        const std::string versions =
            TRY(lab.on(part.lab.topology.nodes.front().name, ask_for_versions));
        report_.versions = split(versions, "\n");
        std::size_t number = 0;
        for (const Incident& incident : part.incidents) {
            Stage& stage = *TRY(arena.ready());
            say(fmt::format("{}/{} {}", ++number, part.incidents.size(), incident.title()));
            TRY(note(arena, stage, drill(stage, part.lab.topology, incident, to_boot)));
        }
        const TimePoint end = clock_.now() + std::chrono::minutes(options_.campaign_minutes);
        while (clock_.now() < end) {
            Stage& stage = *TRY(arena.ready());
            const auto faults = plan_round(seed_of_round(seed_, unsigned(++number)), stage.plan());
            say(to_text(faults));
            TRY(note(arena, stage, drill(stage, faults)));
        }
        return {};
    }

    Status note(Arena& arena, Stage& stage, PlayedEvent event) {
        Report::Policy& policy = report_.policies.back();
        say("    " + event.summary());
        for (const std::string& finding : event.findings) {
            say("    FINDING " + finding);
        }
        if (!event.findings.empty() && !options_.report.empty()) {
            const std::string folder = fmt::format("{}.logs/{}-{}", options_.report, policy.name,
                                                   policy.events.size() + 1);
            stage.lab().keep_logs(folder, stage.plan().node_names);
            say("    the nodes' logs are in " + folder);
        }
        if (!event.home_again) {
            arena.throw_away();
        }
        policy.events.push_back(std::move(event));
        return save();
    }

    const RehearseOptions& options_;
    std::vector<Part> parts_;
    std::FILE* progress_;
    SystemClock clock_;
    TimePoint began_ = clock_.now();
    std::uint64_t seed_ = std::random_device()();
    Report report_;
};

} // namespace

Result<cli::Exit> rehearse(const RehearseOptions& options, bool json) {
    if (json && options.dry_run) {
        return fail(ErrorKind::invalid_config, "--dry-run prints a file of events, not JSON");
    }
    Rehearsal rehearsal(options, TRY(parts_for(options)), json ? stderr : stdout);
    if (options.dry_run) {
        rehearsal.show();
        return cli::Exit::fine;
    }
    TRY(rehearsal.prepare());
    const Report& report = rehearsal.play();
    if (json) {
        fmt::print("{}", to_json(report));
    }
    if (!report.unfinished.empty()) {
        return cli::Exit::cluster;
    }
    return report.passed() ? cli::Exit::fine : cli::Exit::findings;
}

} // namespace twinsite::lab
