add_library(twinsite_test_environment STATIC fake_environment.cpp)
target_link_libraries(twinsite_test_environment PUBLIC twinsite_operations twinsite_test_support twinsite_test_topologies)
twinsite_test_code(twinsite_test_environment)

file(GLOB sources CONFIGURE_DEPENDS *.cpp)
list(FILTER sources EXCLUDE REGEX "/fake_environment.cpp$")
twinsite_test(operations LABEL unit TIMEOUT 300 SOURCES ${sources} LINK twinsite_arbiter_service twinsite_test_environment)
target_compile_definitions(test_unit_operations PRIVATE TWINSITE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
