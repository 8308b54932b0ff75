twinsite_test(compatibility LABEL contract TIMEOUT 300 SOURCES compatibility_test.cpp release_020_test.cpp release_030_test.cpp
              LINK twinsite_arbiter_service twinsite_backup twinsite_daemon_service twinsite_mirror twinsite_power
                   twinsite_multipath twinsite_operations twinsite_test_environment twinsite_vip twinsite_vm_agent twinsite_witness)
add_dependencies(test_contract_compatibility programs)
target_compile_definitions(test_contract_compatibility PRIVATE TWINSITE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
if(NOT TWINSITE_SANITIZE)
  foreach(release 0.2.0 0.3.0)
    add_test(NAME host.released_volume_formats_${release}
             COMMAND ${PROJECT_SOURCE_DIR}/lab/node-run --full --install ${PROJECT_BINARY_DIR} --share ${PROJECT_SOURCE_DIR}/tests
                     --disk 64 --disk 16 --disk 4 -- python3 -B contract/compatibility/volume_formats.py check
                     contract/compatibility/${release})
    set_tests_properties(host.released_volume_formats_${release} PROPERTIES LABELS host TIMEOUT 400)
  endforeach()
endif()
