twinsite_library(base SOURCES deadline.cpp file.cpp handle.cpp kernel_log.cpp local_socket.cpp
                              markup.cpp result.cpp table.cpp text.cpp)
