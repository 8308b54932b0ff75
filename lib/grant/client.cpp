#include "lib/grant/channel.hpp"
#include "lib/grant/codec.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/grant/client.hpp>
#include <twinsite/initiator/connection.hpp>

#include <fmt/format.h>

namespace twinsite::grant {

namespace {

constexpr std::size_t shortest_key = 32;
constexpr Milliseconds connect_timeout{2500};
/// A node that fails closes no connection.
constexpr Milliseconds attempt_timeout{10000};
constexpr Milliseconds retry_interval{200};
/// For the session of a previous user that has just exited.
constexpr Milliseconds logout_timeout{3000};

Result<std::string> exchange_lines(const FileDescriptor& socket, const std::string& key,
                                   const std::string& request, const TimeLimit& limit) {
    const std::string greeting = TRY(receive_line(socket, limit));
    if (!greeting.starts_with(greeting_prefix)) {
        return fail(ErrorKind::protocol, "this is not a grant service");
    }
    const std::string sent = signed_line(key, greeting, request);
    TRY(send_line(socket, sent, limit));
    const std::string received = TRY(receive_line(socket, limit));
    const auto reply = verified_message(key, sent, received);
    if (!reply) {
        return fail(ErrorKind::permission, "its grant key is missing or differs from this node's");
    }
    return std::string(*reply);
}

} // namespace

Result<std::string> read_key(const std::string& file) {
    auto key = read_secret_file(file);
    if (!key) {
        return fail(ErrorKind::permission, key.error().in("grant key").message);
    }
    if (key->size() < shortest_key) {
        return fail(ErrorKind::permission,
                    fmt::format("grant key: {} has fewer than {} characters", file, shortest_key));
    }
    return key;
}

std::string reader_name(std::string_view key, std::string_view iqn) {
    return fmt::format("{}reader.{:.24}", name_prefix,
                       keyed_digest(key, fmt::format("reader {}", iqn)));
}

std::string joined_name(std::string_view issued, std::string_view node) {
    return fmt::format("{}:{:.12}", issued, keyed_digest("node", node));
}

std::string with_recovery_hint(std::string_view problem) {
    return fmt::format("{}: run \"twinsite grant recover\"", problem);
}

Result<Reply> NetworkClient::ask(const Endpoint& endpoint, const Request& request,
                                 const Deadline& deadline) {
    const std::string key = TRY(read_key(key_file_));
    const auto socket = initiator::connect_to(endpoint.host, endpoint.port, clock_,
                                              deadline.within(clock_, connect_timeout));
    if (!socket) {
        return fail(ErrorKind::unreachable, socket.error().message);
    }
    const auto text =
        exchange_lines(*socket, key, encode_request(request, endpoint.iqn), {clock_, deadline});
    if (!text) {
        return fail(text.error().in(fmt::format("{}:{}", endpoint.host, endpoint.port)));
    }
    auto reply = decode_reply(*text);
    const bool issues = request.verb == Verb::acquire || request.verb == Verb::extend;
    if (reply && issues && reply->grants.size() != request.grants.size()) {
        return fail(ErrorKind::protocol, "the reply does not contain one grant per disk");
    }
    return reply;
}

Result<Reply> ask_with_retries(Client& client, const Endpoint& endpoint, const Request& request,
                               Clock& clock, const Deadline& deadline) {
    const Deadline logout = deadline.within(clock, logout_timeout);
    const auto is_transient = [&](ErrorKind kind) {
        return kind == ErrorKind::unreachable || kind == ErrorKind::timeout ||
               kind == ErrorKind::not_found ||
               (kind == ErrorKind::conflict && !logout.passed(clock));
    };
    Result<Reply> reply = client.ask(endpoint, request, deadline.within(clock, attempt_timeout));
    while (!reply && is_transient(reply.error().kind) && deadline.left(clock) > retry_interval) {
        clock.pause(retry_interval);
        auto again = client.ask(endpoint, request, deadline.within(clock, attempt_timeout));
        // An attempt that was cut short says less about the cause than the one before.
        if (again || deadline.left(clock) > retry_interval) {
            reply = std::move(again);
        }
    }
    return reply;
}

} // namespace twinsite::grant
