add_test(NAME contract.NutHook COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run $<TARGET_FILE_DIR:twinsite>)
set_tests_properties(contract.NutHook PROPERTIES LABELS contract TIMEOUT 600 SKIP_RETURN_CODE 77)
