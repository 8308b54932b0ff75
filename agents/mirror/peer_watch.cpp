#include "agents/mirror/peer_watch.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/run_state.hpp>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <ctime>
#include <string>

namespace twinsite::mirror {

PeerWatch::PeerWatch(std::string_view resource, const std::filesystem::path& folder,
                     const Clock& clock)
    : file_(RunState(folder, resource).peer())
    , clock_(clock)
    , record_(read_record(folder, resource).value_or(PeerRecord{})) {}

void PeerWatch::look(const LinkHistory& link) {
    const TimePoint now = clock_.now();
    const auto state = link.state(now);
    const bool up = state == LinkHistory::State::up || state == LinkHistory::State::flapping;
    if (up && link.was_alike() && link.peer_role() != Role::unknown) {
        record_.contact = Contact{.seen = now,
                                  .at = std::time(nullptr),
                                  .peer = link.peer_role(),
                                  .disk = link.peer_disk()};
    }
    link.note_contacts(record_, now, std::time(nullptr));
    look_at_members(now);
    write();
}

void PeerWatch::look_at_members(TimePoint now) {
    const bool unbroken = members_.has_value();
    if (!members_) {
        auto opened = quorum::Members::open();
        if (!opened) {
            if (!told_) {
                log::warning("who is a member of the cluster is not noted: {}",
                             opened.error().message);
            }
            told_ = true;
            return;
        }
        told_ = false;
        members_ = *std::move(opened);
    }
    const auto rings = members_->next();
    if (!rings) {
        members_.reset(); // the next look opens it anew; until then the record has a gap
        return;
    }
    for (const quorum::Ring& ring : *rings) {
        record_.members.take(ring, now, unbroken);
    }
}

/// In place and always of one size: it goes on when the disk is full.
void PeerWatch::write() {
    if (!open_.valid()) {
        open_ =
            FileDescriptor(::open(file_.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
        if (open_.valid() && ::posix_fallocate(open_.get(), 0, record_size) != 0) {
            open_ = FileDescriptor();
        }
    }
    std::string text = text_of(record_);
    text.resize(record_size, '\n');
    if (!open_.valid() ||
        ::pwrite(open_.get(), text.data(), text.size(), 0) != static_cast<ssize_t>(text.size())) {
        open_ = FileDescriptor();
    }
}

} // namespace twinsite::mirror
