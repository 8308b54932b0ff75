#include "twinsited/metrics_server.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <microhttpd.h>
#include <netinet/in.h>

#include <array>
#include <cerrno>
#include <cstring>

namespace twinsite::daemon {

namespace {

constexpr std::intptr_t most_clients = 32;
constexpr std::intptr_t most_of_one_client = 8;
constexpr std::intptr_t idle_timeout_s = 10;

MHD_Result respond(MHD_Connection* connection, unsigned code, std::string text) {
    const CHandle<MHD_Response, MHD_destroy_response> response(
        MHD_create_response_from_buffer(text.size(), text.data(), MHD_RESPMEM_MUST_COPY));
    if (!response) {
        return MHD_NO;
    }
    MHD_add_response_header(response.get(), MHD_HTTP_HEADER_CONTENT_TYPE,
                            "text/plain; version=0.0.4; charset=utf-8");
    return MHD_queue_response(connection, code, response.get());
}

MHD_Result answer(void* page, MHD_Connection* connection, const char* path, const char* method,
                  const char* /*version*/, const char* /*upload*/, std::size_t* /*upload_size*/,
                  void** /*state*/) {
    if (std::string_view(method) != "GET" && std::string_view(method) != "HEAD") {
        return respond(connection, MHD_HTTP_METHOD_NOT_ALLOWED, "Only GET is supported.\n");
    }
    if (std::string_view(path) != "/metrics") {
        return respond(connection, MHD_HTTP_NOT_FOUND, "The metrics are at /metrics.\n");
    }
    return respond(connection, MHD_HTTP_OK, (*static_cast<std::function<std::string()>*>(page))());
}

sockaddr_storage socket_address(const Endpoint& endpoint) {
    sockaddr_storage either{};
    if (endpoint.address.family() == network::Family::ipv4) {
        sockaddr_in four{.sin_family = AF_INET,
                         .sin_port = htons(endpoint.port),
                         .sin_addr = {},
                         .sin_zero = {}};
        std::memcpy(&four.sin_addr, endpoint.address.data(), sizeof four.sin_addr);
        std::memcpy(&either, &four, sizeof four);
    } else {
        sockaddr_in6 six{.sin6_family = AF_INET6,
                         .sin6_port = htons(endpoint.port),
                         .sin6_flowinfo = 0,
                         .sin6_addr = {},
                         .sin6_scope_id = 0};
        std::memcpy(&six.sin6_addr, endpoint.address.data(), sizeof six.sin6_addr);
        std::memcpy(&either, &six, sizeof six);
    }
    return either;
}

/// The library does not say why it cannot listen.
Status try_port(const Endpoint& endpoint, const sockaddr_storage& address) {
    const FileDescriptor socket(::socket(address.ss_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const int yes = 1;
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-reinterpret-cast): the sockets API is made so.
    const auto* generic = reinterpret_cast<const sockaddr*>(&address);
    if (!socket.valid() ||
        ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0 ||
        ::bind(socket.get(), generic, sizeof address) != 0) {
        return fail(error_from_errno(
            errno, fmt::format("port {} of {}", endpoint.port, endpoint.address.text())));
    }
    return {};
}

} // namespace

Result<Endpoint> parse_endpoint(std::string_view text) {
    const auto colon = text.rfind(':');
    std::string_view host = text.substr(0, colon);
    const bool brackets = host.starts_with('[') && host.ends_with(']');
    host = brackets ? host.substr(1, host.size() - 2) : host;
    const auto address = network::parse_ip_address(host);
    const auto port = parse_integer(text.substr(colon + 1), 1, UINT16_MAX);
    if (!address || !port || brackets != (address->family() == network::Family::ipv6)) {
        return fail(
            ErrorKind::invalid_config,
            fmt::format("\"{}\" is not an address and port, such as 127.0.0.1:9943 or [::]:9943",
                        printable(text)));
    }
    return Endpoint{*address, static_cast<std::uint16_t>(*port)};
}

MetricsServer::MetricsServer(std::function<std::string()> page)
    : page_(std::move(page))
    , server_(nullptr, MHD_stop_daemon) {}

Status MetricsServer::listen(const Endpoint& endpoint) {
    sockaddr_storage address = socket_address(endpoint);
    TRY(try_port(endpoint, address));
    unsigned flags = MHD_USE_POLL_INTERNAL_THREAD;
    flags |= address.ss_family == AF_INET6 ? unsigned{MHD_USE_DUAL_STACK} : 0U;
    std::vector<MHD_OptionItem> options{
        {MHD_OPTION_SOCK_ADDR, 0, &address},
        {MHD_OPTION_CONNECTION_LIMIT, most_clients, nullptr},
        {MHD_OPTION_PER_IP_CONNECTION_LIMIT, most_of_one_client, nullptr},
        {MHD_OPTION_CONNECTION_TIMEOUT, idle_timeout_s, nullptr}};
    const bool tls = !endpoint.certificate_file.empty();
    if (tls) {
        certificate_ = TRY(read_file(endpoint.certificate_file));
        key_ = TRY(read_private_file(endpoint.key_file));
        flags |= MHD_USE_TLS;
        options.push_back({MHD_OPTION_HTTPS_MEM_CERT, 0, certificate_.data()});
        options.push_back({MHD_OPTION_HTTPS_MEM_KEY, 0, key_.data()});
    }
    options.push_back({MHD_OPTION_END, 0, nullptr});
    server_.reset(MHD_start_daemon(flags, endpoint.port, nullptr, nullptr, answer, &page_,
                                   MHD_OPTION_ARRAY, options.data(), MHD_OPTION_END));
    if (server_) {
        return {};
    }
    return tls ? fail(ErrorKind::invalid_config,
                      fmt::format("{} and {} are not a valid certificate and key",
                                  endpoint.certificate_file, endpoint.key_file))
               : fail(ErrorKind::internal, "cannot start libmicrohttpd");
}

} // namespace twinsite::daemon
