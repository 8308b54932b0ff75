twinsite_library(alerts SOURCES recipients.cpp LINK twinsite_base twinsite_xml)
