twinsite_test(status LABEL contract TIMEOUT 300 SOURCES verdict_test.cpp LINK twinsite_test_topologies)
add_dependencies(test_contract_status twinsite)
