# Every disk command on every kind of storage. Each cell has a Debian root of its own.
add_test(NAME contract.storage_kinds COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/matrix.py $<TARGET_FILE:twinsite>)
set_tests_properties(contract.storage_kinds PROPERTIES LABELS contract PROCESSORS 2 TIMEOUT 1800 SKIP_RETURN_CODE 125)
