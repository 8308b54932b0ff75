pkg_check_modules(uuid REQUIRED IMPORTED_TARGET uuid)
twinsite_library(
  target
  SOURCES backings.cpp
          config_tree.cpp
          exported.cpp
          identity.cpp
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
  LINK twinsite_base twinsite_block twinsite_log twinsite_process
  PRIVATE PkgConfig::uuid)

# Apart, because only the program that logs in pays for libiscsi.
pkg_check_modules(libiscsi REQUIRED IMPORTED_TARGET libiscsi)
twinsite_library(
  initiator
  SOURCES initiator/login_check.cpp
  LINK twinsite_target
  PRIVATE PkgConfig::libiscsi)
