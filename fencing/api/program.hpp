// What a fence agent can be told, and what it says of itself. One table yields the command line,
// stdin, metadata and manual (ClusterLabs/fence-agents, doc/FenceAgentAPI.md).
#pragma once

#include <twinsite/base/result.hpp>

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::fencing {

/// Types of the fence agent API.
enum class Type { string, boolean, integer, second, select };

/// Exit codes of the fence agent API.
enum class ExitCode : int { success = 0, error = 1, off = 2 };

struct Option {
    std::string name;       ///< as in a cluster's configuration: with '_'
    char letter = 0;        ///< of the short form on the command line, 0 for none
    std::string argument{}; ///< what the long form's argument is called; "" takes none
    Type type = Type::string;
    std::string shortdesc{};
    std::string default_value{};
    std::vector<std::string> choices{}; ///< of a select
    bool required = false;
    std::string old_name{}; ///< the deprecated name that means the same
};

struct Action {
    std::string name;
    std::string description;
};

struct Program {
    std::string name;
    std::string shortdesc;
    std::string longdesc;
    std::vector<Option> options; ///< in the order in which people look for them
    std::vector<Action> actions;
    std::string exit_status; ///< a paragraph of the manual

    /// By any of its names, '-' and '_' being the same; nullptr when there is none.
    [[nodiscard]] const Option* find(std::string_view option) const;
};

/// What every fence agent can be told: how much it says, and --version and --help.
const std::vector<Option>& common_options();

// The words a caller used, before anybody asks what they mean.

struct Input {
    /// By option name. "port" is kept apart from "plug": Pacemaker sets it by itself.
    std::map<std::string, std::string, std::less<>> values;
    std::string node_name;             ///< the node Pacemaker wants fenced; "" outside a cluster
    std::vector<std::string> warnings; ///< for the log
};

/// Lines "key=value", as the fence agent API has them: blank lines and those with '#' in front are
/// skipped, one pair of outer quotes is removed, the last value wins, unknown keys are a warning.
Input read_stdin_text(const Program& program, std::string_view text);

/// Long and short options. Error invalid_config for what is no option.
Result<Input> read_command_line(const Program& program, std::span<const char* const> arguments);

/// From the command line if there is one, else from stdin, of which 1 MiB is read at most.
Result<Input> read_input(const Program& program, std::span<const char* const> arguments);

// What a fence agent says of itself, made from its table.

/// XML of the fence agent API.
std::string metadata(const Program& program);
/// The manual, in the format of man(7).
std::string manual(const Program& program);
/// What --help prints.
std::string usage(const Program& program);

/// Prints what INPUT asks for, if that needs neither parameters nor a device. False for other
/// actions.
bool print_document(const Program& program, const Input& input, std::string_view action);

} // namespace twinsite::fencing
