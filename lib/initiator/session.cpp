#include <twinsite/base/handle.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/initiator/session.hpp>

#include <fmt/format.h>
#include <iscsi/iscsi.h>
#include <iscsi/scsi-lowlevel.h>
#include <poll.h>
#undef static_assert // libiscsi 1.20 takes the word for itself

#include <cerrno>

namespace twinsite::initiator {

namespace {

constexpr Milliseconds logout_timeout{500};
constexpr int serial_page = 0x80;
constexpr unsigned char answer_size = 255;
/// Targets limit the size of a command to what their device takes.
constexpr std::size_t largest_transfer = 65536;

/// The functions of libiscsi, typed by its header.
struct Library {
    decltype(&::iscsi_create_context) create_context = nullptr;
    decltype(&::iscsi_destroy_context) destroy_context = nullptr;
    decltype(&::iscsi_set_targetname) set_targetname = nullptr;
    decltype(&::iscsi_set_session_type) set_session_type = nullptr;
    decltype(&::iscsi_set_noautoreconnect) set_noautoreconnect = nullptr;
    decltype(&::iscsi_set_timeout) set_timeout = nullptr;
    decltype(&::iscsi_set_initiator_username_pwd) set_initiator_username_pwd = nullptr;
    decltype(&::iscsi_set_target_username_pwd) set_target_username_pwd = nullptr;
    decltype(&::iscsi_full_connect_async) full_connect_async = nullptr;
    decltype(&::iscsi_logout_async) logout_async = nullptr;
    decltype(&::iscsi_get_fd) get_fd = nullptr;
    decltype(&::iscsi_which_events) which_events = nullptr;
    decltype(&::iscsi_service) service = nullptr;
    decltype(&::iscsi_get_error) get_error = nullptr;
    decltype(&::iscsi_inquiry_sync) inquiry_sync = nullptr;
    decltype(&::iscsi_readcapacity16_sync) readcapacity16_sync = nullptr;
    decltype(&::iscsi_read16_sync) read16_sync = nullptr;
    decltype(&::iscsi_readcapacity16_task) readcapacity16_task = nullptr;
    decltype(&::iscsi_read16_task) read16_task = nullptr;
    decltype(&::iscsi_write16_task) write16_task = nullptr;
    decltype(&::iscsi_synchronizecache10_task) synchronizecache10_task = nullptr;
    decltype(&::scsi_datain_unmarshall) unmarshall = nullptr;
    decltype(&::scsi_free_scsi_task) free_task = nullptr;
    bool complete = false;
};

Library load_library() {
    Library all;
    all.complete = OpenedLibrary({TWINSITE_LIBISCSI})
                       .find(all.create_context, "iscsi_create_context")
                       .find(all.destroy_context, "iscsi_destroy_context")
                       .find(all.set_targetname, "iscsi_set_targetname")
                       .find(all.set_session_type, "iscsi_set_session_type")
                       .find(all.set_noautoreconnect, "iscsi_set_noautoreconnect")
                       .find(all.set_timeout, "iscsi_set_timeout")
                       .find(all.set_initiator_username_pwd, "iscsi_set_initiator_username_pwd")
                       .find(all.set_target_username_pwd, "iscsi_set_target_username_pwd")
                       .find(all.full_connect_async, "iscsi_full_connect_async")
                       .find(all.logout_async, "iscsi_logout_async")
                       .find(all.get_fd, "iscsi_get_fd")
                       .find(all.which_events, "iscsi_which_events")
                       .find(all.service, "iscsi_service")
                       .find(all.get_error, "iscsi_get_error")
                       .find(all.inquiry_sync, "iscsi_inquiry_sync")
                       .find(all.readcapacity16_sync, "iscsi_readcapacity16_sync")
                       .find(all.read16_sync, "iscsi_read16_sync")
                       .find(all.readcapacity16_task, "iscsi_readcapacity16_task")
                       .find(all.read16_task, "iscsi_read16_task")
                       .find(all.write16_task, "iscsi_write16_task")
                       .find(all.synchronizecache10_task, "iscsi_synchronizecache10_task")
                       .find(all.unmarshall, "scsi_datain_unmarshall")
                       .find(all.free_task, "scsi_free_scsi_task")
                       .complete();
    return all;
}

const Library& library() {
    static const Library it = load_library();
    return it;
}

void destroy_context(iscsi_context* context) {
    library().destroy_context(context);
}

void free_task(scsi_task* task) {
    library().free_task(task);
}

using Task = CHandle<scsi_task, free_task>;

bool good(const Task& task) {
    return task && task->status == SCSI_STATUS_GOOD;
}

/// Somebody else's reservation keeps us from the blocks: the LUN is there, answers and does its
/// duty.
bool reserved(const Task& task) {
    return task && task->status == SCSI_STATUS_RESERVATION_CONFLICT;
}

struct Answer {
    bool given = false;
    int status = 0;
};

void note(iscsi_context*, int status, void*, void* data) {
    *static_cast<Answer*>(data) = {.given = true, .status = status};
}

/// libiscsi says it in words only.
ErrorKind kind_of(const std::string& reason) {
    const std::string text = to_lower(reason);
    const auto says = [&](const char* word) { return text.find(word) != std::string::npos; };
    if (says("not found") || says("not_supported") || says("not supported") || says("not ready")) {
        return ErrorKind::not_found;
    }
    if (says("auth")) {
        return ErrorKind::permission;
    }
    return ErrorKind::unreachable;
}

} // namespace

/// Stays at one address, because libiscsi keeps that of the answer.
class Session::Connection {
public:
    Connection(const Login& login, Clock& clock)
        : clock_(clock)
        , lun_(login.lun)
        , context_(library().create_context(login.initiator.c_str())) {}
    Connection(const Connection&) = delete;
    Connection& operator=(const Connection&) = delete;
    ~Connection() {
        answer_ = {};
        if (logged_in_ && library().logout_async(context(), note, &answer_) == 0) {
            static_cast<void>(serve(Deadline::after(clock_, logout_timeout)));
        }
    }

