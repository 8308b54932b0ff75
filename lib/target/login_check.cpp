#include <twinsite/base/deadline.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/initiator/session.hpp>
#include <twinsite/target/login_check.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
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
        if (one_way.error().error_number == EKEYREJECTED) {
            return std::nullopt;
        }
    }
    return fail(ErrorKind::unreachable, fmt::format("cannot log in to {} as {}: {}", request.portal,
                                                    request.initiator, session.error().message));
}

constexpr std::string_view own_initiator = "iqn.2026-11.twinsite:login-check";

using Field = std::pair<std::string_view, std::string LoginRequest::*>;
constexpr std::array<Field, 4> plain_fields{{{"portal", &LoginRequest::portal},
                                             {"iqn", &LoginRequest::iqn},
                                             {"initiator", &LoginRequest::initiator},
                                             {"serial", &LoginRequest::serial}}};

std::string* field_of(LoginRequest& request, std::string_view name) {
    for (const auto& [known, member] : plain_fields) {
        if (known == name) {
            return &(request.*member);
        }
    }
    if (name == "user") {
        return &request.incoming.user;
    }
    if (name == "password") {
        return &request.incoming.password;
    }
    if (name == "target_user") {
        return &request.outgoing.user;
    }
    return name == "target_password" ? &request.outgoing.password : nullptr;
}

/// A portal on every address is reached through the node's own.
std::string reachable(const Portal& portal) {
    Portal local = portal;
    if (portal.address == "0.0.0.0") {
        local.address = "127.0.0.1";
    } else if (portal.address == "::") {
        local.address = "::1";
    }
    return local.text();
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

bool libiscsi_reads_proof(std::string_view user) {
    constexpr std::size_t around =
        std::string_view("CHAP_N=").size() + 1 + std::string_view("CHAP_R=0x").size() + 32 + 1;
    return (user.size() + around) % 4 == 0;
}

std::string to_text(const LoginRequest& request) {
    return fmt::format("portal {}\niqn {}\nlun {}\ninitiator {}\nserial {}\nuser {}\npassword {}\n"
                       "target_user {}\ntarget_password {}\n",
                       request.portal, request.iqn, request.lun, request.initiator, request.serial,
                       request.incoming.user, request.incoming.password, request.outgoing.user,
                       request.outgoing.password);
}

Result<LoginRequest> parse_login_request(std::string_view text) {
    LoginRequest request;
    while (!text.empty()) { // not lines(): a password may end with '\r'
        const std::string_view line = text.substr(0, text.find('\n'));
        text.remove_prefix(std::min(line.size() + 1, text.size()));
        const auto blank = line.find(' ');
        const std::string_view name = line.substr(0, blank);
        const std::string_view value =
            blank == std::string_view::npos ? "" : line.substr(blank + 1);
        if (name == "lun") {
            const auto number = parse_integer(value, 0, static_cast<std::int64_t>(highest_lun));
            if (!number) {
                return fail(number.error().in("lun"));
            }
            request.lun = static_cast<std::uint64_t>(*number);
        } else if (std::string* field = field_of(request, name)) {
            *field = value;
        } else {
            return fail(ErrorKind::invalid_config,
                        fmt::format("\"{}\" is not known", printable(name)));
        }
    }
    if (request.portal.empty() || request.iqn.empty()) {
        return fail(ErrorKind::invalid_config, "portal and iqn are needed");
    }
    return request;
}

namespace {

LoginRequest login_request(const Specification& wanted, const Portal& portal, const Lun& lun) {
    LoginRequest request{.portal = reachable(portal),
                         .iqn = wanted.iqn,
                         .lun = lun.number,
                         .initiator = std::string(own_initiator),
                         .incoming = wanted.incoming,
                         .outgoing = wanted.outgoing,
                         .serial = lun.identity.serial};
    if (!wanted.initiators.empty()) {
        const Initiator& first = wanted.initiators.front();
        request.initiator = first.name;
        if (!first.incoming.empty()) {
            request.incoming = first.incoming;
        }
        if (!first.outgoing.empty()) {
            request.outgoing = first.outgoing;
        }
    }
    return request;
}

} // namespace

std::vector<LoginRequest> login_requests(const Specification& wanted) {
    std::vector<LoginRequest> requests;
    for (const Portal& portal : wanted.portals) {
        const bool first = &portal == &wanted.portals.front();
        for (const Lun& lun : wanted.luns) {
            if (first || &lun == &wanted.luns.front()) {
                requests.push_back(login_request(wanted, portal, lun));
            }
        }
    }
    return requests;
}

} // namespace twinsite::target
