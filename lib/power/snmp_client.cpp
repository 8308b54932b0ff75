// The client's questions, and how it reads their answers.
#include "net_snmp_session.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/power/snmp.hpp>

#include <fmt/format.h>
#include <netdb.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <numeric>
#include <optional>
#include <utility>

namespace twinsite::power {

namespace {

using net_snmp::Pdu;

Pdu make_pdu(int command) {
    return Pdu(net_snmp::library().create_pdu(command));
}

void add_null(netsnmp_pdu& pdu, const Oid& oid) {
    const auto native = net_snmp::to_native(oid);
    net_snmp::library().add_null_var(&pdu, native.data(), native.size());
}

std::vector<VarBind> bindings_of(const netsnmp_pdu& pdu) {
    std::vector<VarBind> all;
    for (const variable_list* variable = pdu.variables; variable != nullptr;
         variable = variable->next_variable) {
        all.push_back(net_snmp::from_native(*variable));
    }
    return all;
}

/// What devices of all sizes take.
constexpr std::size_t usual_question = 26;
/// What the smallest do.
constexpr std::size_t small_question = 4;
/// A busy device is left alone for that long.
constexpr Milliseconds busy_pause{250};
/// It may also mean that the question is too big: how often it is asked as it is.
constexpr unsigned busy_tries = 3;

bool is_busy(long status) {
    return status == SNMP_ERR_GENERR || status == SNMP_ERR_RESOURCEUNAVAILABLE;
}

class NetSnmpClient final : public SnmpClient {
public:
    NetSnmpClient(net_snmp::Session session, Clock& clock)
        : session_(std::move(session))
        , clock_(clock) {}

    Result<std::vector<VarBind>> get(std::span<const Oid> oids, const Deadline& deadline) override {
        return in_parts(SNMP_MSG_GET, oids, deadline);
    }

    Result<std::vector<VarBind>> next(std::span<const Oid> oids,
                                      const Deadline& deadline) override {
        return in_parts(SNMP_MSG_GETNEXT, oids, deadline);
    }

    Status set(std::span<const VarBind> values, const Deadline& deadline) override {
        Status built;
        const auto build = [&] {
            Pdu pdu = make_pdu(SNMP_MSG_SET);
            for (const VarBind& value : values) {
                if (const auto added = net_snmp::append(*pdu, value); !added) {
                    built = added;
                }
            }
            return pdu;
        };
        const auto answer = session_.ask(build, deadline);
        if (!built) {
            return built;
        }
        if (!answer) {
            return fail(answer.error());
        }
        if ((*answer)->errstat != SNMP_ERR_NOERROR) {
            const auto at = static_cast<std::size_t>(
                std::clamp<long>((*answer)->errindex, 1, static_cast<long>(values.size())));
            return fail(net_snmp::set_error((*answer)->errstat, values[at - 1]));
        }
        return {};
    }

private:
    /// One value per OID, in their order. The size of a question is what the device was seen to
    /// take.
    Result<std::vector<VarBind>> in_parts(int command, std::span<const Oid> oids,
                                          const Deadline& deadline) {
        std::vector<VarBind> all;
        while (!oids.empty()) {
            const auto now = oids.first(std::min(oids.size(), largest_));
            auto part = TRY(together(command, now, deadline));
            if (part) {
                all.insert(all.end(), part->begin(), part->end());
                oids = oids.subspan(now.size());
            }
        }
        return all;
    }

    /// Objects that are asked for together, and which of them still are.
    struct Question {
        int command;
        std::span<const Oid> oids;
        std::vector<std::size_t> wanted;
        Deadline busy_until; ///< with a device that says that it cannot answer now
        unsigned refusals = 0;
        bool repeated = false;
    };

    /// nullopt: the device does not take so many at once, and largest_ is less now.
    Result<std::optional<std::vector<VarBind>>> together(int command, std::span<const Oid> oids,
                                                         const Deadline& deadline) {
        std::vector<VarBind> all;
        for (const Oid& oid : oids) {
            all.push_back({oid, Missing{}});
        }
        Question question{.command = command,
                          .oids = oids,
                          .wanted = std::vector<std::size_t>(oids.size()),
                          .busy_until = deadline.within(clock_, session_.target().timeout)};
        std::iota(question.wanted.begin(), question.wanted.end(), 0);
        while (!question.wanted.empty()) {
            const auto answer = ask(question, deadline);
            if (!answer) {
                if (!TRY(insists(question, answer.error(), deadline))) {
                    return std::optional<std::vector<VarBind>>{};
                }
                continue;
            }
            answered_ = std::max(answered_, question.wanted.size());
            if ((*answer)->errstat != SNMP_ERR_NOERROR) {
                if (!TRY(goes_on(question, **answer))) {
                    return std::optional<std::vector<VarBind>>{};
                }
                continue;
            }
            const auto got = bindings_of(**answer);
            if (got.size() < question.wanted.size() && question.wanted.size() > 1) {
                largest_ = question.wanted.size() / 2; // some cut off what does not fit
                return std::optional<std::vector<VarBind>>{};
            }
            TRY(take(command, got, question.wanted, all));
            break;
        }
        return std::optional(std::move(all));
    }

    /// After PROBLEM in the place of an answer: true to ask again, false when that was perhaps too
    /// much at once.
    Result<bool> insists(Question& question, const Error& problem, const Deadline& deadline) {
        if (problem.kind != ErrorKind::unreachable || answered_ == 0 || deadline.passed(clock_)) {
            return fail(problem);
        }
        const std::size_t count = question.wanted.size();
        if (!std::exchange(question.repeated, true) &&
            count <= std::max(answered_, small_question)) {
            return true; // it answered as much a moment ago: perhaps every copy was lost
        }
        if (count > small_question) {
            largest_ = small_question; // some drop what does not fit their buffer
            return false;
        }
        return fail(problem);
    }