    Status log_in(const Login& login, const Deadline& deadline) {
        if (!context_ || library().set_targetname(context(), login.target.c_str()) != 0 ||
            library().set_session_type(context(), ISCSI_SESSION_NORMAL) != 0) {
            return fail(ErrorKind::internal, "cannot create a libiscsi context");
        }
        library().set_noautoreconnect(context(), 1);
        if (!login.incoming.empty()) {
            library().set_initiator_username_pwd(context(), login.incoming.user.c_str(),
                                                 login.incoming.password.c_str());
        }
        if (!login.outgoing.empty()) {
            library().set_target_username_pwd(context(), login.outgoing.user.c_str(),
                                              login.outgoing.password.c_str());
        }
        if (library().full_connect_async(context(), login.portal.c_str(), lun_, note, &answer_) !=
            0) {
            return refuse();
        }
        TRY(serve(deadline));
        logged_in_ = answer_.status == SCSI_STATUS_GOOD;
        return logged_in_ ? Status() : refuse();
    }

    Result<std::string> serial(std::chrono::seconds timeout) {
        library().set_timeout(context(), static_cast<int>(timeout.count()));
        const Task task(library().inquiry_sync(context(), lun_, 1, serial_page, answer_size));
        if (!good(task)) {
            return fail(
                ErrorKind::internal,
                fmt::format("cannot read the serial number of LUN {}: {}", lun_, last_error()));
        }
        const auto* page =
            static_cast<const scsi_inquiry_unit_serial_number*>(library().unmarshall(task.get()));
        return std::string(page == nullptr ? "" : trim(page->usn));
    }

    Status read_first_block(std::chrono::seconds timeout) {
        library().set_timeout(context(), static_cast<int>(timeout.count()));
        const Task size(library().readcapacity16_sync(context(), lun_));
        if (reserved(size)) {
            return {};
        }
        const auto* capacity =
            good(size) ? static_cast<const scsi_readcapacity16*>(library().unmarshall(size.get()))
                       : nullptr;
        if (capacity == nullptr) {
            return fail(ErrorKind::internal,
                        fmt::format("cannot read the size of LUN {}: {}", lun_, last_error()));
        }
        const auto block = static_cast<int>(capacity->block_length);
        // libiscsi counts in whole seconds, the one that has begun too.
        const auto limit = Deadline::after(clock_, timeout - std::chrono::seconds(1));
        const Task read(library().read16_sync(context(), lun_, 0, capacity->block_length, block, 0,
                                              0, 0, 0, 0));
        if (good(read)) {
            return {};
        }
        if (limit.passed(clock_)) {
            return fail(
                ErrorKind::timeout,
                fmt::format("a read from LUN {} timed out: its backing device is not responding",
                            lun_));
        }
        return reserved(read) ? Status()
                              : fail(ErrorKind::internal,
                                     fmt::format("the first block of LUN {} cannot be read: {}",
                                                 lun_, last_error()));
    }

    Result<std::string> read(std::size_t offset, std::size_t bytes, const Deadline& deadline) {
        const std::uint32_t block = TRY(block_bytes(deadline));
        TRY(complete(deadline, [&] {
            return library().read16_task(context(), lun_, offset / block,
                                         static_cast<std::uint32_t>(bytes), static_cast<int>(block),
                                         0, 0, 0, 0, 0, note, &answer_);
        }));
        if (static_cast<std::size_t>(task_->datain.size) != bytes) {
            return fail(ErrorKind::internal,
                        fmt::format("a read from LUN {} was incomplete", lun_));
        }
        return std::string(reinterpret_cast<const char*>(task_->datain.data), bytes);
    }

    Status write(std::size_t offset, std::string_view data, const Deadline& deadline) {
        const std::uint32_t block = TRY(block_bytes(deadline));
        return complete(deadline, [&] {
            outgoing_.assign(data.begin(), data.end());
            return library().write16_task(context(), lun_, offset / block, outgoing_.data(),
                                          static_cast<std::uint32_t>(data.size()),
                                          static_cast<int>(block), 0, 0, 0, 0, 0, note, &answer_);
        });
    }

