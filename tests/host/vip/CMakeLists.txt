# Real interfaces, bridges and neighbours, in namespaces inside the cached root.
twinsite_test(vip LABEL host OWN_LOCK TIMEOUT 600
              SOURCES main.cpp world.cpp address_test.cpp announce_test.cpp conflict_test.cpp hostile_test.cpp
                      handover_test.cpp interface_test.cpp ocft_test.cpp stop_test.cpp takeover_test.cpp)
add_dependencies(test_host_vip agent_vip)
target_compile_definitions(
  test_host_vip PRIVATE TWINSITE_TEST_PROGRAM_DIR="${PROJECT_BINARY_DIR}/bin"
                        TWINSITE_TEST_SUPPORT_DIR="${PROJECT_SOURCE_DIR}/tests/support")
