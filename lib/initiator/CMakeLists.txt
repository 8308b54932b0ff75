# libiscsi is loaded when it is used, so only its header is needed here.
pkg_check_modules(libiscsi REQUIRED IMPORTED_TARGET libiscsi)
twinsite_library(initiator SOURCES connection.cpp session.cpp LINK twinsite_base)
twinsite_soname(libiscsi_soname iscsi ${libiscsi_LINK_LIBRARIES})
set_source_files_properties(session.cpp PROPERTIES COMPILE_DEFINITIONS TWINSITE_LIBISCSI="${libiscsi_soname}")
target_include_directories(twinsite_initiator SYSTEM PRIVATE ${libiscsi_INCLUDE_DIRS})
