find_package(nlohmann_json REQUIRED)
twinsite_library(mirror SOURCES contact.cpp decision.cpp drbd.cpp fence.cpp generation.cpp
                                handover.cpp kernel.cpp memory.cpp observation.cpp peers.cpp reports.cpp service.cpp
                 LINK twinsite_attrd twinsite_arbiter twinsite_base twinsite_block twinsite_process twinsite_quorum PRIVATE nlohmann_json::nlohmann_json)
# Apart, because only the agents above a mirror need its thread.
find_package(Threads REQUIRED)
twinsite_library(mirror_stop_guard SOURCES stop_guard.cpp LINK twinsite_mirror twinsite_log Threads::Threads)
