# The quorum device of the policy "arbitrated".
twinsite_library(arbiter_host SOURCES watchdog/feeder.cpp watchdog/host.cpp worker.cpp LINK twinsite_base twinsite_log)
twinsite_library(arbiter_service SOURCES answers.cpp arbiter.cpp continuity.cpp last_vote.cpp occupancy.cpp plan.cpp
                                         records.cpp server.cpp trust.cpp
                 LINK twinsite_arbiter twinsite_witness twinsite_quorum twinsite_site twinsite_log
                 PRIVATE nlohmann_json::nlohmann_json)
twinsite_program(twinsite_arbiter_program OUTPUT twinsite-arbiter DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/twinsite
                 SOURCES main.cpp LINK twinsite_arbiter_host twinsite_arbiter_service twinsite_config twinsite_process)
twinsite_program(twinsite_watchdog_program OUTPUT twinsite-watchdog DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/twinsite
                 SOURCES watchdog/device_commands.cpp watchdog/main.cpp watchdog/pacemaker_hooks.cpp
                 LINK twinsite_arbiter twinsite_arbiter_host twinsite_quorum twinsite_config twinsite_process twinsite_log)
