// GET /metrics, by libmicrohttpd on a thread of its own.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/network/address.hpp>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

struct MHD_Daemon;

namespace twinsite::daemon {

struct Endpoint {
    network::IpAddress address;
    std::uint16_t port = 0;
    std::string certificate_file{}; ///< PEM; "" for plain HTTP
    std::string key_file{};         ///< PEM, that only root may read
};

/// "127.0.0.1:9943", "[::]:9943". Error invalid_config.
Result<Endpoint> parse_endpoint(std::string_view text);

class MetricsServer {
public:
    /// PAGE is called on the server's thread, for one client at a time.
    explicit MetricsServer(std::function<std::string()> page);
    MetricsServer(const MetricsServer&) = delete;
    MetricsServer& operator=(const MetricsServer&) = delete;
    ~MetricsServer() = default;

    /// Errors: those of errno for the address and the files; invalid_config for what is in them.
    Status listen(const Endpoint& endpoint);
    [[nodiscard]] bool listens() const { return server_ != nullptr; }

private:
    std::function<std::string()> page_;
    std::string certificate_;
    std::string key_;
    std::unique_ptr<MHD_Daemon, void (*)(MHD_Daemon*)> server_;
};

} // namespace twinsite::daemon
