find_package(nlohmann_json REQUIRED)
twinsite_library(mirror SOURCES contact.cpp decision.cpp drbd.cpp fence.cpp generation.cpp
                                memory.cpp observation.cpp peers.cpp reports.cpp
                 LINK twinsite_attrd twinsite_arbiter twinsite_base twinsite_block twinsite_process twinsite_quorum PRIVATE nlohmann_json::nlohmann_json)
