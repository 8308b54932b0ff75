twinsite_test(setup LABEL unit SOURCES first_topology_test.cpp hosts_test.cpp ../deploy/reports.cpp
              LINK twinsite_deploy twinsite_test_topologies)
