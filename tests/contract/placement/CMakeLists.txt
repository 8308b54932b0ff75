# The placement of VMs in Pacemaker's scheduler.
foreach(subject full present readiness reboot rest)
  add_test(NAME contract.placement.${subject}
           COMMAND ${PROJECT_SOURCE_DIR}/tests/support/in-root --bind $<TARGET_FILE:twinsite>=/usr/bin/twinsite --bind
                   ${CMAKE_CURRENT_SOURCE_DIR}=/files python3 -B /files/${subject}_test.py)
  set_tests_properties(contract.placement.${subject} PROPERTIES LABELS contract TIMEOUT 600 SKIP_RETURN_CODE 125)
endforeach()
