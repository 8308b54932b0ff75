# The lab's wires in user space.
find_package(PkgConfig REQUIRED)
pkg_check_modules(SLIRP REQUIRED IMPORTED_TARGET slirp)
twinsite_library(lab_wires SOURCES frame.cpp gateway.cpp listener.cpp node_station.cpp plan.cpp switch.cpp udp_station.cpp wiring.cpp
                 LINK twinsite_base PRIVATE PkgConfig::SLIRP nlohmann_json::nlohmann_json)
twinsite_program(lab-switch OUTPUT lab-switch ${lab_programs} SOURCES main.cpp LINK twinsite_lab_wires twinsite_log)
