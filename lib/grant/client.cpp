#include "lib/grant/channel.hpp"
#include "lib/grant/codec.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/grant/client.hpp>
#include <twinsite/grant/follower.hpp>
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
/// The first delays every start of a VM while the standby node is down.
constexpr Milliseconds standby_connect_timeout{500};
constexpr Milliseconds standby_copy_timeout{3000};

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

Result<Reply> reply_from(const std::string& host, std::string_view text) {
    Reply reply = TRY(decode_reply(text));
    reply.host = host;
    return reply;
}

bool is_from_standby(const Result<Reply>& reply) {
    return !reply && reply.error() == standby_error();
}

Result<Reply> ask_only_host(const Endpoint& endpoint, const Request& request,
                            const std::string& key, const TimeLimit& limit) {
    const auto socket = initiator::connect_to(endpoint.host, endpoint.port, limit.clock,
                                              limit.deadline.within(limit.clock, connect_timeout));
    if (!socket) {
        return fail(ErrorKind::unreachable, socket.error().message);
    }
    const auto text = exchange_lines(*socket, key, encode_request(request, endpoint.iqn), limit);
    if (!text) {
        return fail(text.error().in(fmt::format("{}:{}", endpoint.host, endpoint.port)));
    }
    return reply_from(endpoint.host, *text);
}

/// Makes the standby node admit new names now. Otherwise it does so within seconds.
void update_standby(const std::vector<std::string>& hosts, const Endpoint& endpoint,
                    const std::string& key, const TimeLimit& limit) {
    const TimeLimit connecting{limit.clock,
                               limit.deadline.within(limit.clock, standby_connect_timeout)};
    const TimeLimit copying{limit.clock, limit.deadline.within(limit.clock, standby_copy_timeout)};
    auto pending = connect_to_all(hosts, endpoint.port);
    while (const auto next = next_greeted(pending, connecting)) {
        const std::string request = encode_request({Verb::verify}, endpoint.iqn);
        if (is_from_standby(
                exchange_lines(next->socket, key, request, copying).and_then(decode_reply))) {
            return;
        }
    }
}

Result<Reply> ask_active_host(const Endpoint& endpoint, const Request& request,
                              const std::string& key, const TimeLimit& limit) {
    std::vector<std::string> hosts{endpoint.host};
    hosts.insert(hosts.end(), endpoint.other_hosts.begin(), endpoint.other_hosts.end());
    Error error{ErrorKind::unreachable,
                fmt::format("no portal address responds on port {}", endpoint.port)};
    const TimeLimit connecting{limit.clock, limit.deadline.within(limit.clock, connect_timeout)};
    auto pending = connect_to_all(hosts, endpoint.port);
    while (const auto next = next_greeted(pending, connecting)) {
        const auto text =
            exchange_lines(next->socket, key, encode_request(request, endpoint.iqn), limit);
        if (!text) {
            error = text.error().in(fmt::format("{}:{}", next->host, endpoint.port));
            continue;
        }
        auto reply = reply_from(next->host, *text);
        if (is_from_standby(reply)) {
            error = error.kind == ErrorKind::unreachable ? reply.error() : error;
            continue;
        }
        if (reply && request.verb != Verb::list && request.verb != Verb::verify) {
            pending.clear(); // each unused connection occupies a server thread
            std::erase(hosts, next->host);
            update_standby(hosts, endpoint, key, limit);
        }
        return reply;
    }
    return fail(error);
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
    auto reply = endpoint.other_hosts.empty()
                     ? ask_only_host(endpoint, request, key, {clock_, deadline})
                     : ask_active_host(endpoint, request, key, {clock_, deadline});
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
