add_executable(earlier_link_watcher earlier_link_watcher.cpp)
target_link_libraries(earlier_link_watcher PRIVATE twinsite_mirror_agent)
twinsite_test(node_upgrade LABEL contract SOURCES link_watcher_test.cpp stored_versions_test.cpp
              LINK twinsite_mirror_agent twinsite_arbiter_service twinsite_daemon_service twinsite_power)
target_compile_definitions(test_contract_node_upgrade PRIVATE EARLIER_LINK_WATCHER="$<TARGET_FILE:earlier_link_watcher>")
add_dependencies(test_contract_node_upgrade earlier_link_watcher)
target_compile_definitions(test_contract_node_upgrade PRIVATE TWINSITE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
