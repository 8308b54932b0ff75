// A background process that listens to DRBD's events, so that a lost link is told at once and not
// with the next monitor.
#pragma once

#include "agents/mirror/caretaker.hpp"
#include "agents/mirror/link_history.hpp"

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/mirror/contact.hpp>
#include <twinsite/process/background.hpp>
#include <twinsite/quorum/members.hpp>

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

namespace twinsite::mirror {

// Keeps the record of when the peer was last connected and who has been a member since
// (twinsite/mirror/contact.hpp), for a fence handler that has to know it later.

class PeerWatch {
public:
    /// Goes on with the record that a predecessor left in FOLDER.
    PeerWatch(std::string_view resource, const std::filesystem::path& folder, const Clock& clock);

    /// To be called at every event, and at least every second: a longer gap is on record as one.
    void look(const LinkHistory& link);
    /// The same without writing, while the file still belongs to a predecessor.
    void observe(const LinkHistory& link);
    [[nodiscard]] const PeerRecord& record() const { return record_; }

private:
    void look_at_members(TimePoint now);
    void write();

    std::string resource_;
    std::filesystem::path folder_;
    const Clock& clock_;
    PeerRecord record_;
    std::optional<quorum::Members> members_;
    FileDescriptor open_;
    bool told_ = false;
};

/// Whether a watcher that has observed OWN since BEGUN can replace the one that wrote STORED
/// without losing anything that a failover depends on. Pure.
bool supersedes(const PeerRecord& own, const Result<PeerRecord>& stored, TimePoint begun,
                TimePoint now);

class LinkWatcher {
public:
    LinkWatcher() = default;
    LinkWatcher(const LinkWatcher&) = delete;
    LinkWatcher& operator=(const LinkWatcher&) = delete;
    virtual ~LinkWatcher() = default;

    /// Begin to watch; nothing happens when somebody watches already, except that a watcher
    /// of another release is replaced as soon as that is safe.
    virtual Status keep_watching() = 0;
    /// It ends by itself with the resource; this makes sure. Error timeout.
    virtual Status end(const Deadline& deadline) = 0;
};

/// The process holds the lock on RUN/RESOURCE.watcher.
class BackgroundLinkWatcher final : public LinkWatcher {
public:
    struct Duty {
        std::string resource;
        Folders folders;
        bool health = false; ///< also say it in #health-mirror-RESOURCE
        std::string node{};  ///< this one
    };

    BackgroundLinkWatcher(Duty duty, Clock& clock);

    Status keep_watching() override;
    Status end(const Deadline& deadline) override;

private:
    Duty duty_;
    process::LockedBackground process_;
};

} // namespace twinsite::mirror
