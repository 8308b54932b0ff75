# What nearly every test includes, read once: two thirds of the time that a test takes to compile. Built as tests are.
add_library(twinsite_test_headers OBJECT ${PROJECT_SOURCE_DIR}/cmake/headers.cpp)
target_link_libraries(twinsite_test_headers PRIVATE twinsite_options tl::expected fmt::fmt GTest::gmock GTest::gtest)
target_compile_options(twinsite_test_headers PRIVATE -O0)
set_target_properties(twinsite_test_headers PROPERTIES TWINSITE_TEST ON)
target_precompile_headers(twinsite_test_headers PRIVATE ${TWINSITE_USUAL_HEADERS} <fstream> <thread> <gmock/gmock.h>
                                                        <gtest/gtest.h>)

# Each file of fakes and helpers serves one subject; tests link this one library.
add_library(
  twinsite_test_support STATIC
  dead_file_system.cpp
  fake_clock.cpp
  fake_lio_tree.cpp
  in_root.cpp
  ocf_agent_run.cpp
  pdu_simulation.cpp
  scratch_directory.cpp)
target_link_libraries(twinsite_test_support PUBLIC twinsite_options twinsite_base twinsite_process
                                                   fmt::fmt GTest::gtest)
target_compile_definitions(twinsite_test_support
                           PRIVATE TWINSITE_TEST_PROGRAM_DIR="${PROJECT_BINARY_DIR}/bin"
                                   TWINSITE_TEST_MODEL_DIR="${PROJECT_SOURCE_DIR}/fencing/netpdu/models"
                                   TWINSITE_TEST_SUPPORT_DIR="${CMAKE_CURRENT_SOURCE_DIR}")
add_library(twinsite_test_topologies STATIC scenarios.cpp topologies.cpp twinsite_run.cpp)
target_link_libraries(twinsite_test_topologies PUBLIC twinsite_test_support twinsite_site twinsite_config
                                               nlohmann_json::nlohmann_json)
target_compile_definitions(twinsite_test_topologies
                           PRIVATE TWINSITE_TOPOLOGIES="${CMAKE_CURRENT_SOURCE_DIR}"
                                   TWINSITE_LAB_CONFIG="${PROJECT_SOURCE_DIR}/lab/config"
                                   TWINSITE_SCENARIOS="${PROJECT_SOURCE_DIR}/tests/unit/site/scenarios")
add_library(twinsite_test_fake_host STATIC fake_host.cpp)
target_link_libraries(twinsite_test_fake_host PUBLIC twinsite_test_support twinsite_hypervisor)
twinsite_test_code(twinsite_test_support twinsite_test_topologies twinsite_test_fake_host)
