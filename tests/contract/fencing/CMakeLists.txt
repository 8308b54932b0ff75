twinsite_test(fencing LABEL contract
              SOURCES actions_test.cpp free_port_test.cpp input_test.cpp snmp3_test.cpp tls_test.cpp walk_test.cpp
              LINK twinsite_process)
target_compile_definitions(test_contract_fencing PRIVATE
  TWINSITE_TEST_MODELS="${PROJECT_SOURCE_DIR}/fencing/netpdu/models"
  TWINSITE_TEST_WALKS="${PROJECT_SOURCE_DIR}/tests/unit/power/walks")
add_dependencies(test_contract_fencing fence_netpdu pdu-simulator)
