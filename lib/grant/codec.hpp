// Records and messages as single lines of JSON, and their digests.
#pragma once

#include <twinsite/grant/client.hpp>

#include <string>
#include <string_view>

namespace twinsite::grant {

std::string encode_record(const Record& record);
/// Error protocol; see is_newer_format().
Result<Record> decode_record(std::string_view text);

/// Contains a nonce, so that no two requests have the same signature.
std::string encode_request(const Request& request, const std::string& iqn);
/// Error protocol, also if it is addressed to another target than IQN.
Result<Request> decode_request(std::string_view text, const std::string& iqn);

std::string encode_reply(const Result<Reply>& reply);
Result<Reply> decode_reply(std::string_view text);

/// HMAC-SHA-256, in hexadecimal.
std::string keyed_digest(std::string_view key, std::string_view text);
/// In constant time.
bool same_digest(std::string_view a, std::string_view b);
/// 96 random bits, in hexadecimal.
std::string new_nonce();

} // namespace twinsite::grant
