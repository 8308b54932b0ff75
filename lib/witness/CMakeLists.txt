twinsite_library(witness SOURCES endpoints.cpp etcd.cpp messages.cpp
                 LINK twinsite_arbiter twinsite_http PRIVATE nlohmann_json::nlohmann_json)
