pkg_check_modules(LIBNL REQUIRED IMPORTED_TARGET libnl-3.0)
twinsite_library(network
                 SOURCES claims.cpp connections.cpp address.cpp address_events.cpp netlink_messages.cpp
                         netlink_network.cpp netlink_socket.cpp packet_segment.cpp packet_socket.cpp
                         packets.cpp
                 LINK twinsite_base PRIVATE PkgConfig::LIBNL)
