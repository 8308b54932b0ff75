twinsite_test(site LABEL unit SOURCES actions_test.cpp addition_test.cpp arbitrated_test.cpp balance_test.cpp bmc_test.cpp capacity_test.cpp check_domain_test.cpp check_live_test.cpp check_test.cpp constraint_traps_test.cpp drbd_9_test.cpp every_field_test.cpp failback_window_test.cpp finding_codes_test.cpp merge_test.cpp movement_test.cpp pages_test.cpp placement_rules_test.cpp property_test.cpp remote_node_test.cpp removal_test.cpp render_test.cpp
              scenario_test.cpp second_address_test.cpp times_test.cpp utilization_test.cpp vm_list_test.cpp volumes_test.cpp votes_test.cpp waiting_test.cpp what_if_test.cpp
              LINK twinsite_site twinsite_test_topologies)
target_compile_definitions(test_unit_site PRIVATE TWINSITE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
