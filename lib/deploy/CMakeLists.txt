find_package(GnuTLS REQUIRED)
file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cpp)
twinsite_library(deploy SOURCES ${sources}
                 LINK twinsite_base twinsite_process twinsite_site PRIVATE twinsite_mirror GnuTLS::GnuTLS nlohmann_json::nlohmann_json)
