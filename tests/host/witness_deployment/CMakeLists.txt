twinsite_test(witness_deployment LABEL host BESIDE_OTHERS TIMEOUT 120 SOURCES deployment_test.cpp
              LINK twinsite_test_environment twinsite_test_topologies twinsite_witness)
target_compile_definitions(test_host_witness_deployment PRIVATE TWINSITE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
