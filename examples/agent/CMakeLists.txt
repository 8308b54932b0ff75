cmake_minimum_required(VERSION 3.25...4.4)
project(marker LANGUAGES CXX)

find_package(twinsite REQUIRED)
add_executable(marker marker.cpp)
target_link_libraries(marker PRIVATE twinsite::twinsite)
install(TARGETS marker DESTINATION lib/ocf/resource.d/example)
