twinsite_library(lab_rehearsal
  SOURCES comparison.cpp drill.cpp guest_image.cpp incident.cpp miniature.cpp report.cpp report_html.cpp
  LINK twinsite_lab_campaign twinsite_site
  PRIVATE nlohmann_json::nlohmann_json)
twinsite_program(twinsite_rehearse OUTPUT twinsite-rehearse ${lab_programs} SOURCES main.cpp rehearsal.cpp
                 LINK twinsite_lab_rehearsal twinsite_config CLI11::CLI11)
target_compile_definitions(twinsite_rehearse PRIVATE TWINSITE_LAB_FOLDER="${lab_folder}" TWINSITE_BUILD_FOLDER="${lab_build}")
