#include "twinsited/watch.hpp"

#include "ocf/exit_code.hpp"

#include <twinsite/base/table.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/hypervisor/guest_process.hpp>
#include <twinsite/hypervisor/storage_probe.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>

namespace twinsite::daemon {

namespace {

constexpr std::size_t most_libvirts = 4;
constexpr int most_lines = 1000;

std::int64_t milliseconds(TimePoint::duration duration) {
    return std::chrono::duration_cast<Milliseconds>(duration).count();
}

constexpr Milliseconds action_timeout{20'000};
/// The daemon does nothing else meanwhile.
constexpr Milliseconds tool_timeout{5000};

} // namespace

Watch::Watch(Adapters adapters)
    : adapters_(std::move(adapters)) {}

Status Watch::begin() {
    EventLoop& loop = adapters_.loop;
    TRY(loop.watch(adapters_.mailbox.descriptor(), [this] { read_messages(); }));
    TRY(loop.watch(exits_.descriptor(), [this] {
        for (const ProcessExits::Exit& exit : exits_.take()) {
            take(exit);
        }
    }));
    TRY(loop.watch(targets_.descriptor(), [this] {
        for (const Topic& topic : targets_.take()) {
            doubt(topic, "target");
        }
    }));
    const auto& addresses = addresses_.emplace(TRY(network::AddressEvents::open()));
    return loop.watch(addresses.descriptor(), [this, &addresses] {
        for (const network::IpAddress& address : addresses.take_removed()) {
            doubt("address " + address.text(), "address");
        }
    });
}

// What agents say and ask.

bool Watch::read_messages() {
    return adapters_.mailbox.read([this](const Message& message) { return take(message); });
}

std::optional<std::string> Watch::take(const Message& message) {
    const TimePoint now = adapters_.clock.now();
    if (message.kind == Message::Kind::status) {
        return status();
    }
    if (message.kind == Message::Kind::question) {
        const Message* monitor = list_.answer_to(message, now);
        const std::string proof = monitor == nullptr ? "" : prove(*monitor).value_or("");
        adapters_.metrics.count_question(!proof.empty());
        if (proof.empty()) {
            list_.void_proof(message.resource);
        }
        return proof;
    }
    if (message.kind == Message::Kind::end) {
        adapters_.metrics.count_action(message.agent, message.action, message.time);
    }
    if (adapters_.on_action) {
        adapters_.on_action(message);
    }
    if (list_.take(message, now)) {
        subscribe(message);
    }
    return std::nullopt;
}

/// It rests on how things are now, and not on having missed no event.
Result<std::string> Watch::prove(const Message& monitor) const {
    const auto void_because = [](std::string why) {
        return fail(ErrorKind::conflict, std::move(why));
    };
    if (!monitor.guest || !monitor.guest->proof) {
        return void_because("the agent runs its own check");
    }
    const Guest& guest = *monitor.guest;
    const Proof& proof = *guest.proof;
    const TimePoint now = adapters_.clock.now();
    if (const auto libvirt = libvirts_.find(guest.uri);
        libvirt == libvirts_.end() || !libvirt->second.answers(now)) {
        return void_because("libvirt is not responding");
    }
    for (const auto& [file, stamp] : proof.stamps) {
        if (stamp_of(file) != stamp) {
            return void_because(file + " has changed");
        }
    }
    const auto process = TRY(hypervisor::process_with_id(guest.process));
    if (std::string_view("RSD").find(process.state) == std::string_view::npos) {
        return void_because("its process is not running");
    }
    const auto silence = TRY(hypervisor::iscsi_silence(proof.iscsi_ports, guest.process));
    if (!silence || *silence >= proof.longest_silence) {
        return void_because("its disks are not responding");
    }
    return fmt::format("process {} is running{}; nothing has changed in {} ms", guest.process,
                       proof.iscsi_ports.empty() ? "" : " and its disks respond",
                       milliseconds(now - monitor.sent));
}

std::string Watch::status() const {
    const TimePoint now = adapters_.clock.now();
    std::vector<Row> rows{{{"resource"}, {"last check"}, {"event sources"}, {"current state"}}};
    for (const auto& [resource, entry] : list_.entries()) {
        const auto proof = prove(entry.monitor);
        const std::string known = proof ? *proof : proof.error().message;
        rows.push_back({{resource},
                        {fmt::format("{} s ago", milliseconds(now - entry.monitor.sent) / 1000)},
                        {join(topics_of(entry.monitor), ", ")},
                        {entry.due || entry.call ? "check in progress" : known}});
    }
    const std::string resources = list_.entries().empty()
                                      ? "No resources have been monitored on this host recently.\n"
                                      : join(table_lines(rows, false), "\n") + "\n";
    return (adapters_.health() + resources).substr(0, longest_message);
}

MonitoredGuests Watch::monitored_guests() const {
    MonitoredGuests guests;
    for (const auto& [resource, entry] : list_.entries()) {
        if (entry.monitor.guest) {
            guests[entry.monitor.guest->process] = {resource.substr(0, resource.find(':')),
                                                    entry.monitor.parameters};
        }
    }
    return guests;
}

bool Watch::libvirt_answers(const std::string& uri) {
    subscribe_to_libvirt(uri);
    const auto libvirt = libvirts_.find(uri);
    // One beyond the limit is not watched, and must not make the host unready.
    return libvirt == libvirts_.end() || libvirt->second.answers(adapters_.clock.now());
}

// Events.

void Watch::subscribe(const Message& monitor) {
    if (monitor.guest) {
        subscribe_to_libvirt(monitor.guest->uri);
        adapters_.metrics.name_guest(monitor.guest->uuid, monitor.resource);
        const pid_t process = monitor.guest->process;
        if (const Status watched = process > 0 ? exits_.watch(monitor.resource, process) : Status();
            !watched) {
            list_.void_proof(monitor.resource);
            if (watched.error().kind == ErrorKind::not_found) {
                list_.doubt(monitor.resource, adapters_.clock.now());
            }
        }
    } else if (monitor.agent == "mirror") {
        subscribe_to_drbd();
    } else if (const auto iqn = monitor.parameters.find("iqn"); iqn != monitor.parameters.end()) {
        targets_.watch(iqn->second);
    }
}

void Watch::subscribe_to_libvirt(const std::string& uri) {
    if (libvirts_.contains(uri) || libvirts_.size() >= most_libvirts) {
        return;
    }
    auto& events = libvirts_.try_emplace(uri, uri).first->second;
    const Status watched = adapters_.loop.watch(events.descriptor(), [this, &events] {
        for (const hypervisor::DomainEvent& event : events.take()) {
            take(event);
        }
    });
    if (!watched) {
        log::warning("cannot receive events from {}: {}", uri, watched.error().message);
    }
}

/// When the program ends, the next monitor of a mirror starts it again.
void Watch::subscribe_to_drbd() {
    if (drbd_) {
        return;
    }
    auto stream = process::LineStream::open({{"drbdsetup", "events2", "all"}, {}, {}});
    if (stream && adapters_.loop.watch(stream->descriptor(), [this] { read_drbd(); })) {
        drbd_.emplace(std::move(*stream));
    }
}

void Watch::read_drbd() {
    for (int i = 0; drbd_ && i < most_lines; ++i) {
        const auto line = drbd_->next(Milliseconds(0));
        if (!line) {
            adapters_.loop.unwatch(drbd_->descriptor());
            drbd_.reset();
        } else if (!*line) {
            return;
        } else if (const auto topic = troubled_mirror(**line)) {
            doubt(*topic, "drbd");
        }
    }
}

void Watch::doubt(const Topic& topic, const char* source) {
    adapters_.metrics.count_event(source);
    for (const std::string& resource : list_.resources_of(topic)) {
        list_.doubt(resource, adapters_.clock.now());
    }
}

void Watch::take(const hypervisor::DomainEvent& event) {
    using enum hypervisor::DomainEvent::Kind;
    if (event.kind != other && event.kind != troubled) {
        adapters_.metrics.note_guest(event.uuid, event.kind == paused, event.at);
    }
    const Topic topic = "domain " + event.uuid;
    if (event.kind == ended || event.kind == troubled) {
        doubt(topic, "libvirt");
        return;
    }
    adapters_.metrics.count_event("libvirt");
    for (const std::string& resource : list_.resources_of(topic)) {
        event.kind == left ? list_.forget(resource) : list_.void_proof(resource);
    }
}

/// Its process is the guest (decision 0041): nobody has to look, and libvirt needs longer to
/// notice.
void Watch::take(const ProcessExits::Exit& exit) {
    const TimePoint now = adapters_.clock.now();
    adapters_.metrics.count_event("process");
    const auto entry = list_.entries().find(exit.resource);
    if (entry == list_.entries().end()) {
        return;
    }
    const std::optional<Guest>& guest = entry->second.monitor.guest;
    if (!guest || guest->process != exit.process) {
        return;
    }
    list_.void_proof(exit.resource);
    if (!hypervisor::is_meant_to_live(guest->status_file, exit.process)) {
        return; // libvirt's event says what it was
    }
    const bool starved = adapters_.kernel_log.read().has_killed(exit.process);
    tell({entry->second.monitor, static_cast<int>(ocf::ExitCode::not_running),
          starved ? fmt::format("the kernel killed its process {}: this host is out of memory",
                                exit.process)
                  : fmt::format("its process {} crashed or was killed", exit.process),
          now});
}

// What follows.

void Watch::turn() {
    if (!list_.is_busy()) {
        return;
    }
    for (const cluster::ActionResult& result : adapters_.executor.take_results()) {
        if (const auto failure = list_.check_ended(result, adapters_.clock.now())) {
            tell(*failure);
        }
    }
    // An action that caused the event has announced itself before.
    while (list_.next_check(adapters_.clock.now()) && read_messages()) {
        const auto check = list_.next_check(adapters_.clock.now());
        if (!check) {
            return;
        }
        const bool monitored = adapters_.executor.is_monitored(check->resource).value_or(false);
        if (const int call = monitored ? adapters_.executor.begin(*check).value_or(0) : 0;
            call > 0) {
            list_.check_begun(*check, call, adapters_.clock.now());
        } else {
            list_.forget(check->resource);
        }
    }
}

void Watch::tell(const Failure& failure) {
    const std::string& resource = failure.monitor.resource;
    const bool all_read = read_messages();
    const auto entry = list_.entries().find(resource);
    // An action has begun, or one has ended and another monitor speaks of what runs now.
    if (!all_read || entry == list_.entries().end() ||
        entry->second.monitor.sent != failure.monitor.sent) {
        list_.doubt(resource, failure.noticed);
        return;
    }
    const Status told = report(failure, adapters_.executor, adapters_.runner, adapters_.clock);
    const TimePoint now = adapters_.clock.now();
    list_.failure_told(resource, now);
    if (told) {
        adapters_.metrics.count_failure(failure.monitor.agent, now - failure.noticed);
        log::warning("{} has failed: {}; Pacemaker was notified after {} ms", resource,
                     reason_of(failure), milliseconds(now - failure.noticed));
    } else {
        log::notice("{}: {}; deferring to the recurring monitor: {}", resource, reason_of(failure),
                    told.error().message);
    }
}

void Watch::tidy_up() {
    list_.tidy_up(adapters_.clock.now());
    exits_.keep_only(list_.entries());
    if (!list_.is_busy()) {
        static_cast<void>(adapters_.executor.take_results()); // others', which would pile up
    }
    adapters_.metrics.set_watched(list_.entries().size());
}

std::string reason_of(const Failure& failure) {
    if (!failure.reason.empty()) {
        return failure.reason;
    }
    const auto topics = topics_of(failure.monitor);
    return topics.size() == 1 ? fmt::format("{} is gone", topics.front()) : "it is gone";
}

Status report(const Failure& failure, cluster::Executor& executor, process::CommandRunner& runner,
              const Clock& clock) {
    const std::string& resource = failure.monitor.resource;
    const auto node = failure.monitor.parameters.find("CRM_meta_on_node");
    if (node == failure.monitor.parameters.end()) {
        return fail(ErrorKind::conflict, "its monitor did not report the node name");
    }
    if (!may_use_executor(failure.monitor)) { // and "crm_resource --fail" is ignored there
        return fail(ErrorKind::conflict, "a remote node cannot notify Pacemaker");
    }
    if (!TRY(executor.is_managed(resource, node->second))) {
        return fail(ErrorKind::conflict, "it is unmanaged or in maintenance");
    }
    // Last, so that the controller has no time to begin a stop in between.
    if (!TRY(executor.is_monitored(resource))) {
        return fail(ErrorKind::conflict, "Pacemaker is not currently monitoring it");
    }
    // The controller reads its own version from among the monitor's parameters.
    cluster::Action action{resource, failure_action, failure.monitor.parameters, action_timeout,
                           true};
    action.parameters.erase("CRM_meta_interval");
    action.parameters[exit_code_parameter] = std::to_string(failure.exit_code);
    action.parameters[reason_parameter] = reason_of(failure);
    const auto begun = executor.begin(action);
    if (begun || begun.error().kind == ErrorKind::timeout) {
        return begun.map([](int) {});
    }
    // Its reason is always "Simulated failure".
    TRY(runner.run_ok(
        {{"crm_resource", "--fail", "--resource=" + resource, "--node=" + node->second}, {}, {}},
        Deadline::after(clock, tool_timeout)));
    return {};
}

} // namespace twinsite::daemon
