twinsite_test(compatibility LABEL contract TIMEOUT 300 SOURCES compatibility_test.cpp
              LINK twinsite_arbiter_service twinsite_backup twinsite_daemon_service twinsite_mirror twinsite_power
                   twinsite_test_topologies twinsite_vip twinsite_vm_agent twinsite_witness)
add_dependencies(test_contract_compatibility programs)
target_compile_definitions(test_contract_compatibility PRIVATE TWINSITE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
