file(GLOB sources CONFIGURE_DEPENDS *.cpp)
twinsite_library(vmware SOURCES ${sources} LINK twinsite_base twinsite_site twinsite_zipped_xml)
