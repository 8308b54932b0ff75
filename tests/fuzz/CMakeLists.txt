# Everything that reads what somebody hostile may write. NAME.cpp defines LLVMFuzzerTestOneInput, and
# corpus/NAME/ has inputs to begin with: that is all a new target needs. `./run fuzz` looks for
# findings (preset fuzz: clang, libFuzzer); every other build has one test that replays the corpora.
file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
list(REMOVE_ITEM sources ${CMAKE_CURRENT_SOURCE_DIR}/replay_test.cpp)
find_package(LibXml2 REQUIRED) # for private headers
set(parts twinsite_backup twinsite_firmware_record twinsite_grant_service
          twinsite_block twinsite_cluster twinsite_config twinsite_daemon_service twinsite_fencing twinsite_hypervisor twinsite_iscsi_target_agent
          twinsite_mirror_agent twinsite_mirror_handler twinsite_network twinsite_ocf twinsite_power
          twinsite_site twinsite_target twinsite_vip twinsite_vm_agent twinsite_vmware twinsite_witness LibXml2::LibXml2)
set(models TWINSITE_FUZZ_MODELS="${PROJECT_SOURCE_DIR}/fencing/netpdu/models")

# What a target needs, where that is far less than everything: it is built sooner.
set(parts_packets twinsite_network)
set(parts_daemon twinsite_daemon_service)
set(parts_kernel_log twinsite_block)
set(parts_records twinsite_vip)
set(parts_target_answers twinsite_target)
set(parts_iscsi_parameters twinsite_target)
set(parts_topology twinsite_config twinsite_site)
set(parts_import twinsite_cluster twinsite_site)
set(parts_vmware twinsite_cluster twinsite_vmware)
set(parts_pdu twinsite_power)
set(parts_witness twinsite_witness)
set(parts_grant twinsite_grant_service)
set(parts_firmware twinsite_firmware_record)
set(parts_backup twinsite_backup)
set(parts_domain_xml twinsite_hypervisor LibXml2::LibXml2)

if(TWINSITE_FUZZ)
  add_custom_target(fuzzers)
  foreach(source ${sources})
    cmake_path(GET source STEM name)
    add_executable(fuzz_${name} EXCLUDE_FROM_ALL ${source})
    if(NOT DEFINED parts_${name})
      set(parts_${name} ${parts})
    endif()
    target_link_libraries(fuzz_${name} PRIVATE twinsite_options ${parts_${name}} fmt::fmt)
    target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
    target_compile_definitions(fuzz_${name} PRIVATE ${models})
    set_target_properties(fuzz_${name} PROPERTIES OUTPUT_NAME ${name}
                                                  RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/targets)
    add_dependencies(fuzzers fuzz_${name})
  endforeach()
  return()
endif()

set(table "")
foreach(source ${sources})
  cmake_path(GET source STEM name)
  string(APPEND table "FUZZ_TARGET(${name})\n")
  set_source_files_properties(${source} PROPERTIES COMPILE_DEFINITIONS LLVMFuzzerTestOneInput=fuzz_${name})
endforeach()
file(GENERATE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/fuzz_targets.inc CONTENT "${table}")
twinsite_test(fuzz LABEL unit SOURCES replay_test.cpp ${sources} LINK ${parts})
target_include_directories(test_unit_fuzz PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
target_compile_definitions(test_unit_fuzz PRIVATE ${models}
                                                  TWINSITE_FUZZ_CORPUS="${CMAKE_CURRENT_SOURCE_DIR}/corpus")
