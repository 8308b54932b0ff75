twinsite_library(guard SOURCES admission.cpp managed_vms.cpp permit.cpp
                 LINK twinsite_attrd twinsite_base twinsite_hypervisor twinsite_process twinsite_xml)
