# How every target of twinsite is built, in one place.

add_library(twinsite_options INTERFACE)
target_include_directories(twinsite_options INTERFACE ${PROJECT_SOURCE_DIR}
                                                      ${PROJECT_SOURCE_DIR}/include)
target_compile_options(
  twinsite_options
  INTERFACE -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wnon-virtual-dtor -Wold-style-cast
            -Woverloaded-virtual -Wimplicit-fallthrough -Wformat=2
            -fstack-protector-strong -ffunction-sections -fdata-sections)
# An agent pays for every library it loads, so what it does not call is not linked.
target_link_options(twinsite_options INTERFACE -Wl,--as-needed -Wl,--gc-sections -Wl,-z,relro,-z,now)

# Hardening of what is installed, stated and not left to the compiler's defaults, which differ between distributions;
# tests/contract/build looks at the programs. A C library that knows no level 3 of FORTIFY takes 2.
include(CheckCXXCompilerFlag)
set(hardened $<NOT:$<BOOL:$<TARGET_PROPERTY:TWINSITE_TEST>>>)
set(hardening -fPIE)
foreach(flag -fstack-clash-protection -fcf-protection)
  string(MAKE_C_IDENTIFIER "TWINSITE_HAS${flag}" has)
  check_cxx_compiler_flag(${flag} ${has})
  if(${has})
    list(APPEND hardening ${flag})
  endif()
endforeach()
# It needs an optimising build, and does not go together with the address sanitizer.
if(NOT TWINSITE_SANITIZE AND NOT CMAKE_BUILD_TYPE STREQUAL Debug)
  list(APPEND hardening -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=3)
endif()
target_compile_options(twinsite_options INTERFACE "$<${hardened}:${hardening}>")
target_compile_definitions(twinsite_options INTERFACE $<${hardened}:_GLIBCXX_ASSERTIONS>)
target_link_options(twinsite_options INTERFACE $<${hardened}:-pie> -Wl,-z,noexecstack)

# Sanitizers make the compiler see false findings (gcc(1), -fsanitize): the release build is the judge of warnings.
if(TWINSITE_WERROR AND NOT TWINSITE_SANITIZE)
  target_compile_options(twinsite_options INTERFACE -Werror)
endif()
if(TWINSITE_SANITIZE)
  target_compile_options(twinsite_options INTERFACE -fsanitize=address,undefined
                                                    -fno-sanitize-recover=all -fno-omit-frame-pointer)
  target_link_options(twinsite_options INTERFACE -fsanitize=address,undefined)
endif()
if(TWINSITE_FUZZ)
  target_compile_options(twinsite_options INTERFACE -fsanitize=fuzzer-no-link)
endif()

# What nearly every file includes is read once: a third of the time it takes to compile. ccache needs -fpch-preprocess.
set(TWINSITE_USUAL_HEADERS <algorithm> <array> <chrono> <filesystem> <functional> <map> <memory> <optional> <set>
                           <string> <vector> <fmt/format.h> <tl/expected.hpp>)
# libstdc++ silences three false warnings in <bits/char_traits.h>, and GCC loses such pragmas in a precompiled header.
# -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON shows them.
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND NOT CMAKE_DISABLE_PRECOMPILE_HEADERS)
  target_compile_options(twinsite_options INTERFACE -fpch-preprocess -Wno-stringop-overread -Wno-array-bounds
                                                    -Wno-stringop-overflow)
endif()
# GCC's garbage collector starts at 128 MiB, which nearly every file exceeds.
target_compile_options(twinsite_options INTERFACE $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=786432>)
add_library(twinsite_headers OBJECT cmake/headers.cpp)
target_link_libraries(twinsite_headers PRIVATE twinsite_options tl::expected fmt::fmt)
target_precompile_headers(twinsite_headers PRIVATE ${TWINSITE_USUAL_HEADERS})

# CMake warns about each target that reuses disabled precompiled headers.
function(twinsite_reuse_headers target headers)
  if(NOT CMAKE_DISABLE_PRECOMPILE_HEADERS)
    target_precompile_headers(${target} REUSE_FROM ${headers})
  endif()
endfunction()