    /// After ANSWER, which is an error: true to ask again for what is still wanted, false when that
    /// was too much at once.
    Result<bool> goes_on(Question& question, const netsnmp_pdu& answer) {
        const std::size_t count = question.wanted.size();
        if (answer.errstat == SNMP_ERR_NOSUCHNAME) {
            // SNMPv1 refuses a whole question for one absent object: that one is left out.
            const auto at = count == 1 ? 1 : static_cast<std::size_t>(answer.errindex);
            if (at == 0 || at > count) {
                largest_ = 1; // it does not say which: ask one by one
                return false;
            }
            leave_out(question, at - 1);
            return true;
        }
        const bool busy = is_busy(answer.errstat);
        if (busy && !question.busy_until.passed(clock_) &&
            (count == 1 || ++question.refusals < busy_tries)) {
            clock_.pause(std::min(busy_pause, question.busy_until.left(clock_)));
            return true;
        }
        if (count > 1 && (busy || answer.errstat == SNMP_ERR_TOOBIG)) {
            largest_ = count / 2;
            return false;
        }
        return fail(ErrorKind::protocol,
                    fmt::format("{} returned {} for a request", session_.device(),
                                net_snmp::status_name(answer.errstat)));
    }

    /// What is absent. Nothing follows what is behind an object that nothing follows.
    static void leave_out(Question& question, std::size_t at) {
        const std::size_t absent = question.wanted[at];
        std::erase_if(question.wanted, [&](std::size_t one) {
            return one == absent || (question.command == SNMP_MSG_GETNEXT &&
                                     question.oids[one] > question.oids[absent]);
        });
    }

    Result<Pdu> ask(const Question& question, const Deadline& deadline) {
        return session_.ask(
            [&] {
                Pdu pdu = make_pdu(question.command);
                std::for_each(question.wanted.begin(), question.wanted.end(),
                              [&](std::size_t i) { add_null(*pdu, question.oids[i]); });
                return pdu;
            },
            deadline);
    }

    /// GOT into the places of ALL that were asked about. An object that a device does not have is
    /// in its answer too (RFC 3416, 4.2.1): one that is left out was lost, and may be the one that
    /// says "locked".
    Status take(int command, const std::vector<VarBind>& got,
                const std::vector<std::size_t>& wanted, std::vector<VarBind>& all) {
        bool complete = got.size() == wanted.size();
        for (std::size_t i = 0; complete && i < wanted.size(); ++i) {
            VarBind& place = all[wanted[i]];
            const auto found = command != SNMP_MSG_GET
                                   ? got.begin() + static_cast<std::ptrdiff_t>(i)
                                   : std::find_if(got.begin(), got.end(), [&](const VarBind& one) {
                                         return one.oid == place.oid;
                                     });
            complete = found != got.end();
            if (complete) {
                place = *found;
            }
        }
        return complete ? Status{}
                        : fail(ErrorKind::protocol,
                               fmt::format("{} returned objects that were not requested",
                                           session_.device()));
    }

    net_snmp::Session session_;
    Clock& clock_;
    std::size_t largest_ = usual_question;
    std::size_t answered_ = 0; ///< the most that was asked at once and answered
};

/// net-snmp's own form of an address: resolved here, so that a name cannot select another
/// transport ("unix:", "tcp:", "alias:").
Result<std::string> peer_name(const SnmpTarget& target) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_DGRAM;
    hints.ai_family = target.family == 4 ? AF_INET : target.family == 6 ? AF_INET6 : AF_UNSPEC;
    addrinfo* found = nullptr;
    const int error = ::getaddrinfo(target.address.c_str(), nullptr, &hints, &found);
    if (error != 0) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("the device's address \"{}\" does not resolve: {}", target.address,
                                ::gai_strerror(error)));
    }
    const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> owner(found, ::freeaddrinfo);
    std::array<char, NI_MAXHOST> host{};
    if (::getnameinfo(found->ai_addr, found->ai_addrlen, host.data(), host.size(), nullptr, 0,
                      NI_NUMERICHOST) != 0) {
        return fail(ErrorKind::internal, "cannot convert the address to numeric form");
    }
    return found->ai_family == AF_INET6 ? fmt::format("udp6:[{}]:{}", host.data(), target.port)
                                        : fmt::format("udp:{}:{}", host.data(), target.port);
}

} // namespace

Result<std::unique_ptr<SnmpClient>> open_snmp(const SnmpTarget& target, Clock& clock) {
    TRY(net_snmp::initialise("twinsite"));
    net_snmp::Keys keys;
    if (target.version == SnmpVersion::v3) {
        auto made = TRY(net_snmp::make_keys(target.user));
        keys = std::move(made);
    }
    auto peer = TRY(peer_name(target));
    return std::make_unique<NetSnmpClient>(
        net_snmp::Session(target, std::move(peer), std::move(keys), clock), clock);
}

namespace {

struct Text {
    std::string operator()(const Missing&) const { return "nothing (no such object)"; }
    std::string operator()(const Unusable&) const { return "a value of an unexpected type"; }
    std::string operator()(std::int64_t number) const { return fmt::format("{}", number); }
    std::string operator()(const std::string& text) const {
        return fmt::format("\"{}\"", printable(text));
    }
    std::string operator()(const Oid& oid) const { return oid.text(); }
};

} // namespace

std::string to_text(const SnmpValue& value) {
    return std::visit(Text{}, value);
}

std::string_view plain_text(std::string_view text) {
    return trim(text.substr(0, text.find('\0')));
}

} // namespace twinsite::power
