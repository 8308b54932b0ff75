file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cpp)
twinsite_library(
  operations SOURCES ${sources}
  LINK twinsite_alerts twinsite_arbiter twinsite_backup twinsite_cluster twinsite_config twinsite_deploy twinsite_grant
       twinsite_attrd twinsite_firmware_record twinsite_mirror twinsite_power twinsite_vmware twinsite_votes nlohmann_json::nlohmann_json)
target_compile_definitions(
  twinsite_operations PRIVATE TWINSITE_DRBD_HANDLER="${CMAKE_INSTALL_FULL_LIBEXECDIR}/twinsite/drbd-handler")
