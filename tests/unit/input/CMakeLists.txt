twinsite_test(input LABEL unit SOURCES files_test.cpp topology_values_test.cpp
              LINK twinsite_config twinsite_operations twinsite_power twinsite_test_topologies twinsite_xml
                   twinsite_test_environment)
target_compile_definitions(test_unit_input PRIVATE TWINSITE_MODELS="${PROJECT_SOURCE_DIR}/fencing/netpdu/models")
