# Manually configured clusters: the manual's examples, their mistakes, and the remedies that status gives.
add_test(NAME contract.by_hand
         COMMAND ${PROJECT_SOURCE_DIR}/tests/support/in-root --bind ${PROJECT_BINARY_DIR}/bin=/programs --bind
                 ${PROJECT_SOURCE_DIR}=/source python3 -B /source/tests/contract/by_hand/findings_test.py)
set_tests_properties(contract.by_hand PROPERTIES LABELS contract TIMEOUT 900 SKIP_RETURN_CODE 125)
