pkg_check_modules(uuid REQUIRED IMPORTED_TARGET uuid)
twinsite_library(base SOURCES deadline.cpp file.cpp handle.cpp kernel_log.cpp local_socket.cpp
                              markup.cpp result.cpp scsi_identity.cpp table.cpp text.cpp
                              canonical.cpp input_text.cpp port_probe.cpp value_rules.cpp
                              xml_value.cpp
                 PRIVATE PkgConfig::uuid)
