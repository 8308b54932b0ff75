// Keeps a firmware volume up to date. The I/O has its own thread, so that a process that waits for
// unavailable storage can still be killed.
#pragma once

#include <twinsite/firmware/record.hpp>

#include <array>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>

namespace twinsite::firmware {

/// Indexed by Part.
using State = std::array<std::string, 2>;

struct Destination {
    std::string name;
    std::function<Result<std::unique_ptr<Volume>>()> open;
};

Result<State> load_state(const Destination& destination);

/// OVMF programs a variable into erased flash byte by byte, in ascending order, and then goes back
/// to a status byte that validates it. Only that last write has to wait for the volume.
class FlashWrites {
public:
    /// Call it for every write: AFTER replaces BEFORE at OFFSET.
    bool can_defer(std::size_t offset, std::string_view before, std::string_view after);

private:
    std::size_t last_programmed_ = SIZE_MAX;
};

class Writer {
public:
    /// STATE is what DESTINATION holds.
    Writer(Destination destination, State state);
    Writer(const Writer&) = delete;
    Writer& operator=(const Writer&) = delete;
    ~Writer();

    /// The write is retried until it succeeds, like that of a guest's disk.
    void submit(Part part, const std::string& content);
    /// Submits the TPM's CONTENT once IS_DUE says so, unless other content has replaced it by then.
    void postpone(std::string content, std::function<bool()> is_due);
    /// Until all that was submitted for PART is durable (true), or CANCELLED says so.
    [[nodiscard]] bool wait(Part part, const std::function<bool()>& cancelled);
    /// Writes the whole state to NEXT and continues there. After an error, nothing has changed.
    Status switch_to(Destination next);

private:
    void run();
    Status write_pending();
    /// With mutex_ held.
    void enqueue(Part part, const std::string& content);

    std::timed_mutex io_mutex_; ///< of the next two; locked before mutex_
    Destination destination_;
    std::unique_ptr<Volume> volume_; ///< closed when idle

    std::mutex mutex_;
    std::condition_variable changed_;
    State state_;
    std::array<std::uint64_t, 2> submitted_{};
    std::array<std::uint64_t, 2> durable_{};
    std::string postponed_;
    std::function<bool()> is_due_; ///< empty if nothing is postponed
    bool stopping_ = false;
    std::thread thread_;
};

} // namespace twinsite::firmware
