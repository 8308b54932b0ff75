twinsite_test(vmware LABEL contract TIMEOUT 900 SOURCES vmware_test.cpp LINK twinsite_test_topologies)
add_dependencies(test_contract_vmware twinsite)
target_compile_definitions(test_contract_vmware PRIVATE TWINSITE_CHECKOUT="${PROJECT_SOURCE_DIR}")
