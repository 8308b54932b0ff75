// Interactive byte streams, such as consoles. They last until one side closes, without a deadline.
#pragma once

#include <twinsite/base/handle.hpp>
#include <twinsite/process/command.hpp>

namespace twinsite::process {

/// Connects the standard input and output to a Unix socket or, with a PORT, to an IP address.
Status relay_to_socket(const std::string& address, const std::string& port);

/// Runs a program that insists on a terminal as its input. The standard input is copied to it once
/// the program has disabled line editing, and its end terminates the program. Returns the exit
/// code.
Result<int> run_with_terminal_input(const Command& command);

/// Runs COMMAND for each connection, as its standard input and output. Returns when the caller's
/// standard output is closed.
Status serve_connections(const FileDescriptor& listener, const Command& command);

} // namespace twinsite::process
