pkg_check_modules(votequorum REQUIRED IMPORTED_TARGET libvotequorum)
pkg_check_modules(cpg REQUIRED libcpg)
twinsite_library(quorum SOURCES device.cpp heartbeat.cpp history.cpp members.cpp quorumtool.cpp LINK twinsite_base)
# Apart, so that only the command is linked with Corosync's libraries.
pkg_check_modules(cmap REQUIRED IMPORTED_TARGET libcmap)
pkg_check_modules(corosync_common REQUIRED IMPORTED_TARGET libcorosync_common)
twinsite_library(votes SOURCES votes.cpp LINK twinsite_base twinsite_site
                 PRIVATE PkgConfig::cmap PkgConfig::votequorum PkgConfig::corosync_common)
