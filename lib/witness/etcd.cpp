#include "lib/witness/endpoints.hpp"
#include "lib/witness/messages.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/value_rules.hpp>
#include <twinsite/http/client.hpp>
#include <twinsite/witness/witness.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::witness {

namespace {

Result<http::Target> target_of(const std::string& url, const Access& access) {
    const auto server = TRY(value_rules::witness_url(url));
    return http::Target{.address = server.host,
                        .port = server.port,
                        .tls = server.tls,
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
    Etcd(Endpoints endpoints, std::string prefix)
        : endpoints_(std::move(endpoints))
        , prefix_(std::move(prefix)) {}

    Status renew_lease(Milliseconds life, const Deadline& deadline) override {
        if (lease_ != 0) {
            const auto kept =
                TRY(endpoints_.post("/v3/lease/keepalive", keep_alive_body(lease_), deadline));
            lease_ = TRY(read_lease(kept));
        }
        if (lease_ == 0) {
            const auto granted =
                TRY(endpoints_.post("/v3/lease/grant", grant_body(life), deadline));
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
        const auto said = TRY(endpoints_.post(
            "/v3/kv/txn", transaction_body(transaction, prefix_, lease_), deadline));
        return read_answer(said, prefix_);
    }

    Endpoints endpoints_;
    std::string prefix_;
    std::int64_t lease_ = 0;
    std::int64_t version_revision_ = 0;
};

} // namespace

Result<std::unique_ptr<Witness>> open(const Access& access, Clock& clock) {
    std::vector<Endpoint> members;
    for (const std::string& url : access.urls) {
        const auto target = TRY(target_of(url, access));
        auto client = TRY(http::open(target, clock));
        members.push_back({url, std::move(client)});
    }
    if (members.empty()) {
        return fail(ErrorKind::invalid_config, "no witness URL is configured");
    }
    const std::string prefix = fmt::format("twinsite/{}/", access.cluster);
    return std::make_unique<Etcd>(Endpoints(std::move(members), prefix, access.client, clock),
                                  prefix);
}

} // namespace twinsite::witness
