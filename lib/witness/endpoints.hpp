// The URLs of the witness. Hosts that used unrelated etcd clusters would each win every
// arbitration, and cluster IDs do not help: separate default installations have the same one. So a
// random value is written through one URL and has to be readable through a majority. Any two hosts
// then share a URL, and a URL is used only after it has shown that value.
#pragma once

#include <twinsite/arbiter/transaction.hpp>
#include <twinsite/http/client.hpp>

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::witness {

struct Endpoint {
    std::string url;
    std::unique_ptr<http::Client> client;
    bool verified = false;
};

class Endpoints {
public:
    /// Nothing is verified if CLIENT_NAME is empty.
    Endpoints(std::vector<Endpoint> all, std::string prefix, const std::string& client_name,
              const Clock& clock);

    /// Tries the URL that answered last, then the others.
    Result<std::string> post(const std::string& path, const std::string& body,
                             const Deadline& deadline);

private:
    /// Whether the conditions of TRANSACTION held.
    Result<bool> transact(Endpoint& endpoint, const arbiter::Transaction& transaction,
                          const Deadline& deadline);
    Status write_probe(const Deadline& deadline);
    Status verify(Endpoint& endpoint, const Deadline& deadline);
    /// Continues where the previous call ran out of time.
    Status survey(const Deadline& deadline);
    Status start_over(std::string reason);

    std::vector<Endpoint> all_;
    std::string prefix_;
    std::string key_; ///< "" if there is nothing to verify
    const Clock& clock_;
    std::size_t current_ = 0;
    std::string probe_{};
    std::size_t origin_ = 0;   ///< where the probe was written
    std::size_t surveyed_ = 0; ///< how many URLs have been asked, beginning at the origin
    std::optional<Error> refusal_{};
    TimePoint retry_at_{};
};

} // namespace twinsite::witness
