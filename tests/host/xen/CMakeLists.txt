add_test(NAME host.xen COMMAND python3 -B -m twinsite_lab.xen.scenario --build ${PROJECT_BINARY_DIR}
         WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}/lab)
set_tests_properties(host.xen PROPERTIES LABELS scenarios TIMEOUT 3600 RUN_SERIAL TRUE)
