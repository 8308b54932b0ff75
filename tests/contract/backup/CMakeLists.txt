twinsite_test(backup LABEL contract TIMEOUT 300 SOURCES mount_test.cpp session_test.cpp store_test.cpp
              LINK twinsite_backup twinsite_test_topologies)
add_dependencies(test_contract_backup twinsite)
target_compile_definitions(test_contract_backup PRIVATE TWINSITE_VERSION="${PROJECT_VERSION}")
