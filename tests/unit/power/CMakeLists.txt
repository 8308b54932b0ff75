twinsite_test(power LABEL unit
              SOURCES changing_table_test.cpp fuzz_test.cpp http_device_test.cpp model_test.cpp supported_test.cpp
                      interrupted_reboot_test.cpp switching_test.cpp
                      table_walk_test.cpp walks_test.cpp writes_test.cpp
              LINK twinsite_fencing twinsite_power twinsite_pdu_simulation)
target_compile_definitions(test_unit_power PRIVATE
  TWINSITE_TEST_MODELS="${PROJECT_SOURCE_DIR}/fencing/netpdu/models"
  TWINSITE_TEST_IDENTITIES="${CMAKE_CURRENT_SOURCE_DIR}/sys_object_ids.txt"
  TWINSITE_TEST_WALKS="${CMAKE_CURRENT_SOURCE_DIR}/walks"
  TWINSITE_TEST_FENCING_DOCS="${PROJECT_SOURCE_DIR}/docs/agents/fence_netpdu.md")
