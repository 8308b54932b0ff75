# What every fence agent has: its options on the command line and on stdin, its metadata and manual.
twinsite_library(fencing_api SOURCES input.cpp program.cpp LINK twinsite_base)
target_compile_definitions(twinsite_fencing_api PRIVATE TWINSITE_VERSION="${PROJECT_VERSION}")
