twinsite_library(
  iscsi_target_agent
  SOURCES description.cpp engine_choice.cpp grant_access.cpp grant_service.cpp health.cpp login_gate.cpp
          reservation_store.cpp reserving_engine.cpp settings.cpp target_agent.cpp worker.cpp
  LINK twinsite_background_service twinsite_block twinsite_grant_service twinsite_mirror_stop_guard twinsite_ocf
       twinsite_target)
twinsite_program(
  agent_iscsi_target
  OUTPUT iscsi-target
  DESTINATION ${TWINSITE_AGENT_DIR}
  SOURCES main.cpp
  LINK twinsite_iscsi_target_agent)
target_compile_definitions(
  agent_iscsi_target
  PRIVATE TWINSITE_LOGIN_CHECK="${CMAKE_INSTALL_FULL_LIBEXECDIR}/twinsite/iscsi-login-check")

twinsite_program(
  iscsi_login_check
  OUTPUT iscsi-login-check
  DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/twinsite
  SOURCES login_check.cpp
  LINK twinsite_process twinsite_target)
