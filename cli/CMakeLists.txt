find_package(CLI11 REQUIRED)
pkg_check_modules(fuse3 REQUIRED IMPORTED_TARGET fuse3)
file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cpp)
twinsite_program(
  twinsite OUTPUT twinsite DESTINATION ${CMAKE_INSTALL_BINDIR}
  SOURCES ${sources}
  LINK twinsite_operations CLI11::CLI11 PkgConfig::fuse3)
target_compile_definitions(
  twinsite PRIVATE TWINSITE_VERSION="${PROJECT_VERSION}"
                   TWINSITE_REHEARSE="${CMAKE_INSTALL_FULL_LIBEXECDIR}/twinsite-lab/twinsite-rehearse")
install(DIRECTORY ${PROJECT_SOURCE_DIR}/examples DESTINATION ${CMAKE_INSTALL_DOCDIR} PATTERN agent EXCLUDE)
install(FILES ${PROJECT_SOURCE_DIR}/share/topology.schema.json ${PROJECT_SOURCE_DIR}/share/output.schema.json
        DESTINATION ${TWINSITE_DATA_DIR})
install(DIRECTORY ${PROJECT_SOURCE_DIR}/share/monitoring DESTINATION ${TWINSITE_DATA_DIR})
install(DIRECTORY ${PROJECT_SOURCE_DIR}/share/systemd/ DESTINATION lib/systemd/system
        PATTERN 10-sandbox.conf EXCLUDE PATTERN *.in EXCLUDE)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/share/systemd/pacemaker.service.d/
        DESTINATION lib/systemd/system/pacemaker_remote.service.d PATTERN 60-* EXCLUDE)
foreach(service load metrics site-map)
  install(FILES ${PROJECT_SOURCE_DIR}/share/systemd/10-sandbox.conf
          DESTINATION lib/systemd/system/twinsite-${service}.service.d)
endforeach()
install(FILES ${PROJECT_SOURCE_DIR}/share/completion/twinsite
        DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions)
install(PROGRAMS ${PROJECT_SOURCE_DIR}/share/nut/nut-hook DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/twinsite)