    Status flush(const Deadline& deadline) {
        return complete(deadline, [&] {
            return library().synchronizecache10_task(context(), lun_, 0, 0, 0, 0, note, &answer_);
        });
    }

private:
    template <typename Send>
    Status complete(const Deadline& deadline, Send send) {
        if (!std::exchange(logged_in_, false)) {
            return fail(ErrorKind::unreachable, "the iSCSI session has failed");
        }
        answer_ = {};
        task_.reset(send());
        if (!task_ || !serve(deadline)) {
            return fail(ErrorKind::unreachable, fmt::format("LUN {} is not responding", lun_));
        }
        logged_in_ = answer_.status == SCSI_STATUS_GOOD;
        return logged_in_
                   ? Status()
                   : fail(ErrorKind::internal, fmt::format("LUN {}: {}", lun_, last_error()));
    }

    Result<std::uint32_t> block_bytes(const Deadline& deadline) {
        if (block_bytes_ == 0) {
            TRY(complete(deadline, [&] {
                return library().readcapacity16_task(context(), lun_, note, &answer_);
            }));
            const auto* capacity =
                static_cast<const scsi_readcapacity16*>(library().unmarshall(task_.get()));
            if (capacity == nullptr || capacity->block_length == 0) {
                return fail(ErrorKind::internal, fmt::format("LUN {} reports no block size", lun_));
            }
            block_bytes_ = capacity->block_length;
        }
        return block_bytes_;
    }

    [[nodiscard]] iscsi_context* context() const { return context_.get(); }

    [[nodiscard]] std::string last_error() const {
        const char* text = library().get_error(context());
        return printable(trim(text == nullptr ? "no reason given" : text), 160);
    }

    [[nodiscard]] Status refuse() const {
        std::string reason = last_error();
        // Its own words for a connection that the target closed are about its plans, not the cause.
        if (reason.find("reconnect") != std::string::npos) {
            reason = "the target closed the connection during the login";
        }
        // libiscsi reports the login status as text only. Callers get a number.
        const bool rejected = reason.find("Authentication failure") != std::string::npos;
        return fail(Error{kind_of(reason), reason, rejected ? EKEYREJECTED : 0});
    }

    /// Until the answer is there.
    Status serve(const Deadline& deadline) {
        while (!answer_.given) {
            pollfd waiting{.fd = library().get_fd(context()),
                           .events = static_cast<short>(library().which_events(context())),
                           .revents = 0};
            const int ready = ::poll(&waiting, 1, static_cast<int>(deadline.left(clock_).count()));
            if (ready < 0 && errno == EINTR) {
                continue;
            }
            if (ready <= 0) {
                return fail(ErrorKind::timeout, "the login to the target timed out");
            }
            if (library().service(context(), waiting.revents) != 0) {
                return refuse();
            }
        }
        return {};
    }

    Clock& clock_;
    int lun_;
    bool logged_in_ = false;
    Answer answer_; ///< outlives the context, whose end answers what is still open
    Task task_;     ///< likewise
    std::vector<unsigned char> outgoing_; ///< the data of task_
    std::uint32_t block_bytes_ = 0;
    CHandle<iscsi_context, destroy_context> context_;
};

Session::Session(std::unique_ptr<Connection> connection)
    : connection_(std::move(connection)) {}
Session::Session(Session&&) noexcept = default;
Session& Session::operator=(Session&&) noexcept = default;
Session::~Session() = default;

Result<Session> Session::open(const Login& login, Clock& clock, const Deadline& deadline) {
    if (!library().complete) {
        return fail(ErrorKind::not_installed, TWINSITE_LIBISCSI " is not installed");
    }
    auto connection = std::make_unique<Connection>(login, clock);
    TRY(connection->log_in(login, deadline));
    return Session(std::move(connection));
}

Result<std::string> Session::serial(std::chrono::seconds timeout) {
    return connection_->serial(timeout);
}

Status Session::read_first_block(std::chrono::seconds timeout) {
    return connection_->read_first_block(timeout);
}

Result<std::string> Session::read(std::size_t offset, std::size_t bytes, const Deadline& deadline) {
    std::string data;
    for (std::size_t done = 0; done < bytes; done += largest_transfer) {
        data += TRY(
            connection_->read(offset + done, std::min(largest_transfer, bytes - done), deadline));
    }
    return data;
}

Status Session::write(std::size_t offset, std::string_view data, const Deadline& deadline) {
    for (std::size_t done = 0; done < data.size(); done += largest_transfer) {
        TRY(connection_->write(offset + done, data.substr(done, largest_transfer), deadline));
    }
    return {};
}

Status Session::flush(const Deadline& deadline) {
    return connection_->flush(deadline);
}

} // namespace twinsite::initiator
