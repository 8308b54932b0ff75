twinsite_test(ocf LABEL unit SOURCES agent_test.cpp fallback_result_test.cpp last_parameters_test.cpp request_test.cpp
                                     cib_comparison_test.cpp roll_call_test.cpp
              LINK twinsite_ocf twinsite_log twinsite_test_support)
