twinsite_library(domain SOURCES editor.cpp overlay.cpp source.cpp LINK twinsite_base)
