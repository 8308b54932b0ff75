pkg_check_modules(libvirt REQUIRED IMPORTED_TARGET libvirt)
find_package(nlohmann_json REQUIRED)
find_package(Threads REQUIRED)

twinsite_library(
  hypervisor
  SOURCES definition.cpp disk_drift.cpp domain.cpp guest_process.cpp libvirt.cpp
          libvirt_connection.cpp libvirt_events.cpp libvirt_launch.cpp libvirt_maintenance.cpp
          libvirt_migration.cpp libvirt_state.cpp libvirt_target.cpp outgoing_connections.cpp
          live_domain.cpp process_folder.cpp resource_mark.cpp status_files.cpp storage_probe.cpp
          libvirt_xen.cpp xen_domains.cpp
  LINK twinsite_base twinsite_domain twinsite_initiator twinsite_process twinsite_probe twinsite_xml Threads::Threads
  PRIVATE PkgConfig::libvirt nlohmann_json::nlohmann_json ${CMAKE_DL_LIBS})
# The libvirt hook runs at every VM start. Combined with other files, these would make it load libvirt's 50 libraries.
set_source_files_properties(definition.cpp domain.cpp live_domain.cpp resource_mark.cpp status_files.cpp
                            PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
