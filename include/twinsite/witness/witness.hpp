// The witness at a third place: an etcd of one or three members, over its JSON gateway
// (etcd.io/docs/v3.5/dev-guide/api_grpc_gateway). Every answer is linearizable: it has all that was
// written before.
#pragma once

#include <twinsite/arbiter/transaction.hpp>
#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>

#include <memory>
#include <string>
#include <vector>

namespace twinsite::witness {

struct Access {
    std::vector<std::string> urls{}; ///< of its members: "https://HOST:2379"
    std::string cluster{};           ///< clusters that share a witness do not see each other
    std::string ca_file{};           ///< PEM; "" for the system's authorities
    std::string certificate_file{};
    std::string key_file{};
    Milliseconds timeout{1'000}; ///< for one member's answer
    /// A name that is unique in the cluster. With it, several URLs are verified to belong to one
    /// etcd cluster, by means of a key of that name.
    std::string client{};
};

struct Answer {
    bool done = false; ///< the conditions held
    arbiter::WitnessState state{};
    std::int64_t version_revision = 0; ///< of the key with the format version; 0 if it is absent
};

class Witness {
public:
    Witness() = default;
    Witness(const Witness&) = delete;
    Witness& operator=(const Witness&) = delete;
    virtual ~Witness() = default;

    /// What is written from now on with Change::leased lasts as long as this is repeated within
    /// LIFE. Where the lease had run out there is a new one: what went with the old one is gone.
    virtual Status renew_lease(Milliseconds life, const Deadline& deadline) = 0;
    /// Commits TRANSACTION and reads everything, as one. An error says nothing about whether it was
    /// committed. Errors: unreachable; permission; protocol.
    virtual Result<Answer> commit(const arbiter::Transaction& transaction,
                                  const Deadline& deadline) = 0;
};

/// Nothing is sent yet. Errors: not_installed; invalid_config for a URL that is none.
Result<std::unique_ptr<Witness>> open(const Access& access, Clock& clock);

} // namespace twinsite::witness
