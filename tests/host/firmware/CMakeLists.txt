twinsite_test(firmware LABEL host TIMEOUT 400 SOURCES firmware_test.cpp)
add_dependencies(test_host_firmware firmware_state)
target_compile_definitions(test_host_firmware PRIVATE TWINSITE_PROGRAMS="${PROJECT_BINARY_DIR}/bin"
                                                      TWINSITE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
