add_executable(drbd_replay drbd_replay.cpp)
target_link_libraries(drbd_replay PRIVATE twinsite_options fmt::fmt twinsite_mirror)
target_compile_options(drbd_replay PRIVATE -O0)
twinsite_carry_runtime(drbd_replay)
set_target_properties(drbd_replay PROPERTIES OUTPUT_NAME drbd-replay)

twinsite_test(drbd_replay LABEL contract TIMEOUT 180 SOURCES stories_test.cpp LINK twinsite_test_topologies)
target_compile_definitions(test_contract_drbd_replay PRIVATE TWINSITE_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
                                                             TWINSITE_DRBD_REPLAY="$<TARGET_FILE:drbd_replay>")
add_dependencies(test_contract_drbd_replay agent_mirror drbd_handler drbd_replay twinsite)
