#include "net_snmp_session.hpp"

#include <fmt/format.h>
#include <sys/select.h>

#include <algorithm>
#include <cstring>

namespace twinsite::power::net_snmp {

namespace {

long microseconds(Milliseconds duration) {
    return static_cast<long>(std::max<std::int64_t>(duration.count(), 1) * 1000);
}

} // namespace

void FreePdu::operator()(netsnmp_pdu* pdu) const {
    library().free_pdu(pdu);
}

void CloseSession::operator()(void* session) const {
    library().close(session);
}

Session::Session(SnmpTarget target, std::string peer, Keys keys, Clock& clock)
    : target_(std::move(target))
    , peer_(std::move(peer))
    , device_(fmt::format("{} port {}", target_.address, target_.port))
    , keys_(std::move(keys))
    , clock_(clock)
    , first_wait_(target_.first_try) {}

Result<Pdu> Session::ask(const std::function<Pdu()>& build, const Deadline& deadline) {
    const Deadline give_up = deadline.within(clock_, target_.timeout);
    Milliseconds timeout = first_wait_;
    while (!give_up.passed(clock_)) {
        const auto opened = open(std::min(timeout, give_up.left(clock_)));
        if (opened) {
            auto answer = exchange(build, give_up);
            if (answer || answer.error().kind != ErrorKind::unreachable) {
                return answer;
            }
        } else if (opened.error().kind != ErrorKind::unreachable) {
            return fail(opened.error());
        }
        timeout *= 2;
        // Perhaps refused at once (no route), or by a device that lost its clock.
        clock_.pause(std::min(give_up.left(clock_), Milliseconds(50)));
    }
    return fail(session_error(SNMPERR_TIMEOUT, device_));
}

/// The library's own waiting (snmp_sess_synch_response) never ends when it gives up a request
/// after a report it does not believe, and its repetitions come at a fixed pace; so both are ours.
/// Error unreachable: ask anew.
Result<Pdu> Session::exchange(const std::function<Pdu()>& build, const Deadline& give_up) {
    const std::size_t first = copies_.size();
    Milliseconds wait = first_wait_;
    while (!give_up.passed(clock_)) {
        if (auto sent = send(build(), give_up.left(clock_)); !sent) {
            close();
            return fail(sent.error());
        }
        const Deadline again = give_up.within(clock_, wait);
        while (finished(first) == nullptr && !again.passed(clock_)) {
            wait_a_little(again.left(clock_));
        }
        if (Copy* copy = finished(first)) {
            if (!copy->answer) {
                return fail(session_error(copy->problem, device_));
            }
            const auto took = std::chrono::ceil<Milliseconds>(clock_.now() - copy->sent);
            first_wait_ = std::max(target_.first_try, took * 2);
            return std::move(copy->answer);
        }
        if (copies_.back().problem == SNMPERR_NOT_IN_TIME_WINDOW) {
            break; // what is known of the device's clock is wrong: learn it anew
        }
        wait *= 2;
    }
    close();
    return fail(session_error(SNMPERR_TIMEOUT, device_));
}

Status Session::send(Pdu request, Milliseconds timeout) {
    // Version 3: the library itself asks for the device's engine first, and waits for it, when
    // open() got no answer. That question is repeated by ask(), in its time.
    netsnmp_session& session = *library().session(session_.get());
    const bool known = target_.version != SnmpVersion::v3 || session.securityEngineIDLen != 0;
    session.retries = 0;
    session.timeout = microseconds(known ? timeout : std::min(first_wait_, timeout));
    copies_.push_back({.sent = clock_.now()});
    if (library().send(session_.get(), request.get(), &Session::received, &copies_.back()) == 0) {
        int number = SNMPERR_GENERR;
        library().session_error(session_.get(), nullptr, &number, nullptr);
        return fail(session_error(number, device_)); // the request is still ours
    }
    static_cast<void>(request.release());
    return {};
}

/// The first of the copies from FIRST on that is over; nullptr when none is.
Session::Copy* Session::finished(std::size_t first) {
    for (std::size_t i = first; i < copies_.size(); ++i) {
        if (copies_[i].over) {
            return &copies_[i];
        }
    }
    return nullptr;
}

void Session::wait_a_little(Milliseconds limit) {
    int count = 0;
    int idle = 0;
    fd_set ready;
    FD_ZERO(&ready);
    timeval wait{.tv_sec = limit.count() / 1000, .tv_usec = (limit.count() % 1000) * 1000};
    if (library().select_info(session_.get(), &count, &ready, &wait, &idle); idle != 0) {
        clock_.pause(limit); // the library has given up every copy
        return;
    }
    if (::select(count, &ready, nullptr, nullptr, &wait) > 0) {
        library().read(session_.get(), &ready);
    } else {
        library().timeout(session_.get());
    }
}

int Session::received(int operation, netsnmp_session* /*session*/, int /*id*/, netsnmp_pdu* pdu,
                      void* data) {
    auto& copy = *static_cast<Copy*>(data);
    if (operation == NETSNMP_CALLBACK_OP_RECEIVED_MESSAGE && pdu->command == SNMP_MSG_RESPONSE) {
        copy.answer.reset(library().clone_pdu(pdu));
        copy.over = true;
    } else if (operation == NETSNMP_CALLBACK_OP_RECEIVED_MESSAGE &&
               pdu->command == SNMP_MSG_REPORT) {
        copy.problem = library().report_type(pdu);
        // After a report about the clock the library sends again by itself, once.
        copy.over = copy.problem != SNMPERR_NOT_IN_TIME_WINDOW;
    } else if (operation == NETSNMP_CALLBACK_OP_SEC_ERROR) {
        copy.problem = SNMPERR_AUTHENTICATION_FAILURE;
        copy.over = true;
    }
    return 1; // what was given up or could not be sent is sent again
}

/// What the library learned of the device's clock goes too: it may have been wrong.
void Session::close() {
    if (session_) {
        const netsnmp_session* session = library().session(session_.get());
        if (session->securityEngineIDLen != 0) {
            library().free_enginetime(session->securityEngineID,
                                      static_cast<unsigned>(session->securityEngineIDLen));
        }
    }
    session_.reset();
}

/// For version 3 this asks the device for its engine once; without an answer there is a session all
/// the same.
Status Session::open(Milliseconds timeout) {
    if (session_) {
        return {};
    }
    netsnmp_session wanted{};
    library().init_session(&wanted);
    wanted.peername = peer_.data();
    wanted.timeout = microseconds(timeout);
    wanted.retries = 0;
    describe(wanted);
    session_.reset(library().open(&wanted));
    if (!session_) {
        const int number = wanted.s_snmp_errno == 0 ? *library().last_error : wanted.s_snmp_errno;
        return fail(session_error(number, device_));
    }
    return {};
}

void Session::describe(netsnmp_session& wanted) {
    if (target_.version != SnmpVersion::v3) {
        wanted.version = target_.version == SnmpVersion::v1 ? SNMP_VERSION_1 : SNMP_VERSION_2c;
        // NOLINTNEXTLINE(cppcoreguidelines-pro-type-reinterpret-cast)
        wanted.community = reinterpret_cast<u_char*>(target_.community.data());
        wanted.community_len = target_.community.size();
        return;
    }
    wanted.version = SNMP_VERSION_3;
    wanted.securityModel = SNMP_SEC_MODEL_USM;
    wanted.securityLevel = native_level(target_.user.level);
    wanted.securityName = target_.user.name.data();
    wanted.securityNameLen = target_.user.name.size();
    wanted.securityAuthProto = const_cast<oid*>(keys_.auth_protocol);
    wanted.securityAuthProtoLen = keys_.auth_protocol_length;
    std::copy(keys_.auth.begin(), keys_.auth.end(), wanted.securityAuthKey);
    wanted.securityAuthKeyLen = keys_.auth.size();
    wanted.securityPrivProto = const_cast<oid*>(keys_.priv_protocol);
    wanted.securityPrivProtoLen = keys_.priv_protocol_length;
    std::copy(keys_.priv.begin(), keys_.priv.end(), wanted.securityPrivKey);
    wanted.securityPrivKeyLen = keys_.priv.size();
}

std::string status_name(long status) {
    return library().device_error(static_cast<int>(status));
}

Error session_error(int number, const std::string& device) {
    const std::string text = library().api_error(number);
    switch (number) {
    case SNMPERR_TIMEOUT:
        return {ErrorKind::unreachable, fmt::format("no response from {}", device)};
    case SNMPERR_AUTHENTICATION_FAILURE:
    case SNMPERR_UNKNOWN_USER_NAME:
    case SNMPERR_UNSUPPORTED_SEC_LEVEL:
    case SNMPERR_USM_AUTHENTICATIONFAILURE:
    case SNMPERR_USM_UNKNOWNSECURITYNAME:
    case SNMPERR_USM_UNSUPPORTEDSECURITYLEVEL:
    case SNMPERR_USM_DECRYPTIONERROR:
    case SNMPERR_DECRYPTION_ERR:
        return {ErrorKind::permission, fmt::format("{} rejects the SNMPv3 user: {}", device, text)};
    case SNMPERR_BAD_SENDTO:
    case SNMPERR_NO_SOCKET:
        return {ErrorKind::unreachable,
                fmt::format("cannot send to {}: {}", device, std::strerror(errno))};
    default:
        return {ErrorKind::protocol,
                fmt::format("the SNMP request to {} failed: {}", device, text)};
    }
}

Error set_error(long status, const VarBind& binding) {
    const std::string what = fmt::format("the device returned {} for {} = {}", status_name(status),
                                         binding.oid.text(), to_text(binding.value));
    switch (status) {
    case SNMP_ERR_NOSUCHNAME:
    case SNMP_ERR_READONLY:
    case SNMP_ERR_NOACCESS:
    case SNMP_ERR_NOTWRITABLE:
    case SNMP_ERR_AUTHORIZATIONERROR:
    case SNMP_ERR_NOCREATION:
        return {ErrorKind::permission, what + ": no write access"};
    case SNMP_ERR_BADVALUE:
    case SNMP_ERR_WRONGTYPE:
    case SNMP_ERR_WRONGLENGTH:
    case SNMP_ERR_WRONGENCODING:
    case SNMP_ERR_WRONGVALUE:
    case SNMP_ERR_INCONSISTENTNAME:
        return {ErrorKind::conflict, what};
    default: // not now, but perhaps later
        return {ErrorKind::protocol, what};
    }
}

} // namespace twinsite::power::net_snmp
