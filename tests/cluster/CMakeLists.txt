# Scenarios in the lab: real nodes, one after the other in one cluster, because they are one story.
add_library(twinsite_lab_session STATIC EXCLUDE_FROM_ALL lab_session.cpp)
twinsite_test_code(twinsite_lab_session)
target_link_libraries(twinsite_lab_session PUBLIC twinsite_options twinsite_lab_scenario fmt::fmt GTest::gtest)
target_compile_definitions(twinsite_lab_session PRIVATE TWINSITE_LAB_FOLDER="${PROJECT_SOURCE_DIR}/lab"
                                                        TWINSITE_BUILD_FOLDER="${PROJECT_BINARY_DIR}")

# twinsite_scenarios(NAME LABEL label TIMEOUT seconds SOURCES ...): `./run LABEL` runs it. New scenarios are written in
# Python instead (lab/README.md).
function(twinsite_scenarios name)
  cmake_parse_arguments(arg "" "LABEL;TIMEOUT" "SOURCES" ${ARGN})
  add_executable(test_cluster_${name} EXCLUDE_FROM_ALL ${arg_SOURCES})
  add_dependencies(scenario_programs test_cluster_${name})
  target_link_libraries(test_cluster_${name} PRIVATE twinsite_lab_session GTest::gtest_main)
  twinsite_test_code(test_cluster_${name})
  add_test(NAME cluster.${name} COMMAND test_cluster_${name})
  set_tests_properties(cluster.${name} PROPERTIES LABELS ${arg_LABEL} TIMEOUT ${arg_TIMEOUT} RUN_SERIAL TRUE)
endfunction()

twinsite_scenarios(demonstration LABEL cluster TIMEOUT 1500 SOURCES demonstration_test.cpp)
twinsite_scenarios(policies LABEL cluster TIMEOUT 1200 SOURCES policies_test.cpp arbitrated_lab.cpp)
twinsite_scenarios(mirror LABEL scenarios TIMEOUT 2400 SOURCES mirror_test.cpp)
twinsite_scenarios(isolation LABEL scenarios TIMEOUT 2400 SOURCES isolation_test.cpp)
twinsite_scenarios(arbitrated LABEL scenarios TIMEOUT 7200 SOURCES arbitrated_test.cpp arbitrated_lab.cpp
                   arbitrated_cuts_test.cpp arbitrated_shapes_test.cpp arbitrated_witness_test.cpp)
target_compile_definitions(test_cluster_arbitrated PRIVATE TWINSITE_LAB_FOLDER="${PROJECT_SOURCE_DIR}/lab"
                                                           TWINSITE_BUILD_FOLDER="${PROJECT_BINARY_DIR}")
target_link_libraries(test_cluster_arbitrated PRIVATE nlohmann_json::nlohmann_json)
twinsite_scenarios(second_fault LABEL scenarios TIMEOUT 5400 SOURCES second_fault_test.cpp arbitrated_lab.cpp)
twinsite_scenarios(one_writer LABEL scenarios TIMEOUT 1800 SOURCES one_writer_test.cpp)
twinsite_scenarios(power LABEL scenarios TIMEOUT 3600 SOURCES power_test.cpp)
twinsite_scenarios(cold_start LABEL scenarios TIMEOUT 2400 SOURCES cold_start_test.cpp)
twinsite_scenarios(storage_network_daemon LABEL scenarios TIMEOUT 3600 SOURCES storage_network_test.cpp daemon_test.cpp)
twinsite_scenarios(deploy LABEL scenarios TIMEOUT 5400 SOURCES deploy_test.cpp empty_lab.cpp)
twinsite_scenarios(systemd LABEL scenarios TIMEOUT 2400 SOURCES systemd_test.cpp empty_lab.cpp)
twinsite_scenarios(weekly LABEL scenarios TIMEOUT 3000 SOURCES weekly_test.cpp empty_lab.cpp thin_lab.cpp)
twinsite_scenarios(disk_moves LABEL scenarios TIMEOUT 3600 SOURCES disk_moves_test.cpp empty_lab.cpp thin_lab.cpp)
twinsite_scenarios(load LABEL scenarios TIMEOUT 7200 SOURCES load_test.cpp)
target_compile_definitions(test_cluster_load PRIVATE TWINSITE_LAB_FOLDER="${PROJECT_SOURCE_DIR}/lab")
target_link_libraries(test_cluster_load PRIVATE nlohmann_json::nlohmann_json)
twinsite_scenarios(remote LABEL scenarios TIMEOUT 3600 SOURCES remote_test.cpp empty_lab.cpp)
twinsite_scenarios(losses LABEL scenarios TIMEOUT 2400 SOURCES losses_test.cpp)
twinsite_scenarios(safety LABEL scenarios TIMEOUT 6000 SOURCES safety_test.cpp)
twinsite_scenarios(site_actions LABEL scenarios TIMEOUT 1800 SOURCES site_actions_test.cpp)
twinsite_scenarios(takeover LABEL scenarios TIMEOUT 1200 SOURCES takeover_test.cpp)
twinsite_scenarios(vm_migration LABEL scenarios TIMEOUT 4200 SOURCES vm_migration_test.cpp)
twinsite_scenarios(volumes LABEL scenarios TIMEOUT 2400 SOURCES volumes_test.cpp)
add_test(NAME cluster.quick_start COMMAND ${PROJECT_SOURCE_DIR}/lab/lab quick-start --build ${PROJECT_BINARY_DIR})
set_tests_properties(cluster.quick_start PROPERTIES LABELS quick-start TIMEOUT 2400 RUN_SERIAL TRUE)
add_test(NAME cluster.recovery COMMAND ${PROJECT_SOURCE_DIR}/lab/lab quick-start --restore --build ${PROJECT_BINARY_DIR})
add_test(NAME cluster.life_cycle COMMAND ${PROJECT_SOURCE_DIR}/lab/lab life-cycle --build ${PROJECT_BINARY_DIR})
add_test(NAME cluster.console COMMAND ${PROJECT_SOURCE_DIR}/lab/web-console up --build ${PROJECT_BINARY_DIR}
                                      node ${CMAKE_CURRENT_SOURCE_DIR}/console/lab.js)
