twinsite_test(datastore LABEL contract SOURCES agents_test.cpp model_test.cpp server_test.cpp
              LINK twinsite_datastore twinsite_nfs twinsite_site twinsite_test_topologies)
add_dependencies(test_contract_datastore agent_nfs_mount agent_nfs_server)
