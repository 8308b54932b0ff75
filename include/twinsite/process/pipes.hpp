// Programs that go on running while this one talks to them.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/process/command.hpp>

#include <sys/types.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::process {

// A program that answers one request after the other, on its stdin and stdout.

/// At least one part, each of any bytes.
using Message = std::vector<std::string>;

inline constexpr std::size_t largest_message = std::size_t{1} << 30;

/// Both make DESCRIPTOR non-blocking. Errors: unreachable when the other end has closed; timeout;
/// protocol. After an error the descriptor is of no more use.
Status send_message(int descriptor, const Message& message, const Deadline& deadline);
Result<Message> receive_message(int descriptor, const Deadline& deadline);

class Dialogue {
public:
    /// COMMAND's input is not used. Errors: as CommandRunner::run.
    static Result<std::unique_ptr<Dialogue>> open(const Command& command);
    Dialogue(pid_t pid, FileDescriptor socket, FileDescriptor errors);
    Dialogue(const Dialogue&) = delete;
    Dialogue& operator=(const Dialogue&) = delete;
    /// The program reads the end of its input, and gets SIGTERM. It may clean up at leisure.
    ~Dialogue();

    /// Errors: those above, with the program's last words. The first one is repeated for ever.
    Result<Message> ask(const Message& request, const Deadline& deadline);

private:
    [[nodiscard]] std::string last_words() const;

    pid_t pid_;
    FileDescriptor socket_;
    FileDescriptor errors_;
    Status usable_;
};

// A program that goes on telling, line by line, for as long as somebody listens.

class LineStream {
public:
    /// COMMAND's input is not used, its stderr goes nowhere. Errors: as CommandRunner::run.
    static Result<LineStream> open(const Command& command);
    LineStream(const LineStream&) = delete;
    LineStream& operator=(const LineStream&) = delete;
    LineStream(LineStream&& other) noexcept;
    LineStream& operator=(LineStream&&) = delete;
    /// Ends the program.
    ~LineStream();

    /// The next line; empty when none came within TIMEOUT. Error not_found: the program has ended.
    Result<std::optional<std::string>> next(Milliseconds timeout);
    /// Readable when there is more; lines that were read already do not count.
    [[nodiscard]] int descriptor() const { return output_.get(); }

private:
    LineStream(pid_t pid, FileDescriptor output)
        : pid_(pid)
        , output_(std::move(output)) {}
    std::optional<std::string> take_line();

    pid_t pid_;
    FileDescriptor output_;
    std::string rest_;
};

} // namespace twinsite::process