set_tests_properties(cluster.recovery cluster.life_cycle cluster.console PROPERTIES LABELS scenarios TIMEOUT 5400 RUN_SERIAL TRUE)
foreach(parts multipath datastore_images tpm_reservations networks_backups restores automation) # the parts in one name share a lab
  string(REPLACE _ ";--part;" options ${parts})
  add_test(NAME cluster.${parts} COMMAND ${PROJECT_SOURCE_DIR}/lab/lab features --part ${options} --build ${PROJECT_BINARY_DIR})
  set_tests_properties(cluster.${parts} PROPERTIES LABELS scenarios TIMEOUT 3600 RUN_SERIAL TRUE)
endforeach()
add_test(NAME cluster.planned_work COMMAND ${PROJECT_SOURCE_DIR}/lab/lab features --part planned_work --build ${PROJECT_BINARY_DIR})
add_test(NAME cluster.one_fault COMMAND ${PROJECT_SOURCE_DIR}/lab/lab features --part one_fault --build ${PROJECT_BINARY_DIR})
foreach(tool pcs crm)
  add_test(NAME cluster.by_hand_${tool} COMMAND ${PROJECT_SOURCE_DIR}/lab/lab by-hand ${tool} --build ${PROJECT_BINARY_DIR})
endforeach()
add_test(NAME cluster.long_outage COMMAND ${PROJECT_SOURCE_DIR}/lab/lab long-outage --build ${PROJECT_BINARY_DIR})
add_test(NAME cluster.two_hosts COMMAND ${PROJECT_SOURCE_DIR}/lab/lab two-hosts --build ${PROJECT_BINARY_DIR})
add_test(NAME cluster.minimal_qemu COMMAND ${PROJECT_SOURCE_DIR}/lab/lab quick-start --minimal-qemu --build ${PROJECT_BINARY_DIR})
add_test(NAME cluster.stock_hosts COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/qemu-hosts stock-hosts)
add_test(NAME cluster.xen_cluster COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/qemu-hosts xen-cluster)
add_test(NAME cluster.drbd_9 COMMAND ${PROJECT_SOURCE_DIR}/lab/lab drbd-9 --build ${PROJECT_BINARY_DIR})
set_tests_properties(cluster.drbd_9 PROPERTIES SKIP_RETURN_CODE 77)
set_tests_properties(cluster.minimal_qemu cluster.stock_hosts cluster.xen_cluster cluster.drbd_9
                     PROPERTIES LABELS scenarios TIMEOUT 14400 RUN_SERIAL TRUE)
set_tests_properties(cluster.long_outage cluster.planned_work cluster.one_fault cluster.by_hand_pcs cluster.by_hand_crm
                     cluster.two_hosts PROPERTIES LABELS scenarios TIMEOUT 9000 RUN_SERIAL TRUE)
foreach(pool thick thin)
  add_test(NAME cluster.storage_${pool} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/storage/run ${pool})
  set_tests_properties(cluster.storage_${pool} PROPERTIES LABELS scenarios TIMEOUT 3600 RUN_SERIAL TRUE
                                                          ENVIRONMENT TWINSITE_BUILD=${PROJECT_BINARY_DIR})
endforeach()

# Wants Debian packages: `./run upgrade`.
twinsite_scenarios(upgrade LABEL upgrade TIMEOUT 3600 SOURCES upgrade_test.cpp)
twinsite_scenarios(upgrade_release LABEL upgrade-release TIMEOUT 3600 SOURCES upgrade_release_test.cpp empty_lab.cpp)
set_property(SOURCE upgrade_release_test.cpp PROPERTY COMPILE_DEFINITIONS TWINSITE_VERSION="${PROJECT_VERSION}"
                    TWINSITE_UPGRADE_PAGE="${PROJECT_SOURCE_DIR}/docs/admin/upgrade.md")

# Four nodes and one LUN, label "moves": `./run moves`.
add_library(twinsite_moves_lab STATIC EXCLUDE_FROM_ALL moves_lab.cpp)
twinsite_test_code(twinsite_moves_lab)
target_link_libraries(twinsite_moves_lab PUBLIC twinsite_lab_session)
target_compile_definitions(twinsite_moves_lab PRIVATE TWINSITE_LAB_FOLDER="${PROJECT_SOURCE_DIR}/lab"
                                                      TWINSITE_BUILD_FOLDER="${PROJECT_BINARY_DIR}")
twinsite_scenarios(vip_takeover LABEL moves TIMEOUT 1200 SOURCES vip_takeover_test.cpp)
target_link_libraries(test_cluster_vip_takeover PRIVATE twinsite_moves_lab)
twinsite_scenarios(target_moves LABEL moves TIMEOUT 3600 SOURCES target_moves_test.cpp)
target_link_libraries(test_cluster_target_moves PRIVATE twinsite_moves_lab nlohmann_json::nlohmann_json)
twinsite_scenarios(fencing LABEL scenarios TIMEOUT 1800 SOURCES fencing_test.cpp)
