twinsite_library(base SOURCES data_size.cpp deadline.cpp error.cpp file.cpp handle.cpp kernel_log.cpp local_socket.cpp markup.cpp opened_library.cpp table.cpp text.cpp)
