twinsite_test(vm_control LABEL host OWN_LOCK TIMEOUT 400 SOURCES vm_control_test.cpp)
add_dependencies(test_host_vm_control twinsited twinsite agent_vm agent_vip agent_mirror agent_iscsi_target)
target_compile_definitions(test_host_vm_control PRIVATE TWINSITE_PROGRAMS="${PROJECT_BINARY_DIR}/bin"
                                                        TWINSITE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
