#include "lib/witness/messages.hpp"

#include <twinsite/base/format_version.hpp>
#include <twinsite/base/json_input.hpp>
#include <twinsite/base/text.hpp>

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>

namespace twinsite::witness {

namespace {

using nlohmann::json;

constexpr std::size_t longest_refusal = 200;

/// etcd's JSON has 64-bit numbers as text.
std::int64_t number_in(const json& object, const char* key) {
    const auto found = object.is_object() ? object.find(key) : object.end();
    if (!object.is_object() || found == object.end()) {
        return 0;
    }
    return found->is_string() ? parse_integer(found->get<std::string>(), 0, INT64_MAX).value_or(0)
           : found->is_number_integer() ? found->get<std::int64_t>()
                                        : 0;
}

std::string text_in(const json& object, const char* key) {
    const auto found = object.is_object() ? object.find(key) : object.end();
    const bool text = object.is_object() && found != object.end() && found->is_string();
    return text ? from_base64(found->get<std::string>()).value_or("") : "";
}

json compare(const arbiter::Condition& condition, const std::string& key) {
    if (condition.value) {
        return {{"key", key},
                {"target", "VALUE"},
                {"result", "EQUAL"},
                {"value", to_base64(*condition.value)}};
    }
    return {{"key", key},
            {"target", "MOD"},
            {"result", "EQUAL"},
            {"mod_revision", std::to_string(condition.revision)}};
}

json parse_response(std::string_view body) {
    return try_parse_json<json>(body);
}

json everything_below(std::string_view prefix, const char* request = "request_range") {
    std::string end(prefix);
    ++end.back();
    return {{request, {{"key", to_base64(prefix)}, {"range_end", to_base64(end)}}}};
}

tl::unexpected<Error> not_understood() {
    return fail(ErrorKind::protocol, "the witness did not return a valid etcd response");
}

} // namespace

std::string transaction_body(const arbiter::Transaction& transaction, std::string_view prefix,
                             std::int64_t lease) {
    const auto key = [&](const std::string& name) { return to_base64(std::string(prefix) + name); };
    json conditions = json::array();
    for (const arbiter::Condition& condition : transaction.when) {
        conditions.push_back(compare(condition, key(condition.key)));
    }
    json changes = json::array();
    for (const arbiter::Change& change : transaction.then) {
        if (change.prefix) {
            changes.push_back(
                everything_below(std::string(prefix) + change.key, "request_delete_range"));
            continue;
        }
        if (!change.value) {
            changes.push_back({{"request_delete_range", {{"key", key(change.key)}}}});
            continue;
        }
        json put = {{"key", key(change.key)}, {"value", to_base64(*change.value)}};
        if (change.leased) {
            put["lease"] = std::to_string(lease);
        }
        changes.push_back({{"request_put", std::move(put)}});
    }
    changes.push_back(everything_below(prefix));
    const json body = {{"compare", std::move(conditions)},
                       {"success", std::move(changes)},
                       {"failure", json::array({everything_below(prefix)})}};
    return body.dump();
}

Result<Answer> read_answer(const std::string& body, std::string_view prefix) {
    const json answer = parse_response(body);
    const auto responses = answer.is_object() ? answer.find("responses") : answer.end();
    if (!answer.is_object() || responses == answer.end() || !responses->is_array() ||
        responses->empty() || !responses->back().is_object() ||
        !responses->back().contains("response_range")) {
        return not_understood();
    }
    std::vector<arbiter::Entry> entries;
    const json& range = responses->back()["response_range"];
    const json values = range.is_object() ? range.value("kvs", json::array()) : json::array();
    for (const json& value : values) {
        const std::string key = text_in(value, "key");
        if (key.starts_with(prefix)) {
            entries.push_back({key.substr(prefix.size()), text_in(value, "value"),
                               number_in(value, "mod_revision")});
        }
    }
    std::int64_t version_revision = 0;
    if (const auto version = std::ranges::find(entries, version_key, &arbiter::Entry::key);
        version != entries.end()) {
        TRY(check_format_version(trim(version->value), "the data under " + std::string(prefix)));
        version_revision = version->revision;
    }
    return Answer{answer.value("succeeded", json()) == json(true), arbiter::read_entries(entries),
                  version_revision};
}

std::string read_refusal(std::string_view body) {
    const json answer = parse_response(body);
    for (const char* name : {"error", "message"}) { // up to etcd 3.4; Debian's 3.5, and 3.6
        if (answer.is_object() && answer.contains(name) && answer[name].is_string()) {
            return answer[name].get<std::string>().substr(0, longest_refusal);
        }
    }
    // The gateway itself responds in plain text.
    return body.starts_with("CommonName") ? std::string(trim(body.substr(0, longest_refusal))) : "";
}

Error with_likely_cause(Error error) {
    const auto has = [&](std::string_view text) {
        return error.message.find(text) != std::string::npos;
    };
    if (has("CommonName") || has("user name is empty")) {
        error.message += "; etcd has \"auth enable\", which is not supported: use a separate etcd "
                         "with --client-cert-auth";
    } else if (has(" returned 404 ")) {
        error.message += "; the JSON gateway is off: set \"enable-grpc-gateway: true\" in etcd's "
                         "configuration file";
    } else if (has(" returned 503 ") && !has("etcdserver:")) {
        error.message += "; if etcd uses --client-cert-auth, its server certificate also needs the "
                         "extended key usage clientAuth";
    }
    return error;
}

std::string grant_body(Milliseconds life) {
    return json{{"TTL", std::to_string(std::chrono::ceil<std::chrono::seconds>(life).count())}}
        .dump();
}

std::string keep_alive_body(std::int64_t lease) {
    return json{{"ID", std::to_string(lease)}}.dump();
}

Result<std::int64_t> read_lease(const std::string& body) {
    // keepalive is a stream: its first line is the answer, in "result".
    const json answer = parse_response(body.substr(0, body.find('\n')));
    if (!answer.is_object()) {
        return not_understood();
    }
    const json& lease = answer.contains("result") ? answer["result"] : answer;
    return number_in(lease, "TTL") > 0 ? number_in(lease, "ID") : 0;
}

namespace {

constexpr std::string_view digits =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

} // namespace

std::string to_base64(std::string_view bytes) {
    std::string text;
    for (std::size_t at = 0; at < bytes.size(); at += 3) {
        const std::string_view some = bytes.substr(at, 3);
        std::uint32_t bits = 0;
        for (std::size_t i = 0; i < 3; ++i) {
            bits = bits << 8U | (i < some.size() ? static_cast<unsigned char>(some[i]) : 0U);
        }
        for (std::size_t i = 0; i < 4; ++i) {
            text += i <= some.size() ? digits[bits >> (18 - 6 * i) & 63U] : '=';
        }
    }
    return text;
}

std::optional<std::string> from_base64(std::string_view text) {
    if (text.size() % 4 != 0) {
        return {};
    }
    const std::size_t end = text.find_last_not_of('=') + 1;
    if (text.size() - end > 2) {
        return {};
    }
    std::string bytes;
    std::uint32_t bits = 0;
    unsigned count = 0;
    for (const char c : text.substr(0, end)) {
        const std::size_t digit = digits.find(c);
        if (digit == std::string_view::npos) {
            return {};
        }
        bits = bits << 6U | static_cast<std::uint32_t>(digit);
        count += 6;
        if (count >= 8) {
            count -= 8;
            bytes += static_cast<char>(bits >> count & 255U);
        }
    }
    return bytes;
}

} // namespace twinsite::witness
