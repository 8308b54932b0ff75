# All but main is a library, so that tests reach the decisions.
twinsite_library(vip SOURCES decide.cpp description.cpp guard.cpp observer.cpp record.cpp
                             release.cpp settings.cpp takeover.cpp vip_agent.cpp
                 LINK twinsite_ocf twinsite_network PRIVATE twinsite_background_service)
twinsite_program(agent_vip OUTPUT vip DESTINATION ${TWINSITE_AGENT_DIR} SOURCES main.cpp
                 LINK twinsite_vip)
