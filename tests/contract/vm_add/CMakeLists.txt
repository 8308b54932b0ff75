twinsite_test(vm_add LABEL contract TIMEOUT 900 SOURCES vm_add_test.cpp LINK twinsite_test_topologies)
add_dependencies(test_contract_vm_add twinsite)
target_compile_definitions(test_contract_vm_add PRIVATE TWINSITE_CHECKOUT="${PROJECT_SOURCE_DIR}")
