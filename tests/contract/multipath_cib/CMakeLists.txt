# The rendered configuration of LUNs with fixed portals, in Pacemaker's scheduler.
add_test(
  NAME contract.multipath_cib
  COMMAND ${PROJECT_SOURCE_DIR}/tests/support/in-root --bind $<TARGET_FILE:twinsite>=/usr/bin/twinsite --bind
          ${PROJECT_SOURCE_DIR}/examples=/examples --bind ${CMAKE_CURRENT_SOURCE_DIR}=/files python3 /files/scheduler_test.py)
set_tests_properties(contract.multipath_cib PROPERTIES LABELS contract TIMEOUT 600 SKIP_RETURN_CODE 125)
