twinsite_library(ocf SOURCES agent.cpp fallback_result.cpp last_parameters.cpp metadata.cpp node_daemon.cpp
                             request.cpp stale_state.cpp
                 LINK twinsite_attrd twinsite_base twinsite_daemon PRIVATE twinsite_log twinsite_process)
target_compile_definitions(twinsite_ocf PRIVATE TWINSITE_VERSION="${PROJECT_VERSION}")
