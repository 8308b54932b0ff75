pkg_check_modules(workbooks REQUIRED IMPORTED_TARGET libxml-2.0 libzip)
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
twinsite_library(vmware SOURCES ${sources} LINK twinsite_base twinsite_site PRIVATE PkgConfig::workbooks)
