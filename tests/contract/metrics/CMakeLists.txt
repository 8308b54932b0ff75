# What Prometheus and Grafana are given, tried with Prometheus' own tool.
twinsite_test(metrics LABEL contract SOURCES metrics_test.cpp
              LINK twinsite_daemon_service twinsite_test_topologies nlohmann_json::nlohmann_json)
target_compile_definitions(test_contract_metrics PRIVATE
  TWINSITE_MONITORING="${PROJECT_SOURCE_DIR}/share/monitoring"
  TWINSITE_RULES_TEST="${CMAKE_CURRENT_SOURCE_DIR}/rules_test.yml")
