twinsite_library(arbiter SOURCES client.cpp fencing.cpp solo.cpp transaction.cpp vote.cpp
                                 witness_state.cpp
                 LINK twinsite_base PRIVATE nlohmann_json::nlohmann_json)
