twinsite_test(setup LABEL host TIMEOUT 400 SOURCES setup_test.cpp)
add_dependencies(test_host_setup twinsite)
target_compile_definitions(test_host_setup PRIVATE TWINSITE_SETUP_FILES="${CMAKE_CURRENT_SOURCE_DIR}"
                                                   TWINSITE_SETUP_PROGRAMS="$<TARGET_FILE_DIR:twinsite>")
