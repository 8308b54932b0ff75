// What libvirt says of its domains by itself. Threads of its own listen, and connect again whenever
// the daemon has gone: who uses this never waits for libvirt.
#pragma once

#include <twinsite/base/deadline.hpp>

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::hypervisor {

struct DomainEvent {
    enum class Kind {
        ended,    ///< shut down, destroyed, killed
        left,     ///< ended, because libvirt migrated, saved or reverted it
        troubled, ///< an I/O error, a panic, its watchdog
        paused,
        resumed,
        other, ///< its guest agent came or went, a migration got on, ...
    };

    Kind kind = Kind::other;
    std::string uuid;
    TimePoint at{};
};

class DomainEvents {
public:
    /// The threads last as long as the process.
    explicit DomainEvents(std::string uri);

    /// Readable when take() has something.
    [[nodiscard]] int descriptor() const;
    /// In their order. Beyond a thousand that wait, events are lost.
    [[nodiscard]] std::vector<DomainEvent> take();
    /// Whether the daemon has answered within the last seconds.
    [[nodiscard]] bool answers(TimePoint now) const;

    struct Shared;

private:
    std::shared_ptr<Shared> shared_;
};

} // namespace twinsite::hypervisor
