# LIO needs a kernel, so the installed agent is tried with real initiators in a node of user-mode Linux (lab/node-run).
# Each test of Lio boots its own. Those of LioShared leave nothing behind, and run inside one.
twinsite_test(target LABEL host OWN_LOCK TIMEOUT 400 FILTER Lio.* SOURCES lio_test.cpp)
configure_file(scenario ${PROJECT_BINARY_DIR}/tests/lio-scenario COPYONLY)
add_test(NAME host.LioShared
         COMMAND ${PROJECT_SOURCE_DIR}/lab/node-run --install ${PROJECT_BINARY_DIR} --share ${PROJECT_BINARY_DIR}/tests
                 --disk 64 --disk 64 --timeout 600 -- ./test_host_target --gtest_filter=LioShared.*)
set_tests_properties(host.LioShared PROPERTIES LABELS host TIMEOUT 700 RESOURCE_LOCK target)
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
add_test(NAME host.SuspendedTarget
         COMMAND ${PROJECT_SOURCE_DIR}/lab/node-run --install ${PROJECT_BINARY_DIR} --share ${CMAKE_CURRENT_SOURCE_DIR}
                 --disk 64 --timeout 300 -- /lab/share/scenario "python3 -B /lab/share/suspended.py")
set_tests_properties(host.SuspendedTarget PROPERTIES LABELS host TIMEOUT 400)
