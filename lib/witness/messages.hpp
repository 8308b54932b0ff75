// What goes to etcd's JSON gateway and comes back. Pure.
#pragma once

#include <twinsite/arbiter/transaction.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/witness/witness.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace twinsite::witness {

/// Holds the format version of all keys of a cluster. Version 1 does not write it.
inline constexpr std::string_view version_key = "version";

/// For /v3/kv/txn: TRANSACTION, and everything below PREFIX either way.
std::string transaction_body(const arbiter::Transaction& transaction, std::string_view prefix,
                             std::int64_t lease);
/// Error: protocol.
Result<Answer> read_answer(const std::string& body, std::string_view prefix);

std::string grant_body(Milliseconds life);
std::string keep_alive_body(std::int64_t lease);
/// 0 for a lease that does not exist any more. Error: protocol.
Result<std::int64_t> read_lease(const std::string& body);

/// "" where it is not etcd's.
std::string read_refusal(std::string_view body);
/// Names the etcd setting that causes ERROR although etcdctl works, if there is one.
Error with_likely_cause(Error error);

// RFC 4648, as etcd's JSON has keys and values.

std::string to_base64(std::string_view bytes);
/// Nothing for a text that is not base64.
std::optional<std::string> from_base64(std::string_view text);

} // namespace twinsite::witness
