twinsite_test(vmware LABEL contract TIMEOUT 900 SOURCES vmware_test.cpp LINK twinsite_test_topologies)
add_dependencies(test_contract_vmware twinsite)
target_compile_definitions(test_contract_vmware PRIVATE TWINSITE_CHECKOUT="${PROJECT_SOURCE_DIR}")
add_test(NAME contract.vmware_large_inputs COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/large_inputs.py
                                                   $<TARGET_FILE:twinsite> ${PROJECT_SOURCE_DIR}/examples/two-sites.json)
set_tests_properties(contract.vmware_large_inputs PROPERTIES LABELS contract TIMEOUT 300)
