pkg_check_modules(libqb REQUIRED IMPORTED_TARGET libqb)
twinsite_soname(libqb_soname qb ${libqb_LINK_LIBRARIES})
twinsite_library(log SOURCES log.cpp LINK twinsite_base fmt::fmt
                 PRIVATE ${CMAKE_DL_LIBS})
target_include_directories(twinsite_log SYSTEM PRIVATE ${libqb_INCLUDE_DIRS})
target_compile_definitions(twinsite_log PRIVATE TWINSITE_LIBQB="${libqb_soname}")
