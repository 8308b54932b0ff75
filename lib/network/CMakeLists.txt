pkg_check_modules(LIBNL REQUIRED IMPORTED_TARGET libnl-3.0)
twinsite_library(network
                 SOURCES address.cpp address_events.cpp connections.cpp handover.cpp netlink_messages.cpp
                         netlink_network.cpp netlink_socket.cpp packet_segment.cpp packets.cpp
                 LINK twinsite_base PRIVATE PkgConfig::LIBNL)
