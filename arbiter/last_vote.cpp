#include "arbiter/last_vote.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/site/times.hpp>

#include <string>

namespace twinsite::arbiter {

std::int64_t LastVote::now_ms() const {
    return std::chrono::duration_cast<Milliseconds>(clock_.now().time_since_epoch()).count();
}

void LastVote::note() const {
    // Without the note the vote counts as stale.
    static_cast<void>(write_note(note_, std::to_string(now_ms())));
}

void LastVote::withdraw_if_stale(quorum::Device& device) const {
    const std::int64_t now = now_ms();
    const auto noted = parse_integer(trim(read_file(note_).value_or("")), 0, now);
    if (!noted || now - *noted >= site::Times::arbiter_device_timeout_ms) {
        withdraw_vote(device);
    }
}

void withdraw_vote(quorum::Device& device) {
    if (!device.is_attached()) {
        return;
    }
    if (const auto taken = device.look().and_then([&] { return device.vote(false); }); !taken) {
        log::warning("cannot withdraw the last vote: {}", taken.error().message);
    }
}

} // namespace twinsite::arbiter
