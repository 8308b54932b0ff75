add_test(NAME contract.GeneratedTopologies
         COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/accepted_test.py $<TARGET_FILE_DIR:twinsite>)
set_tests_properties(contract.GeneratedTopologies PROPERTIES LABELS contract TIMEOUT 600 SKIP_RETURN_CODE 77)
