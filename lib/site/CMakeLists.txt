twinsite_library(
  site
  SOURCES
    change/addition.cpp change/balance.cpp change/difference.cpp change/disk_move.cpp
    change/domain_like.cpp change/drain.cpp change/go_live.cpp change/interruption.cpp
    change/merge.cpp change/move.cpp change/new_nodes.cpp change/ownership.cpp change/resolve.cpp
    check/capacity.cpp check/configuration.cpp check/constraints.cpp check/corosync.cpp
    check/domain.cpp check/drbd_9.cpp check/identities.cpp check/isolation.cpp check/placement.cpp
    check/power.cpp check/state.cpp check/votes.cpp check/waiting.cpp
    importing/agent_parameters.cpp importing/bonds.cpp importing/companions.cpp
    importing/constraints.cpp importing/corosync_addresses.cpp importing/corosync_import.cpp
    importing/drbd_files.cpp importing/drbd_grammar.cpp importing/drbd_options.cpp
    importing/exported_units.cpp importing/fence_agents.cpp importing/fencing_levels.cpp
    importing/homes.cpp importing/import_cib.cpp importing/last_places.cpp importing/leftovers.cpp
    importing/locations.cpp importing/lun_mirror.cpp importing/lun_services.cpp importing/luns.cpp
    importing/nodes.cpp importing/operations.cpp importing/other_storage.cpp
    importing/pacemaker_time.cpp importing/policy.cpp importing/power.cpp importing/properties.cpp
    importing/storage_families.cpp importing/vms.cpp
    model/cib_values.cpp model/corosync_text.cpp model/domain.cpp model/failback_window.cpp
    model/fence_devices.cpp model/finding.cpp model/finding_kinds.cpp model/host_memory.cpp
    model/ids.cpp model/inventory.cpp model/isolation_options.cpp model/load.cpp
    model/our_resources.cpp model/pacemaker_syntax.cpp model/quoting.cpp model/reach.cpp
    model/references.cpp model/refuge.cpp model/scores.cpp model/split_marker.cpp model/spread.cpp
    model/state.cpp model/stated_names.cpp model/times.cpp model/topology.cpp model/utilization.cpp
    model/vm_mark.cpp model/xml.cpp
    predict/capacity.cpp predict/failure.cpp predict/normal_load.cpp predict/packing.cpp
    predict/partitions.cpp predict/vm_placement.cpp predict/vms_left.cpp predict/what_if.cpp
    render/cib.cpp render/cib_builder.cpp render/cib_fencing.cpp render/cib_health.cpp
    render/cib_lun.cpp render/cib_remote.cpp render/cib_vm.cpp render/cib_window.cpp
    render/corosync_file.cpp render/crmsh_text.cpp render/drbd_file.cpp render/pcs_script.cpp
    render/sbd_file.cpp
    status/beyond_cut.cpp status/returning.cpp status/site_map.cpp status/site_map_capacity.cpp
    status/site_map_html.cpp status/site_map_prometheus.cpp status/site_map_text.cpp
    status/site_map_votes.cpp status/site_map_wiring.cpp status/vm_list.cpp status/vm_list_text.cpp
  LINK twinsite_base)
