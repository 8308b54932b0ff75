find_package(GnuTLS REQUIRED)
twinsite_library(backup SOURCES blocks.cpp mirror_writer.cpp snapshot.cpp store.cpp
                 LINK twinsite_base twinsite_deploy twinsite_site PRIVATE GnuTLS::GnuTLS)
