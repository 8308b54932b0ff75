twinsite_test(disks LABEL unit SOURCES disk_move_test.cpp retention_test.cpp snapshot_test.cpp storage_rules_test.cpp thin_test.cpp
              LINK twinsite_backup twinsite_test_topologies)
