# The fence agent. Its families of PDUs are data.
set(TWINSITE_MODEL_INSTALL_DIR ${TWINSITE_DATA_DIR}/netpdu)
twinsite_library(fencing SOURCES agent.cpp interrupted_reboot.cpp options.cpp reboot_watcher.cpp settings.cpp
                 LINK twinsite_fencing_api twinsite_base twinsite_power twinsite_process twinsite_log PRIVATE twinsite_xml)
target_compile_definitions(
  twinsite_fencing PRIVATE TWINSITE_MODEL_DIR="${CMAKE_INSTALL_PREFIX}/${TWINSITE_MODEL_INSTALL_DIR}")
twinsite_program(fence_netpdu OUTPUT fence_netpdu DESTINATION ${CMAKE_INSTALL_SBINDIR}
                 SOURCES main.cpp LINK twinsite_fencing)
install(FILES model.schema.json DESTINATION ${TWINSITE_DATA_DIR})
install(DIRECTORY models/ DESTINATION ${TWINSITE_MODEL_INSTALL_DIR} FILES_MATCHING PATTERN "*.json")
