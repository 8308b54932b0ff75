twinsite_test(target LABEL unit
  SOURCES aptpl_test.cpp specification_test.cpp identity_test.cpp exported_test.cpp lio_test.cpp
          lio_foreign_test.cpp lio_observation_test.cpp tgt_protocol_test.cpp tgt_test.cpp
  LINK twinsite_target)
twinsite_test(iscsi_target_agent LABEL unit
  SOURCES agent_test.cpp alua_settings_test.cpp backing_watch_test.cpp engine_choice_test.cpp
  LINK twinsite_iscsi_target_agent)
