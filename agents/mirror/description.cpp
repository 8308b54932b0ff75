#include "agents/mirror/settings.hpp"

#include <twinsite/base/copy_scores.hpp>

#include <fmt/format.h>

namespace twinsite::mirror {

namespace {

std::string default_scores() {
    constexpr CopyScores scores;
    return fmt::format("{} {} {} {}", scores.consistent, scores.remote_only, scores.peer_unknown,
                       scores.good);
}

} // namespace

const ocf::Description& description() {
    static const ocf::Description all{
        .name = "mirror",
        .shortdesc = "Manages a DRBD resource as a promotable clone",
        .longdesc = "Starts a DRBD resource on its nodes, promotes it on one of them, and sets a "
                    "promotion score for each replica. A replica whose data is or may be stale "
                    "gets the score -INFINITY, so that no location constraint can promote it.",
        .parameters =
            {
                {.name = "drbd_resource",
                 .shortdesc = "DRBD resource",
                 .longdesc = "The name of the resource in DRBD's configuration (/etc/drbd.d).",
                 .required = true,
                 .unique_group = "drbd_resource",
                 .identity = true},
                {.name = "adjust_master_score",
                 .shortdesc = "Promotion scores",
                 .longdesc = "Four promotion scores in non-decreasing order, for a replica that is "
                             "(1) consistent, while the peer may have newer data (0 prevents "
                             "promotion); (2) promoted, with up-to-date data only on the peer; (3) "
                             "up to date, while the state of the peer is unknown; (4) up to date, "
                             "and either promoted or aware of the state of the peer. All other "
                             "replicas get -INFINITY. Keep the scores of location constraints for "
                             "the promoted role below the differences between these values.",
                 .default_value = default_scores(),
                 .reloadable = true},
                {.name = "wfc_timeout",
                 .type = ocf::Type::integer,
                 .shortdesc = "Time to wait for the peer at start (seconds)",
                 .longdesc = "How long the start action waits for a connection to the peer, so "
                             "that a stale replica is detected before any promotion. After this "
                             "time, the start succeeds without the peer. 0 disables the wait.",
                 .default_value = "5",
                 .reloadable = true,
                 .high = 3600},
                {.name = "service_addresses",
                 .shortdesc = "Addresses at which the data is served",
                 .longdesc = "The floating address above this mirror, or the portal addresses of "
                             "all nodes, as space-separated IP or IP%INTERFACE. A node without a "
                             "carrier for any of them gives up the promoted role if its peer can "
                             "serve, and keeps it otherwise. The vip and iscsi-target agents then "
                             "no longer fail for lack of that carrier.",
                 .reloadable = true},
                {.name = "failback_delay",
                 .type = ocf::Type::integer,
                 .shortdesc = "Failback delay (seconds)",
                 .longdesc = "A replica that returns while its peer is promoted has the node "
                             "attribute mirror-failback-RESOURCE until it has been in sync for "
                             "this long and its host is ready. A location rule for the promoted "
                             "role can test that attribute; the promotion score is not affected. "
                             "0 disables the delay.",
                 .default_value = "0",
                 .reloadable = true,
                 .high = 86400},
                {.name = "verify_days",
                 .type = ocf::Type::integer,
                 .shortdesc = "Online verification interval (days)",
                 .longdesc =
                     "The promoted node starts an online verification when the previous one is "
                     "this many days old, and compares 4 GiB of one volume at a time. This "
                     "requires "
                     "verify-alg in the DRBD configuration. The "
                     "monitor reports any differences. 0 disables verification.",
                 .default_value = "0",
                 .reloadable = true,
                 .high = 365},
                {.name = "verify_window",
                 .shortdesc = "Time window for online verification",
                 .longdesc = "Verification proceeds only within this range of local time, such as "
                             "22:00-05:00. By default, it can run at any time.",
                 .reloadable = true},
                {.name = "pool_warn",
                 .type = ocf::Type::integer,
                 .shortdesc = "Thin pool warning threshold (percent)",
                 .longdesc = "If the backing device is thin-provisioned (dm-thin), the monitor "
                             "reports the mirror as degraded when the data or metadata usage of "
                             "its pool reaches this value.",
                 .default_value = "80",
                 .reloadable = true,
                 .low = 1,
                 .high = 100},
                {.name = "pool_alarm",
                 .type = ocf::Type::integer,
                 .shortdesc = "Thin pool alarm threshold (percent)",
                 .longdesc = "At or above this usage, every monitor logs an error. When the pool "
                             "is full, writes fail on all of its devices.",
                 .default_value = "95",
                 .reloadable = true,
                 .low = 1,
                 .high = 100},
                {.name = "max_behind",
                 .type = ocf::Type::integer,
                 .shortdesc = "Maximum asynchronous replication lag (MiB)",
                 .longdesc = "With protocol A, the node attribute mirror-behind-RESOURCE shows how "
                             "many KiB have not yet reached the peer. Above this limit, the "
                             "monitor reports the mirror as degraded. 0 means no limit.",
                 .default_value = "0",
                 .reloadable = true},
                {.name = "link_health",
                 .type = ocf::Type::boolean,
                 .shortdesc = "Report the replication link as node health",
                 .longdesc = "Sets the node attribute #health-mirror-RESOURCE to yellow while the "
                             "replication link is down or flapping (three failures in ten "
                             "minutes), and to green otherwise. The cluster option "
                             "node-health-strategy determines the effect.",
                 .default_value = "false"},
            },
        .actions = {{.name = "start", .timeout = 60},
                    {.name = "stop", .timeout = 100},
                    {.name = "promote", .timeout = 60},
                    {.name = "demote", .timeout = 60},
                    {.name = "notify", .timeout = 30},
                    {.name = "monitor", .timeout = 20, .interval = 9, .role = "Promoted"},
                    {.name = "monitor", .timeout = 20, .interval = 11, .role = "Unpromoted"},
                    {.name = "reload-agent", .timeout = 20},
                    {.name = "validate-all", .timeout = 20}},
    };
    return all;
}

} // namespace twinsite::mirror
