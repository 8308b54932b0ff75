// Issues and revokes the grants of one target.
#pragma once

#include <twinsite/grant/client.hpp>
#include <twinsite/grant/store.hpp>

#include <mutex>
#include <set>
#include <string>
#include <utility>

namespace twinsite::grant {

/// The target's access control.
class Gate {
public:
    Gate() = default;
    Gate(const Gate&) = delete;
    Gate& operator=(const Gate&) = delete;
    virtual ~Gate() = default;

    /// Removes all access that RECORD does not grant, waits for its I/O, and then adds the rest.
    virtual Status enforce(const Record& record) = 0;
    virtual Result<bool> logged_in(const std::string& initiator) = 0;
};

struct Policy {
    std::set<std::uint64_t> luns{};     ///< those that can be claimed
    std::set<std::uint64_t> external{}; ///< also used without a grant, so never exclusive
    bool enforced = true;
    std::set<std::uint64_t> exported{}; ///< to individual clients; never exclusive either
};

/// Answers the requests of a grant service. Thread-safe.
class Responder {
public:
    Responder() = default;
    Responder(const Responder&) = delete;
    Responder& operator=(const Responder&) = delete;
    virtual ~Responder() = default;

    [[nodiscard]] virtual std::uint64_t generation() const = 0;
    virtual Result<Reply> handle(const Request& request, std::uint64_t seen) = 0;
};

/// Thread-safe. A list request never waits for I/O.
class Authority : public Responder {
public:
    Authority(Medium& medium, Gate& gate, Policy policy)
        : store_(medium)
        , gate_(gate)
        , policy_(std::move(policy)) {}

    /// Loads and enforces the record. After a failure, the next change tries again.
    Status open();

    [[nodiscard]] std::uint64_t generation() const override;

    /// SEEN is generation() from before the client could send REQUEST. A request never displaces a
    /// grant that is newer, however long it was delayed.
    Result<Reply> handle(const Request& request, std::uint64_t seen) override;

private:
    Status load();
    Status commit(Record record);
    void publish(Stored stored);
    Status reset(bool overwrite);
    Result<Reply> change(const Request& request, std::uint64_t seen);
    [[nodiscard]] Reply listing(const Request& request) const;

    Store store_;
    Gate& gate_;
    Policy policy_;
    std::timed_mutex changing_;
    mutable std::mutex reading_;
    /// Written under both mutexes, read under either.
    Stored stored_{Condition::unusable, "the grant record has not been read", {}};
};

} // namespace twinsite::grant
