// Turns a command line into the values of a command's options.
#pragma once

#include "cli/frontend/command.hpp"

namespace twinsite::cli {

struct Invocation {
    Command root;
    const Command* command = nullptr; ///< in ROOT; none after --help, --version or an error
    std::string path;                 ///< "lun add"
    std::string request;              ///< see Operation::request
    std::string topology = operations::default_topology_file;
    std::string output = "text";
    std::string progress = "auto";
    bool json = false;
    bool verbose = false;
    bool ask = false;
    bool repeatable = false; ///< --if-missing or --if-exists
    std::string expected_plan;
    std::vector<std::string> words; ///< with the aliases resolved
    unsigned wait_s = 0;
    unsigned lock_timeout_s = 600;
    operations::RunOptions options;
    std::string help;  ///< what --help or --version prints
    std::string error; ///< a usage error
};

std::unique_ptr<Invocation> parse_command_line(std::vector<std::string> words);

/// WORDS as they would be typed into a shell.
std::string quoted_words(std::vector<std::string> words);

} // namespace twinsite::cli
