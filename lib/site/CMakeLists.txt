twinsite_library(
  site
  SOURCES change/addition.cpp change/difference.cpp change/disk_move.cpp change/drain.cpp
          change/go_live.cpp change/interruption.cpp change/merge.cpp change/move.cpp
          change/new_nodes.cpp change/ownership.cpp change/resolve.cpp check/capacity.cpp
          check/configuration.cpp check/constraints.cpp check/corosync.cpp check/domain.cpp
          check/drbd_9.cpp check/identities.cpp check/isolation.cpp check/placement.cpp
          check/state.cpp check/waiting.cpp importing/bonds.cpp importing/constraints.cpp
          importing/corosync_import.cpp importing/drbd_files.cpp importing/drbd_grammar.cpp
          importing/drbd_options.cpp importing/fence_agents.cpp importing/homes.cpp
          importing/import_cib.cpp importing/last_places.cpp importing/leftovers.cpp
          importing/locations.cpp importing/lun_mirror.cpp importing/lun_services.cpp
          importing/luns.cpp importing/nodes.cpp importing/operations.cpp importing/policy.cpp
          importing/power.cpp importing/properties.cpp importing/storage_families.cpp
          importing/vms.cpp model/cib_values.cpp model/corosync_text.cpp model/domain.cpp
          model/fence_devices.cpp model/finding_kinds.cpp model/ids.cpp model/inventory.cpp
          model/load.cpp model/marks.cpp model/ours.cpp model/pacemaker_syntax.cpp
          model/placement.cpp model/policy.cpp model/quoting.cpp model/state.cpp model/times.cpp
          model/topology.cpp model/utilization.cpp model/xml.cpp predict/capacity.cpp
          predict/normal_load.cpp predict/partitions.cpp predict/vm_placement.cpp
          predict/what_if.cpp render/cib.cpp render/cib_fencing.cpp render/cib_lun.cpp
          render/cib_nodes.cpp render/cib_parts.cpp render/cib_vm.cpp render/crmsh_text.cpp
          render/drbd_file.cpp render/membership_files.cpp render/pcs_script.cpp status/site_map.cpp
          status/site_map_html.cpp status/site_map_prometheus.cpp status/site_map_text.cpp
          status/site_map_votes.cpp status/site_map_wiring.cpp status/vm_list.cpp
  LINK twinsite_base)
