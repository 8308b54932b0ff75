twinsite_test(domains LABEL unit SOURCES domains_test.cpp guest_settings_test.cpp hardware_test.cpp LINK twinsite_test_topologies twinsite_cluster)
