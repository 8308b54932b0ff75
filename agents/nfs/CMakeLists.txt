twinsite_library(nfs SOURCES client_records.cpp file_system.cpp server.cpp server_network.cpp
                 LINK twinsite_ocf twinsite_attrd twinsite_background_service twinsite_mirror_stop_guard twinsite_network)
twinsite_program(agent_nfs_server OUTPUT nfs-server DESTINATION ${TWINSITE_AGENT_DIR}
                 SOURCES server_main.cpp LINK twinsite_nfs)
twinsite_program(agent_nfs_mount OUTPUT nfs-mount DESTINATION ${TWINSITE_AGENT_DIR}
                 SOURCES mount_main.cpp LINK twinsite_ocf twinsite_attrd twinsite_background_service twinsite_datastore)
