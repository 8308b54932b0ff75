twinsite_library(block SOURCES errors.cpp facts.cpp holders.cpp mapping.cpp thin_pool.cpp
                 LINK twinsite_base twinsite_process)
