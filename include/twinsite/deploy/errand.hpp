// One errand on a node: `twinsite on-node` runs it there and answers. Both ends are this library.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/deploy/node_report.hpp>
#include <twinsite/process/command.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::deploy {

struct Program {
    std::vector<std::string> argv;
    std::string input;
    Milliseconds timeout{30000};
    bool operator==(const Program&) const = default;
};

/// In this order; what is empty is left out. The first that fails ends it.
struct Errand {
    std::vector<NodeFile> write;
    std::optional<Program> run;
    std::optional<Questions> look;
    bool operator==(const Errand&) const = default;
};

struct Answer {
    process::Output output; ///< of the program, whatever its exit code
    NodeReport report;
};

/// VERSION: of twinsite, for messages. The two ends negotiate a protocol version.
std::string to_text(const Errand& errand, std::string_view version);
/// Errors: protocol; conflict when the two ends have no protocol version in common.
Result<Errand> parse_errand(std::string_view text, std::string_view version);

std::string to_text(const Result<Answer>& answer);
/// The answer, or the error that the other end had. Errors besides: protocol.
Result<Answer> parse_answer(std::string_view text);

/// Do it on this machine, as root.
Result<Answer> carry_out(const Errand& errand, process::CommandRunner& runner, Clock& clock);

/// Have it done on NODE over ssh, which must need no password; on this machine when SELF is NODE.
/// Errors say what to do about them: unreachable, not_installed, ...
Result<Answer> send(const Errand& errand, const std::string& node, const std::string& self,
                    std::string_view version, process::CommandRunner& runner, Clock& clock,
                    const Deadline& deadline);

} // namespace twinsite::deploy
