cmake_minimum_required(VERSION 3.25)
project(twinsite VERSION 0.2.0 LANGUAGES CXX)

include(GNUInstallDirs)
list(APPEND CMAKE_MODULE_PATH ${PROJECT_SOURCE_DIR}/cmake)

option(TWINSITE_TESTS "Build the tests, the lab and the benches" ON)
option(TWINSITE_SANITIZE "Build with the address and undefined-behaviour sanitizers" OFF)
option(TWINSITE_FUZZ "Build the fuzz targets (with clang and TWINSITE_SANITIZE)" OFF)
option(TWINSITE_INSTALL_LAB "Install the lab too; its programs then expect to be installed" OFF)
option(TWINSITE_WERROR "Treat warnings as errors" ON)
option(TWINSITE_UNITY "Compile compatible source files together, for a faster cold build" OFF)
include(TwinsiteTargets)

# The OCF root is lib/ocf under the prefix on every distribution, also where libdir is multiarch.
set(TWINSITE_AGENT_DIR lib/ocf/resource.d/twinsite)
set(TWINSITE_DATA_DIR ${CMAKE_INSTALL_DATADIR}/twinsite)

find_package(PkgConfig REQUIRED)
find_package(fmt 9 REQUIRED)
find_package(tl-expected REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)

file(GLOB components CONFIGURE_DEPENDS lib/*/CMakeLists.txt)
file(GLOB agents CONFIGURE_DEPENDS agents/*/CMakeLists.txt)
foreach(component ${components} ocf/CMakeLists.txt ${agents})
  cmake_path(GET component PARENT_PATH directory)
  add_subdirectory(${directory})
endforeach()
add_subdirectory(arbiter)
add_subdirectory(twinsited)
add_subdirectory(fencing/api)
add_subdirectory(fencing/arbiter)
add_subdirectory(fencing/netpdu)
add_subdirectory(cli)
add_subdirectory(share/man)
if(TWINSITE_TESTS OR TWINSITE_INSTALL_LAB)
  add_subdirectory(lab)
endif()

# What the lab needs: everything that is installed, and the lab's own programs. No test, and not the two that have verbs
# of their own.
get_property(all_programs GLOBAL PROPERTY TWINSITE_PROGRAMS)
list(REMOVE_ITEM all_programs twinsite_campaign twinsite_rehearse)
add_custom_target(programs)
add_dependencies(programs manual ${all_programs})
add_custom_target(scenario_programs) # of tests/cluster; not part of "all"

if(TWINSITE_TESTS)
  enable_testing()
  find_package(GTest REQUIRED)
  include(GoogleTest)
  add_subdirectory(tests)
endif()
if(TWINSITE_FUZZ)
  add_subdirectory(tests/fuzz)
endif()
if(TWINSITE_TESTS AND NOT TWINSITE_SANITIZE)
  add_subdirectory(bench)
endif()
if(TWINSITE_UNITY)
  include(TwinsiteUnity)
endif()

install(FILES LICENSE README.md CHANGELOG.md CONTRIBUTING.md SECURITY.md
        DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(DIRECTORY docs DESTINATION ${CMAKE_INSTALL_DOCDIR}) # messages name its pages
