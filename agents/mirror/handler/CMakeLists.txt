# DRBD's kernel module runs it through drbdadm; see docs/agents/mirror.md.
twinsite_library(mirror_handler SOURCES cluster_status.cpp handler.cpp handler_call.cpp handing_over.cpp notifications.cpp
                 LINK twinsite_mirror_agent twinsite_log twinsite_xml)
twinsite_program(drbd_handler OUTPUT drbd-handler DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/twinsite
                 SOURCES main.cpp LINK twinsite_mirror_handler)
