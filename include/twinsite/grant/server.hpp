// The network side of the grant service.
#pragma once

#include <twinsite/base/handle.hpp>
#include <twinsite/grant/authority.hpp>

#include <string>
#include <vector>

namespace twinsite::grant {

struct Service {
    Responder& authority;
    std::string iqn;
    std::string key_file; ///< read for each request, so the key can be replaced
};

/// ADDRESS is numeric. The node need not have it yet.
Result<FileDescriptor> listen_on(const std::string& address, std::uint16_t port);

/// Answers the one request of a connection.
Status serve_connection(const Service& service, const FileDescriptor& connection);

/// Serves each connection on its own thread.
[[noreturn]] void serve(const Service& service, const std::vector<FileDescriptor>& listeners);

} // namespace twinsite::grant
