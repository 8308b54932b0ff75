cmake_minimum_required(VERSION 3.25...4.4) # cmake/TwinsiteToolchain.cmake admits the older ones only on request
project(twinsite VERSION 0.3.0 LANGUAGES CXX)

include(GNUInstallDirs)
list(APPEND CMAKE_MODULE_PATH ${PROJECT_SOURCE_DIR}/cmake)

include(CMakeDependentOption)
option(TWINSITE_AGENTS_ONLY "Build only the library, the resource agents and fence_netpdu" OFF)
cmake_dependent_option(TWINSITE_TESTS "Build the tests, the lab and the benches" ON "NOT TWINSITE_AGENTS_ONLY" OFF)
option(TWINSITE_SANITIZE "Build with the address and undefined-behaviour sanitizers" OFF)
option(TWINSITE_FUZZ "Build the fuzz targets (with clang and TWINSITE_SANITIZE)" OFF)
option(TWINSITE_INSTALL_LAB "Install the lab too; its programs then expect to be installed" OFF)
option(TWINSITE_WERROR "Treat warnings as errors" OFF)
option(TWINSITE_UNITY "Compile compatible source files together, for a faster cold build" OFF)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE MinSizeRel)
endif()
include(TwinsiteToolchain)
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
add_subdirectory(fencing/api)
add_subdirectory(fencing/netpdu)
include(TwinsiteLibrary)
install(FILES share/udev/55-twinsite-path-events.rules share/udev/59-twinsite-guest-data.rules
              share/udev/60-twinsite-watchdog.rules
        DESTINATION lib/udev/rules.d)
install(FILES share/udev/65-drbd.rules DESTINATION ${TWINSITE_DATA_DIR}/udev)
configure_file(share/udev/twinsite-drbd.conf.in twinsite-drbd.conf @ONLY)
install(FILES ${PROJECT_BINARY_DIR}/twinsite-drbd.conf DESTINATION lib/tmpfiles.d)
install(FILES share/firewalld/twinsite.xml DESTINATION lib/firewalld/services)
install(PROGRAMS share/udev/initramfs-hook DESTINATION share/initramfs-tools/hooks RENAME twinsite)
if(TWINSITE_AGENTS_ONLY)
  install(FILES share/systemd/pacemaker.service.d/50-twinsite.conf DESTINATION lib/systemd/system/pacemaker.service.d)
  install(DIRECTORY share/systemd/xen.service.d DESTINATION lib/systemd/system)
else()
  add_subdirectory(arbiter)
  add_subdirectory(twinsited)
  add_subdirectory(fencing/arbiter)
  add_subdirectory(cli)
endif()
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
