twinsite_library(mirror_agent SOURCES arbitration.cpp attributes.cpp busy_disk.cpp caretaker.cpp cleanup.cpp
                                      description.cpp failback_delay.cpp failover_window.cpp fence_review.cpp files.cpp inspection.cpp
                                      link_history.cpp link_watcher.cpp mirror_agent.cpp
                                      pool_space.cpp promotion_ban.cpp service_watch.cpp settings.cpp split_watch.cpp
                                      stuck_handshake.cpp takeover_offer.cpp verify_plan.cpp
                 LINK twinsite_arbiter twinsite_background_service twinsite_mirror twinsite_ocf twinsite_log twinsite_quorum)
twinsite_program(agent_mirror OUTPUT mirror DESTINATION ${TWINSITE_AGENT_DIR} SOURCES main.cpp
                 LINK twinsite_mirror_agent)
add_subdirectory(handler)
