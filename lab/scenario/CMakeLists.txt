twinsite_library(lab_scenario
  SOURCES acknowledged_writes.cpp arbitrated_events.cpp cluster_view.cpp events.cpp lab_control.cpp recorder.cpp script.cpp site_plan.cpp sites.cpp stage.cpp
          instance_watch.cpp write_order.cpp
  LINK twinsite_base twinsite_process twinsite_xml Threads::Threads
  PRIVATE nlohmann_json::nlohmann_json)
