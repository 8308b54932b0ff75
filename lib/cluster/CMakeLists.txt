pkg_check_modules(pacemaker_cib REQUIRED IMPORTED_TARGET pacemaker-cib)
pkg_check_modules(libxml2 REQUIRED IMPORTED_TARGET libxml-2.0)
# Apart, so that the VM agent does not load Pacemaker's libraries.
twinsite_library(scheduler SOURCES simulation.cpp xml_trees.cpp
                 LINK twinsite_base twinsite_process twinsite_site twinsite_xml PRIVATE PkgConfig::libxml2)
twinsite_library(cluster SOURCES configuration.cpp LINK twinsite_scheduler
                 PRIVATE PkgConfig::pacemaker_cib PkgConfig::libxml2)
# Apart, so that the command does not load the executor's library.
pkg_check_modules(pacemaker_lrmd REQUIRED IMPORTED_TARGET pacemaker-lrmd glib-2.0)
twinsite_library(executor SOURCES executor.cpp LINK twinsite_base
                 PRIVATE PkgConfig::pacemaker_lrmd PkgConfig::pacemaker_cib PkgConfig::libxml2)
# Pacemaker's headers are C; their habits are not ours to mend.
get_target_property(directories PkgConfig::pacemaker_cib INTERFACE_INCLUDE_DIRECTORIES)
target_include_directories(twinsite_cluster SYSTEM PRIVATE ${directories})
target_include_directories(twinsite_executor SYSTEM PRIVATE ${directories})
set_target_properties(twinsite_cluster twinsite_executor PROPERTIES DISABLE_PRECOMPILE_HEADERS ON) # Pacemaker brings -pthread
