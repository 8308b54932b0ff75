// Reuses ssh connections: an operation sends dozens of requests to each node.
#pragma once

#include <twinsite/deploy/errand.hpp>
#include <twinsite/process/pipes.hpp>

#include <map>
#include <memory>
#include <mutex>
#include <set>

namespace twinsite::deploy {

/// Thread-safe.
class Connections {
public:
    /// SELF is the local node, VERSION the release of twinsite.
    Connections(std::string self, std::string version)
        : self_(std::move(self))
        , version_(std::move(version)) {}

    /// Like send(), which it uses until NODE has answered, after a failure, and for earlier
    /// releases. A request is never sent twice.
    Result<Answer> ask(const std::string& node, const Errand& request, Milliseconds timeout);
    /// Whether ssh gets a connection within a second. A failure is remembered for a minute.
    bool may_answer(const std::string& node);

private:
    /// A connection that has just responded, or null.
    std::unique_ptr<process::Dialogue> acquire(const std::string& node, Milliseconds timeout);

    std::string self_;
    std::string version_;
    std::mutex mutex_;
    /// Of the nodes whose last request succeeded. Null: not opened yet, or in use.
    std::map<std::string, std::unique_ptr<process::Dialogue>> idle_;
    std::set<std::string> unsupported_;
    std::map<std::string, Deadline> silent_until_;
};

/// The other end, on standard input and output: of send(), or with STREAM of Connections.
void serve_requests(bool stream, std::string_view version);

} // namespace twinsite::deploy
