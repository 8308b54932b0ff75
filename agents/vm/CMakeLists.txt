# A library of its own, so that the front end cannot acquire the shared libraries of the rest.
twinsite_library(vm_description SOURCES description.cpp LINK twinsite_ocf)
twinsite_library(
  vm_agent
  SOURCES around_start.cpp checks.cpp cluster_view.cpp context.cpp evidence.cpp grace_periods.cpp lost_storage_host.cpp
          grants.cpp handover.cpp host_disks.cpp identification.cpp judge.cpp keeper.cpp migrate.cpp migration_attempts.cpp
          migration_file.cpp newest_data.cpp own_attributes.cpp planned_migration.cpp precedence.cpp
          resource_identity.cpp restart_policy.cpp saving.cpp settings.cpp source_stop.cpp start.cpp stop.cpp
          stop_ladder.cpp storage/datastore.cpp storage/multipath.cpp storage_watch.cpp vm_agent.cpp
  LINK twinsite_vm_description twinsite_datastore twinsite_grant twinsite_hypervisor twinsite_log twinsite_multipath
       twinsite_process twinsite_scheduler twinsite_xml)
twinsite_program(vm_agent_proper OUTPUT vm-agent DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/twinsite SOURCES main.cpp
                 LINK twinsite_arbiter twinsite_vm_agent twinsite_guard)
twinsite_program(agent_vm OUTPUT vm DESTINATION ${TWINSITE_AGENT_DIR} SOURCES front.cpp
                 LINK twinsite_probe twinsite_process twinsite_vm_description)
target_compile_definitions(agent_vm PRIVATE TWINSITE_VM_AGENT="${CMAKE_INSTALL_FULL_LIBEXECDIR}/twinsite/vm-agent")
add_dependencies(agent_vm vm_agent_proper)
