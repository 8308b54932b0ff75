# Needs a kernel with an NFS server, so it runs inside one node of the lab.
add_test(NAME scenarios.nfs_agents
         COMMAND ${PROJECT_SOURCE_DIR}/lab/node-run --full --install ${PROJECT_BINARY_DIR} --share ${CMAKE_CURRENT_SOURCE_DIR}
                 --disk 256 --disk 32 --timeout 750 -- python3 -B nfs_agents_test.py -v)
set_tests_properties(scenarios.nfs_agents PROPERTIES LABELS scenarios TIMEOUT 950)
