twinsite_library(daemon SOURCES client.cpp message.cpp LINK twinsite_base)
