twinsite_library(domain SOURCES editor.cpp source.cpp LINK twinsite_base)
