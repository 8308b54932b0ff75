// Every score in one place, because they only make sense together.
//
// A VM's site: at home 100; where its LUN is 500. So a VM follows its LUN (vm_follows_lun), and
// goes home with it. When it must not follow, 10 loses against home. Pacemaker 3 subtracts it twice
// per LUN when it ranks the VMs of a site whose storage host is down, and home must outweigh that.
// A VM's host within its site: 20 for the host twinsite spread it to, against 10 for staying: a VM
// whose host returns goes back there by live migration, and nothing else makes it move. 1 for the
// host it goes to while that one or its site is gone: enough to decide between equals. The 20 fall
// to 2 while the host is not ready, or while manual moves may stay. Every host that is not unready
// gets 3, which outweighs those 2; the sum stays below 10, so readiness moves no running VM.
// A LUN: its home replica is preferred with 200, far below the gap between a good replica and one
// that knows less (CopyScores): home never promotes the worse copy. The stickiness of
// its group's members sums up and must stay below 200 when failback is automatic.
// With failback manual the LUN's stickiness (two members, 300 together) outweighs home; VMs still
// follow their LUN (500 against 200 + 100). Those that do not follow stay where they are, too (200
// against 100 + 10 + 20). In a failback window home weighs 1000 more.
#pragma once

#include <twinsite/site/topology.hpp>

namespace twinsite::site {

struct Scores {
    int vm_home = 100;
    int vm_with_lun = 500; ///< infinity when a VM must not leave its LUN's site (overflow: false)
    bool vm_with_lun_infinite = false;
    int vm_host = 20;
    int vm_refuge = 1; ///< less than vm_stickiness
    int vm_stickiness = 10;
    int vm_group = 30;
    /// Added to vm_host while the host must not attract running VMs: the sum lies between
    /// vm_refuge and vm_usable.
    int vm_host_yield = -18;
    /// For every host that is not unready.
    int vm_usable = 3;
    /// Against the host of a VM to be avoided: more than host and stickiness, less than a site.
    int vm_apart = 40;
    /// For every host whose guests have their network: more than a VM's other preferences together,
    /// and less than the back-off after a failed migration.
    int vm_connected = 1400;
    int lun_home = 200;
    /// Beside lun_home, while the failback window is open; beside vm_home where VMs do not follow.
    int home_in_window = 1000;
    /// For every host whose health is not red: more than host, group and stickiness together, less
    /// than vm_with_lun.
    int vm_healthy = 300;
    /// For a good copy on such a host: more than home, window and stickiness together.
    int lun_healthy = 1600;
    /// For every good copy but a drained one: more than all of these together.
    int lun_not_drained = 4000;
    /// Pacemaker adds it where a LUN's fixed portals run, and subtracts it elsewhere. Twice this is
    /// more than all of the above together, and still does not promote a worse copy.
    int lun_with_portals = 3600;
    int lun_member_stickiness = 0;
    /// For the members of a remote node's site, to hold the connection to it.
    int connection_home = 100;
    int connection_stickiness = 10;
};

/// Whether a VM runs in the site of its LUN or nowhere ("overflow": false). When its LUN moves,
/// because home is gone, the VM may start there.
inline bool keeps_to_lun(const Policy& policy) {
    // In a cut a guest away from its LUN would stand still on one side and start on the other.
    return (policy.vm_follows_lun && !policy.overflow) || policy.isolation == Isolation::arbitrated;
}

inline Scores scores_for(const Policy& policy) {
    Scores scores;
    if (!policy.vm_follows_lun) {
        scores.vm_with_lun = 10;
    }
    scores.vm_with_lun_infinite = keeps_to_lun(policy);
    if (policy.failback != Failback::automatic) {
        scores.vm_stickiness = 200;
        scores.lun_member_stickiness = 150;
    }
    return scores;
}

} // namespace twinsite::site
