twinsite_library(datastore SOURCES client.cpp LINK twinsite_base twinsite_process)
