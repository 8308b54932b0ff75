# Every disk command on every kind of storage. Each cell has a Debian root of its own.
set(matrix python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/matrix.py $<TARGET_FILE:twinsite>)
add_test(NAME contract.storage_kinds COMMAND ${matrix} ": (?!restore --a)")
set_tests_properties(contract.storage_kinds PROPERTIES LABELS contract PROCESSORS 2 TIMEOUT 1800 SKIP_RETURN_CODE 125)
# These need several other commands first.
add_test(NAME scenarios.restored_vms COMMAND ${matrix} ": restore --a")
set_tests_properties(scenarios.restored_vms PROPERTIES LABELS scenarios PROCESSORS 2 TIMEOUT 1800 SKIP_RETURN_CODE 125)
