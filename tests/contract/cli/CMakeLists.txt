twinsite_test(cli LABEL contract TIMEOUT 600 SOURCES apply_test.cpp completion_test.cpp confirmation_test.cpp event_test.cpp
              explain_test.cpp failback_test.cpp forms_test.cpp go_live_test.cpp import_corpus_test.cpp import_test.cpp json_test.cpp live_check_test.cpp
              move_test.cpp others_test.cpp pacemaker_agrees_test.cpp remote_node_test.cpp resolve_test.cpp samples_test.cpp
              shared_cib_test.cpp takeover_test.cpp usage_test.cpp
              LINK twinsite_cluster twinsite_test_topologies)
add_dependencies(test_contract_cli twinsite twinsited agent_vm agent_mirror agent_iscsi_target agent_vip fence_netpdu)
target_compile_definitions(test_contract_cli PRIVATE TWINSITE_CIBS="${CMAKE_CURRENT_SOURCE_DIR}/cibs"
                                                     TWINSITE_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
                                                     TWINSITE_COMPLETION="${PROJECT_SOURCE_DIR}/share/completion/twinsite")
