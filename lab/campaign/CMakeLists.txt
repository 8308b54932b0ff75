# What needs no lab is a library of its own, for its tests.
twinsite_library(lab_campaign
  SOURCES arena.cpp disks.cpp effects.cpp fault.cpp host_watch.cpp kinds.cpp planner.cpp player.cpp report.cpp
          restarts.cpp round.cpp shrink.cpp status_watch.cpp
  LINK twinsite_lab_scenario
  PRIVATE nlohmann_json::nlohmann_json)
target_compile_definitions(twinsite_lab_campaign PRIVATE TWINSITE_LAB_FOLDER="${lab_folder}")
twinsite_program(twinsite_campaign OUTPUT twinsite-campaign ${lab_programs} SOURCES main.cpp LINK twinsite_lab_campaign CLI11::CLI11)
target_compile_definitions(twinsite_campaign PRIVATE TWINSITE_LAB_FOLDER="${lab_folder}" TWINSITE_BUILD_FOLDER="${lab_build}"
                                                     TWINSITE_LAB_COMMAND="${lab_command}")
