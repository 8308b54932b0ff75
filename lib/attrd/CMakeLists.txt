twinsite_library(attrd SOURCES node_attribute.cpp LINK twinsite_base twinsite_process)
