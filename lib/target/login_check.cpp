#include <twinsite/base/deadline.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/initiator/session.hpp>
#include <twinsite/target/login_check.hpp>

#include <fmt/format.h>

#include <optional>

namespace twinsite::target {

namespace {

using initiator::Session;

/// Where libiscsi cannot read the target's proof, the rest is checked without asking for it. None
/// where the target (LIO before 6.2) lets nobody in who does not ask.
Result<std::optional<Session>> session_of(const LoginRequest& request, Clock& clock,
                                          std::chrono::seconds timeout) {
    initiator::Login login{.portal = request.portal,
                           .target = request.iqn,
                           .lun = static_cast<int>(request.lun),
                           .initiator = request.initiator,
                           .incoming = request.incoming,
                           .outgoing = request.outgoing};
    auto session = Session::open(login, clock, Deadline::after(clock, timeout));
    if (session) {
        return *std::move(session);
    }
    if (!request.outgoing.empty() && !libiscsi_reads_proof(request.outgoing.user)) {
        login.outgoing = {};
        auto one_way = Session::open(login, clock, Deadline::after(clock, timeout));
        if (one_way) {
            return *std::move(one_way);
        }
        if (one_way.error().message.find("Authentication failure") != std::string::npos) {
            return std::nullopt;
        }
    }
    return fail(ErrorKind::unreachable, fmt::format("no login at {} as {}: {}", request.portal,
                                                    request.initiator, session.error().message));
}

} // namespace

Status check_login(const LoginRequest& request, int seconds) {
    const std::chrono::seconds timeout(seconds);
    SystemClock clock;
    auto session = TRY(session_of(request, clock, timeout));
    if (!session) {
        return {};
    }
    const auto serial = TRY(session->serial(timeout));
    if (!request.serial.empty() && serial != request.serial) {
        return fail(ErrorKind::conflict,
                    fmt::format("LUN {} at {} has serial {} instead of {}", request.lun,
                                request.portal, printable(serial), request.serial));
    }
    return session->read_first_block(timeout);
}

} // namespace twinsite::target
