#include "agents/iscsi-target/settings.hpp"

#include <twinsite/grant/grant.hpp>
#include <twinsite/target/specification.hpp>

namespace twinsite::iscsi_target {

namespace {

using ocf::Parameter;
using ocf::Type;

std::vector<Parameter> what_is_exported() {
    return {
        {.name = "iqn",
         .shortdesc = "Name of the target",
         .longdesc = "The iSCSI name of the target: iqn.YYYY-MM.DOMAIN:NAME, eui.HEX or naa.HEX, "
                     "in lower case.",
         .required = true,
         .unique_group = "iqn",
         .identity = true},
        {.name = "luns",
         .shortdesc = "LUNs as NUMBER=PATH",
         .longdesc =
             "Space-separated list of LUNs, each as NUMBER=PATH, for example \"0=/dev/drbd0 "
             "1=/dev/drbd1\". A path is a block device or a regular file. LUNs can be added to or "
             "removed from a running target without interrupting the others.",
         .required = true,
         .reloadable = true},
        {.name = "read_only_luns",
         .shortdesc = "Read-only LUNs",
         .longdesc = "Space-separated list of LUN numbers. Exporting a file read-only requires "
                     "allowed_initiators."},
        {.name = "portals",
         .shortdesc = "Addresses and ports as ADDRESS:PORT",
         .longdesc =
             "Space-separated list of portals to listen on, such as 192.0.2.1:3260 or "
             "[2001:db8::1]:3260. The default port is 3260. Use the target's floating IP address "
             "and start that address first; the portal is opened last and closed first. By default "
             "the target listens on all IPv4 addresses, like ocf:heartbeat:iSCSITarget, and no "
             "other target on the node can then bind port 3260 on a specific address.",
         .default_value = "0.0.0.0:3260"},
        {.name = "implementation",
         .type = Type::select,
         .shortdesc = "Target implementation",
         .longdesc = "lio: the kernel target, managed through configfs. tgt: the tgtd daemon, "
                     "managed through its control socket; it must already be running, and it "
                     "reserves LUN 0. By default the agent uses lio if the kernel supports it and "
                     "tgt otherwise, and logs its choice.",
         .options = {"lio", "tgt"}},
        {.name = "tgt_bstype",
         .type = Type::select,
         .shortdesc = "Backing store type for tgt",
         .longdesc = "tgt's backing store type.",
         .default_value = "rdwr",
         .options = {"rdwr", "aio"}},
        {.name = "tgt_bsoflags",
         .type = Type::select,
         .shortdesc = "Open flags for tgt",
         .longdesc = "The default is direct for a block device and sync for a file, so that "
                     "acknowledged writes survive a power failure.",
         .options = {"sync", "direct", "sync:direct"}},
    };
}

std::vector<Parameter> who_may_log_in() {
    return {
        {.name = "allowed_initiators",
         .shortdesc = "Initiators that may log in",
         .longdesc = "Space-separated list of initiator names. By default, any initiator that can "
                     "reach the portal may log in."},
        {.name = "incoming_username",
         .shortdesc = "CHAP user name for initiators",
         .longdesc =
             "Requires initiators to authenticate with CHAP. Set incoming_password_file as well."},
        {.name = "incoming_password_file",
         .shortdesc = "File with the CHAP password of the initiators",
         .longdesc = "The first line of the file is the password. The file must be readable only "
                     "by its owner."},
        {.name = "outgoing_username",
         .shortdesc = "CHAP user name of the target",
         .longdesc = "Enables mutual CHAP. Requires outgoing_password_file and incoming_username."},
        {.name = "outgoing_password_file",
         .shortdesc = "File with the CHAP password of the target",
         .longdesc = "The first line of the file is the password. The file must be readable only "
                     "by its owner."},
        {.name = "initiator_credentials_file",
         .shortdesc = "File with per-initiator CHAP credentials",
         .longdesc = "Each line has the form \"INITIATOR USER PASSWORD [USER PASSWORD]\"; the "
                     "second pair is for mutual CHAP. These credentials override incoming_* and "
                     "outgoing_*. Each initiator must be listed in allowed_initiators. The file "
                     "must be readable only by its owner."},
        {.name = "session_limit",
         .type = Type::integer,
         .shortdesc = "Session count above which the target is degraded",
         .longdesc = "0: never.",
         .default_value = "0",
         .high = 65535},
        {.name = "pool_warn",
         .type = Type::integer,
         .shortdesc = "Thin pool usage warning threshold, in percent",
         .longdesc = "The target is reported as degraded when the data or metadata usage of a "
                     "LUN's thin pool (dm-thin) reaches this value. For a mirrored LUN, the "
                     "mirror's pool_warn applies instead.",
         .default_value = "80",
         .low = 1,
         .high = 100},
    };
}

std::vector<Parameter> grant_parameters() {
    return {
        {.name = "grant_lun",
         .type = Type::integer,
         .shortdesc = "LUN that stores the grant record",
         .longdesc =
             "Enables volume grants: the target admits only the newest instance of each virtual "
             "machine. The LUN must be listed in luns, belong to the same DRBD resource as the "
             "others, have 2 to 256 MiB, and initially contain only zeros. Requires "
             "implementation=lio, and grant_targets on each ocf:twinsite:vm resource.",
         .high = target::highest_lun},
        {.name = "grant_enforce",
         .type = Type::boolean,
         .shortdesc = "Admit only initiators with a grant",
         .longdesc = "If false, grants are recorded but not required. Use this to enable grants "
                     "while virtual machines are running.",
         .default_value = "true"},
        {.name = "external_luns",
         .shortdesc = "LUNs that need no grant",
         .longdesc = "Space-separated list of LUN numbers. When grants are enforced, "
                     "allowed_initiators applies only to these LUNs."},
        {.name = "grant_port",
         .type = Type::integer,
         .shortdesc = "TCP port of the grant service",
         .longdesc = "The service listens on the address of each portal. Targets that share an "
                     "address need different ports.",
         .default_value = std::to_string(grant::default_port),
         .low = 1,
         .high = 65535},
        {.name = "grant_key_file",
         .shortdesc = "File with the key for grant requests",
         .longdesc = "The first line is the key: at least 32 characters, the same on all nodes. "
                     "The file must be readable only by its owner.",
         .default_value = grant::default_key_file},
    };
}

std::vector<Parameter> client_parameters() {
    return {
        {.name = "clients",
         .shortdesc = "Initiators with their own LUNs and CHAP credentials",
         .longdesc = "Space-separated list of INITIATOR,LUN[+LUN...],USER,PASSWORD_FILE. Each "
                     "client must use CHAP and sees only its own LUNs. The first line of the file "
                     "is the password, and the file must be readable only by its owner. Requires "
                     "enforced grants and Linux 6.0 or later.",
         .reloadable = true},
        {.name = "reservation_luns",
         .shortdesc = "LUNs whose persistent reservations follow the target",
         .longdesc =
             "Space-separated list of LUN numbers. Their SCSI-3 persistent reservations are saved "
             "on grant_lun, which needs at least 12 MiB. The target does not start if the saved "
             "reservations are damaged. Requires enforced grants; not supported with alua_role."},
    };
}

std::vector<Parameter> alua_parameters() {
    return {
        {.name = "alua_role",
         .type = Type::select,
         .shortdesc = "Role of this resource in a multipath target",
         .longdesc = "A multipath target consists of two resources whose other parameters are "
                     "identical. standby: a clone that presents the target on both storage nodes. "
                     "active: makes it active on the node where the mirror is promoted. Requires "
                     "alua_portals, implementation=lio and block devices.",
         .unique_group = "iqn",
         .options = {"standby", "active"}},
        {.name = "alua_portals",
         .shortdesc = "Fixed portals of both storage nodes",
         .longdesc = "NODE=ADDRESS[:PORT][,ADDRESS[:PORT]...] for each of the two nodes, separated "
                     "by a space. Replaces portals."},
        {.name = "alua_id",
         .type = Type::integer,
         .shortdesc = "Unique number of a multipath target",
         .longdesc = "Determines the relative target port IDs, which must differ between the "
                     "targets on a node. The default is derived from the target name.",
         .high = target::highest_alua_id},
        {.name = "check_link_status",
         .type = Type::boolean,
         .shortdesc = "Fail if the links of all portals are down",
         .longdesc =
             "With alua_role=active, start and monitor fail if none of this node's portal "
             "addresses is on an interface with a carrier, so that the other node takes over.",
         .default_value = "true",
         .reloadable = true},
    };
}

/// Unset leaves the implementation's own default, and then monitor does not look at it.
Parameter emulation(std::string name, std::string what) {
    return {.name = std::move(name),
            .type = Type::boolean,
            .shortdesc = std::move(what),
            .longdesc = "If unset, LIO's default applies. Not supported by tgt."};
}

std::vector<Parameter> how_it_behaves() {
    return {
        {.name = "emulate_tpu",
         .type = Type::boolean,
         .shortdesc = "Initiators may discard blocks (UNMAP)",
         .longdesc = "If unset, discard is enabled only for thin-provisioned block devices "
                     "exported by LIO."},
        emulation("emulate_3pc", "Third-party copy (EXTENDED COPY)"),
        emulation("emulate_caw", "Compare and write (ATS)"),
        emulation("emulate_write_cache", "Report a write cache"),
        {.name = "lun_attributes",
         .shortdesc = "Additional LIO attributes for all LUNs",
         .longdesc =
             "Space-separated list of NAME=VALUE pairs: block_size, emulate_fua_write, emulate_pr, "
             "emulate_tas, emulate_tpws, enforce_pr_isids, is_nonrot, max_unmap_block_desc_count, "
             "max_unmap_lba_count, max_write_same_len, optimal_sectors, queue_depth, "
             "unmap_granularity, unmap_granularity_alignment, unmap_zeroes_data. For block "
             "devices, emulate_fua_write defaults to 0, so initiators use cache flushes; LIO "
             "ignores the FUA bit on devices that do not support it."},
        {.name = "session_parameters",
         .shortdesc = "iSCSI session parameters",
         .longdesc =
             "Space-separated list of KEY=VALUE pairs, with keys from RFC 7143: DataDigest, "
             "DefaultTime2Retain, DefaultTime2Wait, ErrorRecoveryLevel, FirstBurstLength, "
             "HeaderDigest, ImmediateData, InitialR2T, MaxBurstLength, MaxConnections, "
             "MaxOutstandingR2T, MaxRecvDataSegmentLength, MaxXmitDataSegmentLength."},
        {.name = "alua_state",
         .type = Type::select,
         .shortdesc = "ALUA state of the LUNs",
         .longdesc = "If unset, LIO's default group (active/optimized) is used. ALUA is always "
                     "implicit: initiators cannot change the state.",
         .options = target::alua_states()},
        {.name = "iser",
         .type = Type::boolean,
         .shortdesc = "Enable iSER on the portals",
         .longdesc = "Needs an RDMA adapter and the kernel module ib_isert.",
         .default_value = "false"},
    };
}

std::vector<Parameter> what_it_looks_like() {
    return {
        {.name = "scsi_sn",
         .shortdesc = "Serial numbers of the LUNs",
         .longdesc = "Space-separated list of NUMBER=SERIAL pairs, or a single serial number if "
                     "there is only one LUN. The default is a UUID derived from the target name "
                     "and LUN number, so it is stable and identical on all nodes. A LUN's NAA "
                     "identifier is derived from its serial number.",
         .unique_group = "scsi_sn"},
        {.name = "vendor_id",
         .shortdesc = "SCSI vendor id",
         .longdesc = "At most 8 characters.",
         .default_value = "TWINSITE"},
        {.name = "product_id",
         .shortdesc = "SCSI product id",
         .longdesc = "At most 16 characters.",
         .default_value = "VIRTUAL-DISK"},
    };
}

} // namespace

const ocf::Description& description() {
    static const ocf::Description it = [] {
        ocf::Description made{
            .name = "iscsi-target",
            .shortdesc = "An iSCSI target with all its LUNs",
            .longdesc = "Exports an iSCSI target and all its LUNs as one resource. Initiators can "
                        "connect only after the target is fully configured, so guests see a pause "
                        "instead of an I/O error when it moves. Each LUN has the same identity on "
                        "all nodes. Neither targetcli nor portblock is required.",
            .parameters = what_is_exported(),
            .actions = {{.name = "start", .timeout = 40},
                        {.name = "stop", .timeout = 60},
                        {.name = "monitor", .timeout = 20, .interval = 10},
                        {.name = "monitor", .timeout = 30, .interval = 60, .depth = 10},
                        {.name = "reload-agent", .timeout = 40},
                        {.name = "validate-all", .timeout = 20}}};
        for (const auto& group : {who_may_log_in(), grant_parameters(), client_parameters(),
                                  alua_parameters(), what_it_looks_like(), how_it_behaves()}) {
            made.parameters.insert(made.parameters.end(), group.begin(), group.end());
        }
        return made;
    }();
    return it;
}

} // namespace twinsite::iscsi_target
