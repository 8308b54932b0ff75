# Nettle instead of GnuTLS, and libxml2 only for domains: every monitor of a target loads this.
pkg_check_modules(nettle REQUIRED IMPORTED_TARGET nettle)
find_package(nlohmann_json REQUIRED)
find_package(Threads REQUIRED)

twinsite_library(
  grant_service
  SOURCES authority.cpp channel.cpp client.cpp codec.cpp follower.cpp rules.cpp server.cpp
          store.cpp
  LINK twinsite_base twinsite_initiator twinsite_log Threads::Threads
  PRIVATE PkgConfig::nettle nlohmann_json::nlohmann_json)
twinsite_library(grant SOURCES domain.cpp LINK twinsite_domain twinsite_grant_service twinsite_xml)
