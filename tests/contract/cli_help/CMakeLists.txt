twinsite_test(cli_help LABEL contract TIMEOUT 300 SOURCES help_test.cpp LINK twinsite_test_topologies)
add_dependencies(test_contract_cli_help twinsite)
