#include "lib/grant/codec.hpp"

#include <twinsite/base/format_version.hpp>
#include <twinsite/base/json_input.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nettle/hmac.h>
#include <nettle/memops.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <random>
#include <stdexcept>

namespace twinsite::grant {

namespace {

using Json = nlohmann::json;

// In the order of the enumerations.
constexpr std::array<std::string_view, 3> access_words{"exclusive", "shared", "read"};
constexpr std::array<std::string_view, 9> verb_words{
    "list", "verify", "acquire", "extend", "adopt", "revoke", "reset", "format", "join"};
constexpr std::array<std::string_view, 9> error_words{
    "invalid_config", "not_installed", "permission", "not_found", "unreachable",
    "timeout",        "conflict",      "protocol",   "internal"};

template <typename Enum, std::size_t Size>
Enum enumerator_in(const Json& word, const std::array<std::string_view, Size>& words) {
    const auto index = std::ranges::find(words, word.get<std::string>()) - words.begin();
    if (index == std::ssize(words)) {
        throw std::invalid_argument("unknown keyword");
    }
    return static_cast<Enum>(index);
}

std::uint64_t unsigned_in(const Json& object, const char* key) {
    if (!object.at(key).is_number_unsigned()) {
        throw std::invalid_argument(fmt::format("{} is not an unsigned integer", key));
    }
    return object.at(key).get<std::uint64_t>();
}

std::string document_with(Json document, const std::vector<Grant>& grants) {
    document["version"] = 1;
    Json& list = document["grants"] = Json::array();
    for (const Grant& each : grants) {
        Json& entry = list.emplace_back();
        entry["owner"] = each.owner;
        entry["initiator"] = each.initiator;
        entry["generation"] = each.generation;
        entry["lun"] = each.claim.lun;
        entry["access"] = to_string(each.claim.access);
        entry["offset"] = each.claim.offset;
        entry["size"] = each.claim.size;
    }
    return document.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::vector<Grant> grants_in(const Json& document) {
    std::vector<Grant> grants;
    for (const Json& entry : document.at("grants").get_ref<const Json::array_t&>()) {
        Grant& each = grants.emplace_back();
        entry.at("owner").get_to(each.owner);
        entry.at("initiator").get_to(each.initiator);
        each.generation = unsigned_in(entry, "generation");
        each.claim = {unsigned_in(entry, "lun"),
                      enumerator_in<Access>(entry.at("access"), access_words),
                      unsigned_in(entry, "offset"), unsigned_in(entry, "size")};
    }
    return grants;
}

template <typename T, typename Reader>
Result<T> decode_document(std::string_view text, std::string_view name, const Reader& reader) {
    try {
        const Json document = parse_json<Json>(text);
        TRY(check_json_version(document, name));
        return reader(document);
    } catch (const std::exception& error) {
        return fail(ErrorKind::protocol,
                    fmt::format("{} is malformed: {}", name, printable(error.what(), 100)));
    }
}

} // namespace

std::string_view to_string(Access access) {
    return access_words.at(static_cast<std::size_t>(access));
}

std::string encode_record(const Record& record) {
    return document_with({{"generation", record.generation}}, record.grants);
}

Result<Record> decode_record(std::string_view text) {
    return decode_document<Record>(text, "the grant record", [](const Json& document) {
        return Record{unsigned_in(document, "generation"), grants_in(document)};
    });
}

std::string encode_request(const Request& request, const std::string& iqn) {
    return document_with({{"verb", verb_words.at(static_cast<std::size_t>(request.verb))},
                          {"iqn", iqn},
                          {"owner", request.owner},
                          {"nonce", new_nonce()}},
                         request.grants);
}

Result<Request> decode_request(std::string_view text, const std::string& iqn) {
    return decode_document<Request>(
        text, "the request", [&](const Json& document) -> Result<Request> {
            if (document.at("iqn") != iqn) {
                return fail(ErrorKind::protocol, "this port serves the target " + iqn);
            }
            return Request{enumerator_in<Verb>(document.at("verb"), verb_words),
                           document.at("owner").get<std::string>(), grants_in(document)};
        });
}

std::string encode_reply(const Result<Reply>& reply) {
    if (!reply) {
        return document_with(
            {{"error", error_words.at(static_cast<std::size_t>(reply.error().kind))},
             {"message", reply.error().message}},
            {});
    }
    return document_with({{"enforced", reply->enforced}, {"damage", reply->damage}}, reply->grants);
}

Result<Reply> decode_reply(std::string_view text) {
    return decode_document<Reply>(text, "the reply", [](const Json& document) -> Result<Reply> {
        if (document.contains("error")) {
            return fail(enumerator_in<ErrorKind>(document.at("error"), error_words),
                        document.at("message").get<std::string>());
        }
        return Reply{document.at("enforced").get<bool>(), document.at("damage").get<std::string>(),
                     grants_in(document)};
    });
}

std::string keyed_digest(std::string_view key, std::string_view text) {
    hmac_sha256_ctx context{};
    std::array<std::uint8_t, SHA256_DIGEST_SIZE> digest{};
    hmac_sha256_set_key(&context, key.size(), reinterpret_cast<const std::uint8_t*>(key.data()));
    hmac_sha256_update(&context, text.size(), reinterpret_cast<const std::uint8_t*>(text.data()));
    hmac_sha256_digest(&context, digest.size(), digest.data());
    return fmt::format("{:02x}", fmt::join(digest, ""));
}

bool same_digest(std::string_view a, std::string_view b) {
    return a.size() == b.size() && memeql_sec(a.data(), b.data(), a.size()) != 0;
}

std::string new_nonce() {
    std::random_device source("/dev/urandom");
    return fmt::format("{:08x}{:08x}{:08x}", source(), source(), source());
}

} // namespace twinsite::grant
