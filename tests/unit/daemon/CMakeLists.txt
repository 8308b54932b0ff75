twinsite_test(daemon LABEL unit SOURCES health_test.cpp instances_test.cpp manual_moves_test.cpp messages_test.cpp
              readiness_test.cpp start_retry_test.cpp uplink_test.cpp watchlist_test.cpp
              LINK twinsite_daemon_service twinsite_test_fake_host)
