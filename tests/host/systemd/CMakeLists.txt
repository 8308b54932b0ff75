# The units as they are installed, under a real systemd: the whole program runs inside one node.
add_executable(systemd_in_node units_test.cpp)
target_link_libraries(systemd_in_node PRIVATE twinsite_options twinsite_process fmt::fmt GTest::gmock GTest::gtest GTest::gtest_main)
twinsite_test_code(systemd_in_node)
configure_file(${PROJECT_SOURCE_DIR}/lab/config/topology.json ${PROJECT_BINARY_DIR}/tests/lab-topology.json COPYONLY)

set(run ${PROJECT_SOURCE_DIR}/lab/node-run --systemd --install ${PROJECT_BINARY_DIR} --share ${PROJECT_BINARY_DIR}/tests
        --timeout 600 -- ./systemd_in_node)
add_test(NAME host.systemd COMMAND ${run} --gtest_filter=Units.*)
add_test(NAME scenarios.systemd_majority COMMAND ${run} --gtest_filter=Majority.*)
add_test(NAME scenarios.systemd_arbitrated COMMAND ${run} --gtest_filter=Arbitrated.*)
add_test(NAME scenarios.etcd_for_systemd
         COMMAND ${CMAKE_COMMAND} -E copy /var/cache/twinsite/bin/etcd ${PROJECT_BINARY_DIR}/tests)
set_tests_properties(scenarios.etcd_for_systemd PROPERTIES LABELS scenarios FIXTURES_SETUP etcd)
set_tests_properties(scenarios.systemd_arbitrated PROPERTIES LABELS scenarios TIMEOUT 700 FIXTURES_REQUIRED etcd)
set_tests_properties(host.systemd PROPERTIES LABELS host TIMEOUT 700)
set_tests_properties(scenarios.systemd_majority PROPERTIES LABELS scenarios TIMEOUT 700)
