# The node daemon. All but main is a library, so that tests reach it.
pkg_check_modules(microhttpd REQUIRED IMPORTED_TARGET libmicrohttpd)
pkg_check_modules(libqb REQUIRED IMPORTED_TARGET libqb)
twinsite_library(
  daemon_service
  SOURCES event_loop.cpp health.cpp health_watch.cpp host_facts.cpp host_faults.cpp host_needs.cpp host_readiness.cpp
          instance_host.cpp instance_survey.cpp instance_watch.cpp instances.cpp
          kernel_events.cpp mailbox.cpp manual_moves.cpp metrics.cpp metrics_server.cpp network_ports.cpp options.cpp
          sensors.cpp smart.cpp readiness_watch.cpp start_retry.cpp uplink_watch.cpp watch.cpp watchlist.cpp
  LINK twinsite_alerts twinsite_attrd twinsite_config twinsite_daemon twinsite_deploy twinsite_executor twinsite_grant twinsite_guard
       twinsite_hypervisor twinsite_log twinsite_multipath twinsite_network twinsite_process twinsite_xml
  PRIVATE PkgConfig::libqb PkgConfig::microhttpd nlohmann_json::nlohmann_json)
twinsite_program(twinsited OUTPUT twinsited DESTINATION ${CMAKE_INSTALL_SBINDIR} SOURCES main.cpp LINK twinsite_daemon_service)

# In sbin, because libvirtd's AppArmor profile does not let a hook run programs in libexec.
twinsite_program(libvirt_hook OUTPUT twinsite-libvirt-hook DESTINATION ${CMAKE_INSTALL_SBINDIR} SOURCES libvirt_hook.cpp
                 LINK twinsite_guard twinsite_log)
install(PROGRAMS ${PROJECT_SOURCE_DIR}/share/libvirt/twinsite DESTINATION ${CMAKE_INSTALL_FULL_SYSCONFDIR}/libvirt/hooks/qemu.d)
install(PROGRAMS ${PROJECT_SOURCE_DIR}/share/libvirt/twinsite DESTINATION ${CMAKE_INSTALL_FULL_SYSCONFDIR}/libvirt/hooks/libxl.d)
