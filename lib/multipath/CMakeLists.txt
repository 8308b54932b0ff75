twinsite_library(
  multipath
  SOURCES attachment.cpp grant_requests.cpp host.cpp maintenance.cpp maps.cpp path_states.cpp sessions.cpp volumes.cpp
  LINK twinsite_attrd twinsite_base twinsite_grant twinsite_initiator twinsite_log twinsite_probe twinsite_process)
