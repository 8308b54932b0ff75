pkg_check_modules(uuid REQUIRED IMPORTED_TARGET uuid)
twinsite_library(
  target
  SOURCES backings.cpp
          config_tree.cpp
          exported.cpp
          identity.cpp
          login_check.cpp
          login_request.cpp
          specification.cpp
          lio/build_plan.cpp
          lio/execute.cpp
          lio/inventory.cpp
          lio/layout.cpp
          lio/lio.cpp
          lio/observation.cpp
          lio/removal_plan.cpp
          lio/system.cpp
          tgt/accounts.cpp
          tgt/builder.cpp
          tgt/listing.cpp
          tgt/socket.cpp
          tgt/tgt.cpp
          tgt/wire.cpp
  LINK twinsite_base twinsite_block twinsite_initiator twinsite_log twinsite_process
  PRIVATE PkgConfig::uuid)
