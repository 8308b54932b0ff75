twinsite_test(assessment LABEL unit SOURCES assessment_test.cpp action_history_test.cpp
              LINK twinsite_site twinsite_mirror twinsite_test_topologies)
