find_package(GnuTLS REQUIRED)
twinsite_library(backup SOURCES blocks.cpp changes.cpp far_end.cpp mirror_writer.cpp provenance.cpp retention.cpp
                 snapshot.cpp store.cpp transfer.cpp zero_trim.cpp
                 LINK twinsite_base twinsite_deploy twinsite_site PRIVATE GnuTLS::GnuTLS)
