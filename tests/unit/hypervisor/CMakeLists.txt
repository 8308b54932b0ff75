twinsite_test(hypervisor LABEL unit
              SOURCES definition_test.cpp disk_drift_test.cpp guest_process_test.cpp libvirt_test.cpp mutation_test.cpp outgoing_connections_test.cpp status_files_test.cpp storage_probe_test.cpp trial_domain_test.cpp
              LINK twinsite_hypervisor)