# twinsite_library(NAME SOURCES ... [LINK public libraries] [PRIVATE C libraries, hidden from users])
function(twinsite_library name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINK;PRIVATE" ${ARGN})
  add_library(twinsite_${name} STATIC ${ARG_SOURCES})
  target_link_libraries(
    twinsite_${name}
    PUBLIC twinsite_options tl::expected ${ARG_LINK}
    PRIVATE fmt::fmt ${ARG_PRIVATE})
  twinsite_reuse_headers(twinsite_${name} twinsite_headers)
  # A C library's flags can rule them out, and differ between distributions. The usual one is -pthread, whose _REENTRANT
  # means nothing to glibc any more (feature_test_macros(7)).
  if(ARG_PRIVATE MATCHES PkgConfig::)
    target_compile_options(twinsite_${name} PRIVATE -U_REENTRANT -Wno-error=invalid-pch)
    # GCC ignores a precompiled header that does not match, but Clang fails.
    if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
      set_property(TARGET twinsite_${name} PROPERTY DISABLE_PRECOMPILE_HEADERS ON)
    endif()
  endif()
endfunction()

# twinsite_soname(VARIABLE NAME FILE...): libNAME.so.N among FILE. What is opened at run time has to be of the ABI whose
# headers were compiled with.
function(twinsite_soname variable name)
  list(FILTER ARGN INCLUDE REGEX "/lib${name}\\.so$")
  list(GET ARGN 0 link)
  file(REAL_PATH ${link} file)
  string(REGEX MATCH "lib${name}\\.so\\.[0-9]+" soname ${file})
  set(${variable} ${soname} PARENT_SCOPE)
endfunction()

# A program carries the C++ runtime: half of what a monitor costs would be to link it at start. As an object, fmt comes
# before the shared library, which is then not needed.
add_library(twinsite_fmt OBJECT lib/fmt/format.cpp)
target_link_libraries(twinsite_fmt PRIVATE twinsite_options)
target_compile_options(twinsite_fmt PRIVATE -O2) # -Os calls ceil(), which would make every program load libm
target_include_directories(twinsite_fmt SYSTEM PRIVATE $<TARGET_PROPERTY:fmt::fmt,INTERFACE_INCLUDE_DIRECTORIES>)
function(twinsite_carry_runtime target)
  if(NOT TWINSITE_SANITIZE)
    target_sources(${target} PRIVATE $<TARGET_OBJECTS:twinsite_fmt>)
    target_link_options(${target} PRIVATE -static-libstdc++ -static-libgcc)
  endif()
endfunction()

# twinsite_program(TARGET OUTPUT name DESTINATION dir SOURCES ... LINK ...)
function(twinsite_program target)
  cmake_parse_arguments(ARG "" "OUTPUT;DESTINATION" "SOURCES;LINK" ${ARGN})
  add_executable(${target} ${ARG_SOURCES})
  target_link_libraries(${target} PRIVATE twinsite_options fmt::fmt ${ARG_LINK})
  twinsite_reuse_headers(${target} twinsite_headers)
  twinsite_carry_runtime(${target})
  set_target_properties(${target} PROPERTIES OUTPUT_NAME ${ARG_OUTPUT}
                                             RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
  set_property(GLOBAL APPEND PROPERTY TWINSITE_PROGRAMS ${target})
  if(ARG_DESTINATION)
    install(TARGETS ${target} RUNTIME DESTINATION ${ARG_DESTINATION})
    set_property(GLOBAL APPEND PROPERTY TWINSITE_INSTALLED ${target})
  endif()
endfunction()

# twinsite_test_code(TARGET...): tests and their helpers are compiled more often than they are run.
function(twinsite_test_code)
  foreach(target ${ARGN})
    target_link_libraries(${target} PRIVATE fmt::fmt GTest::gmock GTest::gtest)
    target_compile_options(${target} PRIVATE -O0)
    set_target_properties(${target} PROPERTIES TWINSITE_TEST ON
                                               RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
    twinsite_reuse_headers(${target} twinsite_test_headers)
    get_target_property(type ${target} TYPE)
    if(type STREQUAL EXECUTABLE) # a lab node's libstdc++ may be older than the compiler's
      twinsite_carry_runtime(${target})
    endif()
  endforeach()
endfunction()

# twinsite_test(NAME LABEL unit|contract|recorded|host|cluster [BESIDE_OTHERS | OWN_LOCK] [FILTER pattern]
#               SOURCES ... LINK ...)
# One executable per concept; every TEST in it that FILTER admits is one ctest test.
function(twinsite_test name)
  cmake_parse_arguments(ARG "BESIDE_OTHERS;OWN_LOCK" "LABEL;TIMEOUT;FILTER" "SOURCES;LINK" ${ARGN})
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT 60)
  endif()
  if(TWINSITE_SANITIZE) # the same tests take several times as long
    math(EXPR ARG_TIMEOUT "${ARG_TIMEOUT} * 5")
  endif()
  # Services and nodes are slow beside each other: one such test at a time (ctest -j).
  # They form the longest queue, so COST starts them first. With OWN_LOCK a program's tests exclude only each other.
  if(ARG_OWN_LOCK)
    set(lock RESOURCE_LOCK ${name})
  elseif(ARG_LABEL STREQUAL host AND NOT ARG_BESIDE_OTHERS)
    set(lock RESOURCE_LOCK host COST 1000)
  endif()
  set(target test_${ARG_LABEL}_${name})
  add_executable(${target} ${ARG_SOURCES})
  target_link_libraries(${target} PRIVATE twinsite_options twinsite_test_support fmt::fmt ${ARG_LINK}
                                          GTest::gmock GTest::gtest GTest::gtest_main)
  twinsite_test_code(${target})
  gtest_discover_tests(
    ${target}
    TEST_PREFIX ${ARG_LABEL}.
    TEST_FILTER ${ARG_FILTER}
    DISCOVERY_TIMEOUT 60 NO_PRETTY_VALUES
    PROPERTIES LABELS ${ARG_LABEL} TIMEOUT ${ARG_TIMEOUT} ${lock})
endfunction()
