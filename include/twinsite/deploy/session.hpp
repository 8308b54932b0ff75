// Work of many steps on one machine, by `twinsite session` there. Unlike an errand it cleans up
// after a command that is killed, hangs or loses its connection.
#pragma once

#include <twinsite/process/pipes.hpp>

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace twinsite::deploy {

using process::Message;
using Handler = std::function<Result<Message>(const Message&)>;

/// Every error begins with the machine's name.
class Session {
public:
    using Words = std::vector<std::string>;
    static constexpr Milliseconds usual_timeout{120000};

    /// ARGV starts the far end, which NAME stands for in messages. VERSION: of twinsite, for
    /// messages. Errors: unreachable, timeout; conflict without a common protocol version.
    static Result<Session> open(std::string name, const Words& argv, std::string_view version);
    /// FAR_END answers every request in this process.
    static Session over(std::string name, Handler far_end);
    Session(const Session&) = delete;
    Session& operator=(const Session&) = delete;
    Session(Session&&) = default;
    Session& operator=(Session&&) = delete;
    /// As undo(), without telling how that went.
    ~Session();

    [[nodiscard]] const std::string& name() const { return name_; }
    /// The negotiated protocol version: 1 with release 0.1.0.
    [[nodiscard]] int protocol() const { return protocol_; }

    /// What it prints. An exit code other than 0 is an error.
    Result<std::string> run(Words argv, const std::string& input = {},
                            Milliseconds timeout = usual_timeout);
    /// The same where only success matters.
    Status execute(Words argv, const std::string& input = {}, Milliseconds timeout = usual_timeout);

    /// Holds the lock FILE until the session has cleaned up. Error conflict after WAIT.
    Status lock(const std::string& file, Milliseconds wait);
    /// The same, shared with other readers. With an earlier release at the far end it is exclusive.
    Status lock_shared(const std::string& file, Milliseconds wait);
    /// ARGV is run when the session ends, however it does; the last one first. Ask before doing
    /// what it undoes. From now on the session also ends when nothing is asked for IDLE.
    Status defer(Words argv, Milliseconds idle);
    /// The latter alone: a lock must not outlast a command whose machine has died.
    Status limit_silence(Milliseconds idle) { return defer({}, idle); }
    Status keep_alive() { return tell({"version"}); }
    /// Runs what was deferred now. The first error, after all were tried.
    Status undo();
    /// Forgets it instead.
    Status commit();

    /// A request for the far end's Handler.
    Result<Message> ask(const Message& request, Milliseconds timeout = usual_timeout);

private:
    Session(std::string name, std::unique_ptr<process::Dialogue> dialogue);
    Status tell(const Message& request, Milliseconds timeout = usual_timeout);

    std::string name_;
    std::unique_ptr<process::Dialogue> dialogue_;
    std::unique_ptr<Handler> in_process_;
    int protocol_ = 1;
};

/// For all that was deferred, together.
inline constexpr std::chrono::minutes undo_timeout{15};

/// The far end, on stdin and stdout, until the session ends. It leaves its process group and
/// ignores the signals that end a command.
void serve(std::string_view version, const Handler& other_requests);

/// ssh up to and including HOST. The remote shell interprets whatever is appended.
std::vector<std::string> ssh_to(const std::string& host,
                                const std::vector<std::string>& options = {});
/// The command that runs `twinsite VERB` on HOST without a password. OPTIONS: more of ssh's.
std::vector<std::string> over_ssh(const std::string& host, const std::string& verb,
                                  const std::vector<std::string>& options = {"-l", "root"});

} // namespace twinsite::deploy
