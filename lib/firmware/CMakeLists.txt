pkg_check_modules(nettle REQUIRED IMPORTED_TARGET nettle)
find_package(Threads REQUIRED)

twinsite_library(firmware_record SOURCES record.cpp swtpm.cpp LINK twinsite_base PRIVATE PkgConfig::nettle)
twinsite_library(
  firmware
  SOURCES attachment.cpp writer.cpp
  LINK twinsite_firmware_record twinsite_initiator twinsite_log twinsite_domain twinsite_xml Threads::Threads
  PRIVATE PkgConfig::nettle)
