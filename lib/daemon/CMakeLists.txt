twinsite_library(daemon SOURCES protocol.cpp LINK twinsite_base)
