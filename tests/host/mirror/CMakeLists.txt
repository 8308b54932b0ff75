# Needs a kernel with DRBD: the whole program runs inside one node of the lab.
add_executable(mirror_in_node backup_test.cpp bad_input_test.cpp conformance_test.cpp handover_test.cpp mirror_test.cpp pair.cpp surroundings_test.cpp)
target_link_libraries(mirror_in_node PRIVATE twinsite_options twinsite_process fmt::fmt GTest::gmock
                                             GTest::gtest GTest::gtest_main)
twinsite_test_code(mirror_in_node)

# One node for each group of tests; label "host" runs with every `./run test`, "scenarios" with `./run scenarios`.
function(mirror_in_node name label filter timeout)
  math(EXPR limit "${timeout} + 100")
  add_test(
    NAME ${name}
    COMMAND ${PROJECT_SOURCE_DIR}/lab/node-run --install ${PROJECT_BINARY_DIR} --share
            ${PROJECT_BINARY_DIR}/tests --disk 64 --disk 64 --timeout ${timeout} -- ./mirror_in_node
            --gtest_filter=${filter})
  set_tests_properties(${name} PROPERTIES LABELS ${label} TIMEOUT ${limit})
endfunction()
mirror_in_node(host.mirror host RealDrbd.*:SuspendedMirror.* 600)
mirror_in_node(host.mirror_bad_input host MirrorBadInput.* 400)
mirror_in_node(scenarios.mirror_surroundings scenarios Surroundings.* 400)
mirror_in_node(host.mirror_Ocf host MirrorConformance.* 700)
mirror_in_node(host.mirror_backups host Backups.*-*guest* 600)
mirror_in_node(scenarios.frozen_guest scenarios Backups.*guest* 900)
file(COPY ../vm/linux-guest DESTINATION ${PROJECT_BINARY_DIR}/tests)
