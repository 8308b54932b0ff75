# libtwinsite.a: the libraries below lib/ and ocf/ as one archive, with its headers and its CMake and pkg-config files.
# They are the installation component "development".
include(CMakePackageConfigHelpers)

set(TWINSITE_PC_REQUIRES fmt uuid libxml-2.0 libvirt libnl-3.0 nettle gnutls netsnmp pacemaker-cib pacemaker-lrmd
                         glib-2.0 libcmap libvotequorum libcorosync_common libzip)
list(JOIN TWINSITE_PC_REQUIRES " " TWINSITE_PC_REQUIRES)

add_library(twinsite_archive STATIC)
foreach(component ${components} ${PROJECT_SOURCE_DIR}/ocf/CMakeLists.txt)
  cmake_path(GET component PARENT_PATH directory)
  get_directory_property(parts DIRECTORY ${directory} BUILDSYSTEM_TARGETS)
  list(FILTER parts INCLUDE REGEX "^twinsite_")
  list(TRANSFORM parts REPLACE "(.+)" "$<TARGET_OBJECTS:\\1>")
  target_sources(twinsite_archive PRIVATE ${parts})
endforeach()
set_target_properties(twinsite_archive PROPERTIES OUTPUT_NAME twinsite EXPORT_NAME twinsite LINKER_LANGUAGE CXX)
target_compile_features(twinsite_archive INTERFACE cxx_std_20)
# The OCF framework's headers are included as "ocf/NAME.hpp", which must not claim a directory in /usr/include.
set(agent_headers ${CMAKE_INSTALL_INCLUDEDIR}/twinsite/agent)
target_include_directories(twinsite_archive INTERFACE $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>
                                                      $<INSTALL_INTERFACE:${agent_headers}>)
target_link_options(twinsite_archive INTERFACE -Wl,--as-needed -Wl,--gc-sections -pthread)
target_link_libraries(twinsite_archive INTERFACE $<INSTALL_INTERFACE:PkgConfig::twinsite_requirements> tl::expected
                                                 nlohmann_json::nlohmann_json ${CMAKE_DL_LIBS})

set(package_directory ${CMAKE_INSTALL_LIBDIR}/cmake/twinsite)
file(RELATIVE_PATH TWINSITE_PC_INCLUDEDIR ${CMAKE_INSTALL_FULL_LIBDIR} ${CMAKE_INSTALL_FULL_INCLUDEDIR})
configure_file(cmake/twinsite.pc.in twinsite.pc @ONLY)
configure_file(cmake/twinsite-config.cmake.in twinsite-config.cmake @ONLY)
write_basic_package_version_file(twinsite-config-version.cmake COMPATIBILITY AnyNewerVersion)

install(TARGETS twinsite_archive EXPORT twinsite-targets ARCHIVE COMPONENT development)
install(EXPORT twinsite-targets NAMESPACE twinsite:: DESTINATION ${package_directory} COMPONENT development)
install(FILES ${PROJECT_BINARY_DIR}/twinsite-config.cmake ${PROJECT_BINARY_DIR}/twinsite-config-version.cmake
        DESTINATION ${package_directory} COMPONENT development)
install(FILES ${PROJECT_BINARY_DIR}/twinsite.pc DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig COMPONENT development)
install(DIRECTORY include/twinsite TYPE INCLUDE COMPONENT development)
install(DIRECTORY ocf DESTINATION ${agent_headers} COMPONENT development FILES_MATCHING PATTERN "*.hpp")
install(DIRECTORY examples/agent/ DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/libtwinsite-dev/examples/agent
        COMPONENT development)
