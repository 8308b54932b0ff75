find_package(nlohmann_json REQUIRED)
twinsite_library(mirror SOURCES accepted_loss.cpp contact.cpp decision.cpp drbd.cpp events.cpp fence.cpp generation.cpp
                                memory.cpp observation.cpp options.cpp peers.cpp proc_drbd.cpp send_queue.cpp status.cpp
                 LINK twinsite_attrd twinsite_arbiter twinsite_base twinsite_block twinsite_process twinsite_quorum PRIVATE nlohmann_json::nlohmann_json)
