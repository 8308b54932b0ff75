twinsite_library(process SOURCES background.cpp command.cpp pipes.cpp relay.cpp service.cpp spawn.cpp LINK twinsite_base)
twinsite_library(background_service SOURCES background_service.cpp LINK twinsite_log twinsite_process)
