# A real libvirtd and qemu (TCG) in namespaces of the cached root; the guest is the lab's, which
# prints a number after each write that its disk acknowledged.
set(counter ${CMAKE_CURRENT_BINARY_DIR}/counter.bin)
add_custom_command(
  OUTPUT ${counter}
  COMMAND as --32 -o ${CMAKE_CURRENT_BINARY_DIR}/counter.o ${PROJECT_SOURCE_DIR}/lab/guest/counter.S
  COMMAND ld -m elf_i386 --oformat binary -Ttext 0x7c00 -e _start -o ${counter}
          ${CMAKE_CURRENT_BINARY_DIR}/counter.o
  DEPENDS ${PROJECT_SOURCE_DIR}/lab/guest/counter.S
  VERBATIM)
add_custom_target(vm_test_guest DEPENDS ${counter})

twinsite_test(vm LABEL host TIMEOUT 240
              SOURCES disks_test.cpp hosts.cpp linux_guest_test.cpp locks_test.cpp main.cpp migration_options_test.cpp
                      hook_test.cpp hotplug_test.cpp migration_preflight_test.cpp migration_test.cpp states_test.cpp stop_test.cpp
              LINK twinsite_log twinsite_test_environment)
target_compile_definitions(
  test_host_vm PRIVATE TWINSITE_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
                       TWINSITE_BUILD_DIR="${PROJECT_BINARY_DIR}" TWINSITE_TEST_GUEST="${counter}")
add_dependencies(test_host_vm agent_vm libvirt_hook vm_test_guest)
