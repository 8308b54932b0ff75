pkg_check_modules(uuid REQUIRED IMPORTED_TARGET uuid)
twinsite_library(
  target
  SOURCES backings.cpp config_tree.cpp exported.cpp login_check.cpp silence.cpp specification.cpp
          lio/access.cpp lio/execute.cpp lio/inventory.cpp lio/lio.cpp lio/observation.cpp
          lio/alua.cpp lio/aptpl.cpp lio/plan.cpp lio/system.cpp
          tgt/accounts.cpp tgt/builder.cpp tgt/listing.cpp tgt/tgt.cpp tgt/wire.cpp
  LINK twinsite_base twinsite_block twinsite_initiator twinsite_log twinsite_process
  PRIVATE PkgConfig::uuid)
