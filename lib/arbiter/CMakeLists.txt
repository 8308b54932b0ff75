twinsite_library(arbiter SOURCES activity.cpp client.cpp fencing.cpp solo.cpp transaction.cpp vote.cpp
                                 local_activity.cpp self_fencing.cpp watchdog_devices.cpp witness_state.cpp
                 LINK twinsite_base PRIVATE nlohmann_json::nlohmann_json)
