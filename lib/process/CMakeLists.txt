twinsite_library(process SOURCES background.cpp command.cpp pipes.cpp relay.cpp service.cpp spawn.cpp LINK twinsite_base)
