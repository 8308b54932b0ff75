#include "lib/hypervisor/libvirt_connection.hpp"

#include <twinsite/hypervisor/events.hpp>

#include <sys/eventfd.h>

#include <mutex>
#include <thread>

namespace twinsite::hypervisor {

namespace {

using Kind = DomainEvent::Kind;

constexpr std::size_t most_waiting = 1000;
constexpr Milliseconds ping_interval{2000};
constexpr Milliseconds longest_silence = 2 * ping_interval;

} // namespace

struct DomainEvents::Shared {
    FileDescriptor signal{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
    std::mutex mutex;
    std::vector<DomainEvent> waiting;
    std::optional<TimePoint> answered;
};

namespace {

using Shared = DomainEvents::Shared;

void add(void* opaque, virDomainPtr domain, Kind kind) {
    Shared& shared = *static_cast<Shared*>(opaque);
    DomainEvent event{kind, identity_of(domain).uuid, SystemClock().now()};
    const std::scoped_lock lock(shared.mutex);
    if (shared.waiting.empty()) {
        ::eventfd_write(shared.signal.get(), 1);
    }
    if (shared.waiting.size() < most_waiting) {
        shared.waiting.push_back(std::move(event));
    }
}

Kind kind_of(int event, int detail) {
    switch (event) {
    case VIR_DOMAIN_EVENT_STOPPED:
        return detail == VIR_DOMAIN_EVENT_STOPPED_MIGRATED ||
                       detail == VIR_DOMAIN_EVENT_STOPPED_SAVED ||
                       detail == VIR_DOMAIN_EVENT_STOPPED_FROM_SNAPSHOT
                   ? Kind::left
                   : Kind::ended;
    case VIR_DOMAIN_EVENT_CRASHED:
        return Kind::troubled;
    case VIR_DOMAIN_EVENT_SUSPENDED:
        return Kind::paused;
    case VIR_DOMAIN_EVENT_RESUMED:
        return Kind::resumed;
    default:
        return Kind::other;
    }
}

int on_lifecycle(virConnectPtr, virDomainPtr domain, int event, int detail, void* opaque) {
    add(opaque, domain, kind_of(event, detail));
    return 0;
}

/// Each kind of event has a callback with further arguments of its own.
template <Kind kind, typename... Details>
void on(virConnectPtr, virDomainPtr domain, Details... /*details*/, void* opaque) {
    add(opaque, domain, kind);
}

template <typename Callback>
int subscribe(virConnectPtr connection, int id, Callback callback, Shared& shared) {
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-reinterpret-cast): as VIR_DOMAIN_EVENT_CALLBACK.
    const auto generic = reinterpret_cast<virConnectDomainEventGenericCallback>(
        reinterpret_cast<void (*)()>(callback));
    return virConnectDomainEventRegisterAny(connection, nullptr, id, generic, &shared, nullptr);
}

void note_answer(Shared& shared, std::optional<TimePoint> answered) {
    const std::scoped_lock lock(shared.mutex);
    shared.answered = answered;
}

/// Until the connection breaks.
void listen(virConnectPtr connection, Shared& shared) {
    const std::array callbacks{
        subscribe(connection, VIR_DOMAIN_EVENT_ID_LIFECYCLE, on_lifecycle, shared),
        subscribe(connection, VIR_DOMAIN_EVENT_ID_IO_ERROR,
                  &on<Kind::troubled, const char*, const char*, int>, shared),
        subscribe(connection, VIR_DOMAIN_EVENT_ID_WATCHDOG, &on<Kind::troubled, int>, shared),
        subscribe(connection, VIR_DOMAIN_EVENT_ID_AGENT_LIFECYCLE, &on<Kind::other, int, int>,
                  shared),
        subscribe(connection, VIR_DOMAIN_EVENT_ID_MIGRATION_ITERATION, &on<Kind::other, int>,
                  shared)};
    SystemClock clock;
    for (unsigned long version = 0; virConnectGetLibVersion(connection, &version) == 0;
         clock.pause(ping_interval)) {
        note_answer(shared, clock.now());
    }
    note_answer(shared, std::nullopt);
    // Each holds a reference to the connection. They are dropped here also when the daemon is gone.
    for (const int callback : callbacks) {
        if (callback >= 0) {
            virConnectDomainEventDeregisterAny(connection, callback);
        }
    }
}

void run_event_loop() {
    static std::once_flag once;
    std::call_once(once, [] {
        initialise_libvirt();
        if (virEventRegisterDefaultImpl() == 0) {
            std::thread([] {
                while (virEventRunDefaultImpl() == 0) {
                }
            }).detach();
        }
    });
}

} // namespace

DomainEvents::DomainEvents(std::string uri)
    : shared_(std::make_shared<Shared>()) {
    run_event_loop();
    std::thread([shared = shared_, uri = std::move(uri)] {
        for (SystemClock clock;; clock.pause(ping_interval)) {
            if (const ConnectHandle connection(virConnectOpenReadOnly(uri.c_str())); connection) {
                listen(connection.get(), *shared);
            }
        }
    }).detach();
}

int DomainEvents::descriptor() const {
    return shared_->signal.get();
}

std::vector<DomainEvent> DomainEvents::take() {
    const std::scoped_lock lock(shared_->mutex);
    eventfd_t count = 0;
    ::eventfd_read(shared_->signal.get(), &count);
    return std::exchange(shared_->waiting, {});
}

bool DomainEvents::answers(TimePoint now) const {
    const std::scoped_lock lock(shared_->mutex);
    return shared_->answered && now - *shared_->answered < longest_silence;
}

} // namespace twinsite::hypervisor
