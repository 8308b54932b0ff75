pkg_check_modules(fuse3 REQUIRED IMPORTED_TARGET fuse3)

# In sbin, because libvirtd's AppArmor profile does not let a hook run programs in libexec.
twinsite_program(firmware_state OUTPUT twinsite-firmware-state DESTINATION ${CMAKE_INSTALL_SBINDIR}
                 SOURCES file_system.cpp main.cpp LINK twinsite_firmware twinsite_background_service PkgConfig::fuse3)
install(PROGRAMS ${PROJECT_SOURCE_DIR}/share/libvirt/twinsite-firmware
        DESTINATION ${CMAKE_INSTALL_FULL_SYSCONFDIR}/libvirt/hooks/qemu.d)
