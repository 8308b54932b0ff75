twinsite_test(deploy LABEL unit SOURCES backing_disk_rules_test.cpp firewall_test.cpp guest_networks_test.cpp host_input_test.cpp
              errand_test.cpp generations_test.cpp look_test.cpp multipath_files_test.cpp node_files_test.cpp plan_test.cpp preflight_test.cpp reports.cpp running_mirrors_test.cpp sync_test.cpp trust_test.cpp volumes_test.cpp
              LINK twinsite_deploy twinsite_mirror twinsite_test_topologies)
