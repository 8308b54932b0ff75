twinsite_library(deploy SOURCES corosync_settings.cpp errand.cpp look.cpp node_files.cpp plan.cpp
                                preflight.cpp session.cpp sync.cpp volumes.cpp
                 LINK twinsite_base twinsite_process twinsite_site PRIVATE nlohmann_json::nlohmann_json)
