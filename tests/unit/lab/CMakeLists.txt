twinsite_test(lab LABEL unit SOURCES acknowledged_writes_test.cpp recorder_test.cpp campaign_plan_test.cpp cluster_view_test.cpp
                                     rehearsal_test.cpp restarts_test.cpp shrink_test.cpp wires_test.cpp write_order_test.cpp
              LINK twinsite_lab_rehearsal twinsite_config twinsite_test_topologies twinsite_lab_wires)

add_test(NAME unit.LabBootstrap COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/bootstrap_test.py)
add_test(NAME unit.LabMachine COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/machine_test.py)
add_test(NAME unit.LabQuickStart COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/quick_start_test.py)
add_test(NAME unit.LabFeatures COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/features_test.py)
add_test(NAME unit.LabNodeCost COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/node_cost_test.py)
set_tests_properties(unit.LabBootstrap unit.LabFeatures unit.LabMachine unit.LabNodeCost unit.LabQuickStart
                     PROPERTIES LABELS unit TIMEOUT 60)
