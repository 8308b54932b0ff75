twinsite_test(vm_agent LABEL unit
              SOURCES arrival_test.cpp dead_storage_test.cpp disks_test.cpp grants_test.cpp handover_test.cpp host_disks_test.cpp identification_test.cpp judge_test.cpp keeper_test.cpp monitor_test.cpp planned_migration_test.cpp restart_policy_test.cpp settings_test.cpp start_test.cpp stop_test.cpp storage_loss_test.cpp
              LINK twinsite_vm_agent twinsite_test_fake_host)
