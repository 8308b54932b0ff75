# The programs that are installed, as they were linked.
get_property(installed GLOBAL PROPERTY TWINSITE_INSTALLED)
list(TRANSFORM installed REPLACE "(.+)" "$<TARGET_FILE:\\1>" OUTPUT_VARIABLE files)
twinsite_test(build LABEL contract SOURCES hardening_test.cpp)
target_compile_definitions(test_contract_build PRIVATE TWINSITE_TEST_INSTALLED="$<JOIN:${files},:>")
add_dependencies(test_contract_build ${installed})
if(TWINSITE_SANITIZE)
  target_compile_definitions(test_contract_build PRIVATE TWINSITE_TEST_SANITIZED)
endif()

# The vm agent's front end exists to answer monitors without the cost of loading libvirt.
if(NOT TWINSITE_SANITIZE)
  add_test(NAME contract.Build.vm_front_end_does_not_load_libvirt COMMAND readelf --dynamic $<TARGET_FILE:agent_vm>)
  set_tests_properties(contract.Build.vm_front_end_does_not_load_libvirt PROPERTIES LABELS contract TIMEOUT 60
                       PASS_REGULAR_EXPRESSION "libc[.]so" FAIL_REGULAR_EXPRESSION "libvirt")
endif()

if(NOT TWINSITE_SANITIZE)
  add_test(NAME contract.Build.library COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/library_test.py ${PROJECT_BINARY_DIR})
  set_tests_properties(contract.Build.library PROPERTIES LABELS contract TIMEOUT 600)
endif()
