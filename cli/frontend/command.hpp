// How a command declares its options and what it runs. Only the parser includes CLI11.
#pragma once

#include <twinsite/operations/runner.hpp>

#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <string>
#include <variant>
#include <vector>

namespace twinsite::cli {

/// The exit codes of twinsite(8).
enum class Exit { fine = 0, findings = 1, usage = 2, cluster = 3 };

/// What a command gets after parsing.
struct Context {
    operations::Environment& env;
    std::string output = "text"; ///< the value of --output
    bool json = false;
    bool colour = false;
    bool one_line = false;            ///< print each JSON document on one line
    std::vector<std::string> words{}; ///< the arguments as given
};

/// "--name", "--name,--alias", or "NAME" for a positional argument.
struct Option {
    using Target = std::variant<bool*, std::string*, std::vector<std::string>*, int*, unsigned*,
                                std::int64_t*>;
    std::string names;
    Target target;
    std::string help;

    bool required = false;
    std::string type{}; ///< the placeholder in --help
    std::vector<std::string> choices{};
    std::optional<std::pair<std::int64_t, std::int64_t>> range{};
    bool size = false;   ///< MiB, written as 512M or 40G; a name that ends in -mib needs no unit
    bool commas = false; ///< a list, also written as A,B
    bool greedy = false; ///< a list that also takes the following words
    bool show_default = false;
    std::vector<std::string> excludes{};
    std::vector<std::string> needs{};
    /// Does not identify the request: an interrupted run may be continued with another value.
    bool incidental = false;
    /// What the shell offers, if neither CHOICES nor TYPE say it: kinds of names such as "lun
    /// volume", or "file" or "directory".
    std::string completes{};
};

inline Option completing(std::string kinds, Option option) {
    option.completes = std::move(kinds);
    return option;
}

/// What an "add" or "remove" command works on. It gets --if-missing or --if-exists.
struct NamedObject {
    std::string kind{}; ///< vm, lun, volume or network
    const std::string* name = nullptr;
};

struct OperationStyle {
    bool restarts = false;  ///< accepts --allow-restarts
    bool immediate = false; ///< runs without --yes
    std::string yes_alias{};
    std::string yes_help{};
    bool advisory = false; ///< without --yes, behaves as with --dry-run
};

struct Command {
    std::string name{};
    std::string help{}; ///< "": hidden
    std::vector<Option> options{};
    std::list<Command> commands{};
    std::vector<std::string> formats{}; ///< values of --output besides text and json
    /// Checks combinations of options. Returns a usage error, or "". May adjust the context.
    std::function<std::string(Context&)> validate{};
    /// For a command that changes nothing. An error is printed and mapped to the exit code.
    std::function<Result<Exit>(Context&)> action{};
    /// For a command that changes something. Adds --yes, --dry-run and --wait.
    std::function<operations::Operation()> operation{};
    OperationStyle style{};
    NamedObject object{};
    /// With both: whether these options select ACTION, as in "restore --list".
    std::function<bool()> read_only{};
    /// Whether standard output carries data, so that all messages go to standard error.
    std::function<bool()> writes_data{};
    std::vector<std::shared_ptr<void>> storage{};

    /// Adds a subcommand, or returns the existing one of that name.
    Command& command(const std::string& word, const std::string& summary);

    /// A value for options to point into. It lives as long as the command.
    template <typename Values>
    Values& values() {
        const auto made = std::make_shared<Values>();
        storage.push_back(made);
        return *made;
    }

    /// Makes this the command of an operation, and returns the request for its options.
    template <typename Request>
    Request& runs(const OperationStyle& how = {}) {
        auto& request = values<Request>();
        style = how;
        operation = [&request] { return operations::make_operation({}, request); };
        return request;
    }
};

// One for each file in cli/commands.
void add_alert_commands(Command& root);
void add_cluster_commands(Command& root);
void add_disk_commands(Command& root);
void add_grant_commands(Command& root);
void add_internal_commands(Command& root);
void add_journal_commands(Command& root);
void add_listing_commands(Command& root);
void add_network_commands(Command& root);
void add_power_commands(Command& root);
void add_provision_commands(Command& root);
void add_status_commands(Command& root);
void add_topology_commands(Command& root);
void add_vm_control_commands(Command& root);

} // namespace twinsite::cli
