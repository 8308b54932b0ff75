file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cpp)
twinsite_library(
  site
  SOURCES ${sources}
  LINK twinsite_base twinsite_domain)
