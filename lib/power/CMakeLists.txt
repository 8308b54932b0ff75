# The only place that includes net-snmp. What clients need is loaded when it is used; only the simulator's
# responder is linked with net-snmp.
pkg_check_modules(netsnmp REQUIRED IMPORTED_TARGET netsnmp)
find_package(nlohmann_json 3.11 REQUIRED)
twinsite_library(
  power
  SOURCES detection.cpp http_device.cpp http_model.cpp json_reader.cpp model.cpp
          model_files.cpp net_snmp.cpp net_snmp_library.cpp net_snmp_session.cpp oid.cpp outlet.cpp
          plugs.cpp snmp_client.cpp snmp_device.cpp snmp_model.cpp snmp_responder.cpp switching.cpp
  LINK twinsite_base twinsite_http
  PRIVATE PkgConfig::netsnmp ${CMAKE_DL_LIBS} nlohmann_json::nlohmann_json)
twinsite_soname(netsnmp_soname netsnmp ${netsnmp_LINK_LIBRARIES})
set_source_files_properties(net_snmp_library.cpp PROPERTIES COMPILE_DEFINITIONS TWINSITE_NETSNMP="${netsnmp_soname}")

# The names of the shipped models: the products of each file, or else the file's name.
file(GLOB model_files CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/fencing/netpdu/models/*.json)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${model_files})
foreach(model_file ${model_files})
  file(READ ${model_file} model)
  string(JSON count ERROR_VARIABLE no_products LENGTH "${model}" products)
  if(no_products)
    cmake_path(GET model_file STEM name)
    string(APPEND model_names "${name},")
  else()
    math(EXPR last "${count} - 1")
    foreach(index RANGE ${last})
      string(JSON name MEMBER "${model}" products ${index})
      string(APPEND model_names "${name},")
    endforeach()
  endif()
endforeach()
set_property(SOURCE model_files.cpp PROPERTY COMPILE_DEFINITIONS TWINSITE_SHIPPED_MODELS="${model_names}"
             TWINSITE_INSTALLED_MODELS="${CMAKE_INSTALL_PREFIX}/${TWINSITE_DATA_DIR}/netpdu")
