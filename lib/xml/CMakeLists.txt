pkg_check_modules(libxml REQUIRED IMPORTED_TARGET libxml-2.0)
twinsite_library(xml SOURCES document.cpp LINK twinsite_base PRIVATE PkgConfig::libxml)
pkg_check_modules(libzip REQUIRED IMPORTED_TARGET libzip)
twinsite_library(zipped_xml SOURCES zipped_xml.cpp LINK twinsite_base PRIVATE PkgConfig::libxml PkgConfig::libzip)
