twinsite_test(arbiter LABEL unit SOURCES double_faults_test.cpp fence_steps_test.cpp rules_test.cpp self_fencing_test.cpp
                                         service_test.cpp watchdog_devices_test.cpp witness.cpp
              LINK twinsite_arbiter_host twinsite_arbiter_service twinsite_fence_arbiter)
twinsite_test(arbiter_model LABEL unit TIMEOUT 300 SOURCES cluster.cpp drbd.cpp model_test.cpp pacemaker.cpp witness.cpp world.cpp
              LINK twinsite_arbiter)
twinsite_test(watchdog_device LABEL unit SOURCES device_test.cpp LINK twinsite_arbiter_host)
target_link_options(test_unit_watchdog_device PRIVATE -Wl,--wrap=ioctl)
