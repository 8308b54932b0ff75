twinsite_library(probe SOURCES path.cpp LINK twinsite_base twinsite_process)
