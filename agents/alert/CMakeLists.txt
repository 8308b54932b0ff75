twinsite_library(alert_agent SOURCES delivery.cpp sentence.cpp
                 LINK twinsite_alerts twinsite_config twinsite_process twinsite_xml PRIVATE nlohmann_json::nlohmann_json)
twinsite_program(alert OUTPUT alert DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/twinsite SOURCES main.cpp
                 LINK twinsite_alert_agent twinsite_log)
