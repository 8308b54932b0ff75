twinsite_test(vmware LABEL unit SOURCES machine_test.cpp rvtools_test.cpp
              LINK twinsite_cluster twinsite_test_topologies twinsite_vmware)
target_compile_definitions(test_unit_vmware PRIVATE TWINSITE_SAMPLES="${PROJECT_SOURCE_DIR}/tests/contract/vmware/")
