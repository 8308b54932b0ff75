#include "lib/witness/endpoints.hpp"

#include "lib/witness/messages.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <random>
#include <utility>

namespace twinsite::witness {

Endpoints::Endpoints(std::vector<Endpoint> all, std::string prefix, const std::string& client_name,
                     const Clock& clock)
    : all_(std::move(all))
    , prefix_(std::move(prefix))
    , key_(client_name.empty() || all_.size() < 2 ? "" : "probe/" + client_name)
    , clock_(clock) {}

Result<bool> Endpoints::transact(Endpoint& endpoint, const arbiter::Transaction& transaction,
                                 const Deadline& deadline) {
    const auto body = TRY(endpoint.client->send(
        {"POST", "/v3/kv/txn", transaction_body(transaction, prefix_, 0)}, deadline));
    const Answer answer = TRY(read_answer(body, prefix_));
    return answer.done;
}

Status Endpoints::start_over(std::string reason) {
    surveyed_ = 0;
    retry_at_ = clock_.now() + Milliseconds(2'000);
    refusal_ = Error{ErrorKind::invalid_config, std::move(reason)};
    return fail(*refusal_);
}

Status Endpoints::write_probe(const Deadline& deadline) {
    std::random_device random;
    probe_ = fmt::format("{:x}.{:x}", random(), random());
    // Reading first refuses data of a newer format before anything is written.
    const auto written = transact(all_[current_], {}, deadline).and_then([&](bool /*done*/) {
        return transact(all_[current_], {{}, {{key_, probe_}}}, deadline);
    });
    if (!written) {
        current_ = (current_ + 1) % all_.size();
        return fail(with_likely_cause(written.error()));
    }
    for (Endpoint& endpoint : all_) {
        endpoint.verified = &endpoint == &all_[current_];
    }
    origin_ = current_;
    surveyed_ = 1;
    refusal_.reset();
    return {};
}

Status Endpoints::verify(Endpoint& endpoint, const Deadline& deadline) {
    if (key_.empty() || endpoint.verified) {
        return {};
    }
    endpoint.verified = TRY(transact(endpoint, {{{key_, 0, probe_}}, {}}, deadline));
    return endpoint.verified
               ? Status()
               : start_over(fmt::format("{} and {} do not have the same data: all URLs in "
                                        "witness.etcd must belong to one etcd cluster",
                                        printable(all_[origin_].url), printable(endpoint.url)));
}

Status Endpoints::survey(const Deadline& deadline) {
    if (key_.empty() || surveyed_ == all_.size()) {
        return {};
    }
    if (refusal_ && clock_.now() < retry_at_) {
        return fail(*refusal_);
    }
    if (surveyed_ == 0) {
        TRY(write_probe(deadline));
    }
    while (surveyed_ < all_.size()) {
        // A URL that is given too little time would count as unreachable.
        if (deadline.left(clock_) < Milliseconds(750)) {
            return fail(ErrorKind::unreachable, "the witness's URLs are still being verified");
        }
        static_cast<void>(verify(all_[(origin_ + surveyed_++) % all_.size()], deadline));
        if (refusal_) {
            return fail(*refusal_);
        }
    }
    const auto count =
        static_cast<std::size_t>(std::ranges::count(all_, true, &Endpoint::verified));
    // A tie goes to the URL that sorts first, whatever the order in the topology.
    const bool wins_tie = std::ranges::min_element(all_, {}, &Endpoint::url)->verified;
    return 2 * count + (wins_tie ? 1 : 0) > all_.size()
               ? Status()
               : start_over(fmt::format("only {} of the {} URLs in witness.etcd respond, too few "
                                        "to verify that they belong to one etcd cluster",
                                        count, all_.size()));
}

Result<std::string> Endpoints::post(const std::string& path, const std::string& body,
                                    const Deadline& deadline) {
    TRY(survey(deadline));
    Error error{ErrorKind::unreachable, ""};
    for (std::size_t tried = 0; tried < all_.size(); ++tried) {
        Endpoint& endpoint = all_[current_];
        auto answer = verify(endpoint, deadline).and_then([&] {
            return endpoint.client->send({"POST", path, body}, deadline);
        });
        if (answer || refusal_) {
            return answer;
        }
        // A response says more than the silence of another URL.
        if (error.message.empty() || answer.error().kind != ErrorKind::unreachable) {
            error = answer.error();
        }
        current_ = (current_ + 1) % all_.size();
        all_[current_].verified = false; // it may have been reinstalled since its last use
        if (deadline.passed(clock_)) {
            break;
        }
    }
    return fail(with_likely_cause(std::move(error)));
}

} // namespace twinsite::witness
