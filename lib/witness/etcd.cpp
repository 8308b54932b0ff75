#include "lib/witness/messages.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/http/client.hpp>
#include <twinsite/witness/witness.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::witness {

namespace {

constexpr std::uint16_t usual_port = 2379;

/// "http[s]://HOST[:PORT]", an IPv6 address in brackets.
Result<http::Target> target_of(const std::string& url, const Access& access) {
    const auto wrong = [&] {
        return fail(ErrorKind::invalid_config,
                    fmt::format("\"{}\" is not a valid witness URL; expected https://HOST:2379",
                                printable(url)));
    };
    const bool tls = url.starts_with("https://");
    if (!tls && !url.starts_with("http://")) {
        return wrong();
    }
    std::string_view place = std::string_view(url).substr(tls ? 8 : 7);
    place = place.substr(0, place.find('/'));
    std::uint16_t port = usual_port;
    const std::size_t colon = place.rfind(':');
    if (colon != std::string_view::npos && place.find(']', colon) == std::string_view::npos) {
        const auto number = parse_integer(place.substr(colon + 1), 1, 65535);
        if (!number) {
            return wrong();
        }
        port = static_cast<std::uint16_t>(*number);
        place = place.substr(0, colon);
    }
    if (place.starts_with('[') && place.ends_with(']')) {
        place = place.substr(1, place.size() - 2);
    }
    return http::Target{.address = std::string(place),
                        .port = port,
                        .tls = tls,
                        .ca_file = access.ca_file,
                        .certificate_file = access.certificate_file,
                        .key_file = access.key_file,
                        .timeout = access.timeout,
                        .untrusted_advice =
                            ": set witness.ca_file to the CA certificate of the witness",
                        .refusal = &read_refusal};
}

class Etcd final : public Witness {
public:
    Etcd(std::vector<std::unique_ptr<http::Client>> members, std::string prefix, const Clock& clock)
        : members_(std::move(members))
        , clock_(clock)
        , prefix_(std::move(prefix)) {}

    Status renew_lease(Milliseconds life, const Deadline& deadline) override {
        if (lease_ != 0) {
            const auto kept = TRY(ask("/v3/lease/keepalive", keep_alive_body(lease_), deadline));
            lease_ = TRY(read_lease(kept));
        }
        if (lease_ == 0) {
            const auto granted = TRY(ask("/v3/lease/grant", grant_body(life), deadline));
            lease_ = TRY(read_lease(granted));
        }
        return lease_ != 0 ? Status{}
                           : fail(ErrorKind::protocol, "the witness did not grant a lease");
    }

    Result<Answer> commit(const arbiter::Transaction& transaction,
                          const Deadline& deadline) override {
        auto answer = commit_if_version_unchanged(transaction, deadline);
        if (answer && !answer->done && answer->version_revision != version_revision_) {
            version_revision_ = answer->version_revision; // a supported version, or it had failed
            return commit_if_version_unchanged(transaction, deadline);
        }
        return answer;
    }

private:
    /// The version is a condition of the transaction, so no write can reach keys of a newer format.
    Result<Answer> commit_if_version_unchanged(arbiter::Transaction transaction,
                                               const Deadline& deadline) {
        transaction.when.push_back({std::string(version_key), version_revision_});
        const auto said =
            TRY(ask("/v3/kv/txn", transaction_body(transaction, prefix_, lease_), deadline));
        return read_answer(said, prefix_);
    }

    /// The member that answered last, then the others. Where none helps, what one of them said
    /// tells more than the silence of another. One that has had no time is the first the next time.
    Result<std::string> ask(const std::string& path, const std::string& body,
                            const Deadline& deadline) {
        Error error{ErrorKind::unreachable, ""};
        for (std::size_t tried = 0; tried < members_.size(); ++tried) {
            auto answer = members_[now_]->send({"POST", path, body}, deadline);
            if (answer) {
                return answer;
            }
            if (error.message.empty() || answer.error().kind != ErrorKind::unreachable) {
                error = answer.error();
            }
            now_ = (now_ + 1) % members_.size();
            if (deadline.passed(clock_)) {
                break;
            }
        }
        return fail(std::move(error));
    }

    std::vector<std::unique_ptr<http::Client>> members_;
    const Clock& clock_;
    std::size_t now_ = 0;
    std::string prefix_;
    std::int64_t lease_ = 0;
    std::int64_t version_revision_ = 0;
};

} // namespace

Result<std::unique_ptr<Witness>> open(const Access& access, Clock& clock) {
    std::vector<std::unique_ptr<http::Client>> members;
    for (const std::string& url : access.urls) {
        const auto target = TRY(target_of(url, access));
        auto client = TRY(http::open(target, clock));
        members.push_back(std::move(client));
    }
    if (members.empty()) {
        return fail(ErrorKind::invalid_config, "no witness URL is configured");
    }
    return std::make_unique<Etcd>(std::move(members), fmt::format("twinsite/{}/", access.cluster),
                                  clock);
}

} // namespace twinsite::witness
