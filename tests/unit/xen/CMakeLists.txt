twinsite_test(xen LABEL unit SOURCES agent_test.cpp setup_test.cpp
              LINK twinsite_vm_agent twinsite_guard twinsite_test_fake_host twinsite_test_environment)
target_compile_definitions(test_unit_xen PRIVATE TWINSITE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
