twinsite_test(mirror LABEL unit
              SOURCES accepted_loss_test.cpp agent_test.cpp arbitrated_test.cpp caretaker_test.cpp contact_test.cpp decision_test.cpp drbd_test.cpp fake_cluster.cpp
                      failback_delay_test.cpp fake_mirror.cpp fence_review_test.cpp fence_test.cpp generation_test.cpp handler_file_test.cpp handler_test.cpp handler_9_test.cpp
                      promotion_score_test.cpp service_test.cpp split_watch_test.cpp surroundings_test.cpp three_copies_test.cpp
              LINK twinsite_mirror_handler twinsite_mirror_stop_guard twinsite_arbiter_service)
