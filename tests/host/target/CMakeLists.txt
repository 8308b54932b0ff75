# LIO needs a kernel: each test boots a node of user-mode Linux (lab/node-run) and tries the
# installed agent there with real initiators.
twinsite_test(target LABEL host OWN_LOCK TIMEOUT 400 SOURCES lio_test.cpp)
add_dependencies(test_host_target agent_iscsi_target iscsi_login_check agent_vm twinsite)
target_compile_definitions(
  test_host_target
  PRIVATE TWINSITE_TEST_BUILD_DIR="${PROJECT_BINARY_DIR}"
          TWINSITE_TEST_SOURCE_DIR="${CMAKE_CURRENT_SOURCE_DIR}"
          TWINSITE_NODE_RUN="${PROJECT_SOURCE_DIR}/lab/node-run")
add_test(NAME scenarios.multipath_host
         COMMAND ${PROJECT_SOURCE_DIR}/lab/node-run --full --install ${PROJECT_BINARY_DIR} --share ${CMAKE_CURRENT_SOURCE_DIR}
                 --disk 64 --timeout 500 -- /lab/share/scenario "python3 -B /lab/share/multipath.py")
set_tests_properties(scenarios.multipath_host PROPERTIES LABELS scenarios TIMEOUT 600)
