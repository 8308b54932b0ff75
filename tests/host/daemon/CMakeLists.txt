# twinsited with a real Pacemaker and libvirtd, as a cluster of one node in the cached root.
twinsite_test(daemon LABEL host OWN_LOCK TIMEOUT 300 SOURCES daemon_test.cpp)
add_dependencies(test_host_daemon twinsited twinsite alert libvirt_hook agent_vm agent_vip agent_mirror agent_iscsi_target)
target_compile_definitions(test_host_daemon PRIVATE TWINSITE_PROGRAMS="${PROJECT_BINARY_DIR}/bin"
                                                    TWINSITE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
