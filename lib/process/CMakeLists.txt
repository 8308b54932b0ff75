twinsite_library(process SOURCES background.cpp command.cpp dialogue.cpp line_stream.cpp privileges.cpp service_manager.cpp spawn.cpp system_command_runner.cpp LINK twinsite_base)
