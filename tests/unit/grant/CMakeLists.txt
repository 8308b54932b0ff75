twinsite_test(grant LABEL unit SOURCES authority_test.cpp follower_test.cpp protocol_test.cpp
              LINK twinsite_grant twinsite_iscsi_target_agent)
