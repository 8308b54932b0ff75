twinsite_library(vmware SOURCES domain.cpp ovf.cpp rvtools.cpp sizing.cpp spreadsheet.cpp vmx.cpp
                 LINK twinsite_base twinsite_site)
