twinsite_test(cluster_model LABEL unit TIMEOUT 300
              SOURCES cluster.cpp faults.cpp model_test.cpp pacemaker.cpp product.cpp properties.cpp search.cpp storage.cpp
                      ../arbiter/witness.cpp
              LINK twinsite_arbiter_service twinsite_fence_arbiter twinsite_grant_service twinsite_test_topologies)
