twinsite_program(agent_iscsi_initiator OUTPUT iscsi-initiator DESTINATION ${TWINSITE_AGENT_DIR} SOURCES main.cpp
                 LINK twinsite_multipath twinsite_ocf twinsite_target)
# In sbin, because libvirtd's AppArmor profile does not let a hook run programs in libexec.
twinsite_program(multipath_tool OUTPUT twinsite-multipath DESTINATION ${CMAKE_INSTALL_SBINDIR} SOURCES tool.cpp
                 LINK twinsite_hypervisor twinsite_multipath)
foreach(driver qemu libxl)
  install(PROGRAMS ${PROJECT_SOURCE_DIR}/share/libvirt/twinsite-multipath
          DESTINATION ${CMAKE_INSTALL_FULL_SYSCONFDIR}/libvirt/hooks/${driver}.d)
endforeach()
