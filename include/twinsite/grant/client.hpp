// Requests to the grant service, which runs wherever its target does.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/grant/grant.hpp>

#include <string>
#include <utility>
#include <vector>

namespace twinsite::grant {

struct Endpoint {
    std::string host{}; ///< a portal address, IPv6 without brackets
    std::string iqn{};
    std::uint16_t port = default_port;
    /// The other portal addresses of an ALUA target, on both nodes. With them, all must be numeric.
    std::vector<std::string> other_hosts{};

    friend bool operator==(const Endpoint&, const Endpoint&) = default;
};

enum class Verb {
    list,    ///< the owner's grants and all on the claimed LUNs; everything without an owner
    verify,  ///< repair the ACLs if they differ from the record
    acquire, ///< a new instance: new names, and the owner's earlier grants are revoked
    extend,  ///< new names for further volumes; the owner keeps its other grants
    adopt,   ///< register the names of a running instance, unless it has a successor
    revoke,  ///< every grant on the claimed LUNs
    reset,   ///< replace a damaged record with an empty one
    format,  ///< the same, even if the volume holds unknown data
    join,    ///< admit each joined_name() for as long as the grant that it is derived from
};

struct Request {
    Verb verb = Verb::list;
    std::string owner{};
    std::vector<Grant> grants{}; ///< their claims; for adopt also their initiators
};

struct Reply {
    bool enforced = true;
    std::string damage{};        ///< why the record is unusable; "" if it is intact
    std::vector<Grant> grants{}; ///< after acquire and extend: one per claim, in order
    std::string host{};          ///< the address that answered
};

class Client {
public:
    Client() = default;
    Client(const Client&) = delete;
    Client& operator=(const Client&) = delete;
    virtual ~Client() = default;

    /// One attempt. Errors: unreachable or timeout (the outcome is unknown), conflict (another
    /// owner uses the volume), not_found (no such LUN), permission (the key), invalid_config (the
    /// record is unusable).
    virtual Result<Reply> ask(const Endpoint& endpoint, const Request& request,
                              const Deadline& deadline) = 0;
};

class NetworkClient final : public Client {
public:
    explicit NetworkClient(Clock& clock, std::string key_file = default_key_file)
        : clock_(clock)
        , key_file_(std::move(key_file)) {}

    Result<Reply> ask(const Endpoint& endpoint, const Request& request,
                      const Deadline& deadline) override;

private:
    Clock& clock_;
    std::string key_file_;
};

/// Repeats REQUEST until DEADLINE while the failure may be transient, as during a LUN failover.
Result<Reply> ask_with_retries(Client& client, const Endpoint& endpoint, const Request& request,
                               Clock& clock, const Deadline& deadline);

/// PROBLEM, followed by the command that repairs the record.
std::string with_recovery_hint(std::string_view problem);

/// Error permission.
Result<std::string> read_key(const std::string& file);

/// The name under which NODE's kernel initiator uses the grant ISSUED after a live migration. Two
/// hosts cannot share a name: if their session IDs were equal, each login would end the other.
std::string joined_name(std::string_view issued, std::string_view node);

/// The initiator name that may read every volume of the target IQN, and write none.
std::string reader_name(std::string_view key, std::string_view iqn);

} // namespace twinsite::grant
