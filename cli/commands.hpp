// The subcommands; each in its own file.
#pragma once

#include "cli/command.hpp"

#include <twinsite/site/addition.hpp>
#include <twinsite/site/go_live.hpp>

#include <functional>
#include <string>
#include <vector>

namespace twinsite::cli {

/// What the operator agreed to, for every command that changes the cluster.
struct Consent {
    bool yes = false;
    bool allow_restarts = false;
    unsigned wait_s =
        0; ///< after the change, for the cluster to have carried it out; 0: do not wait
};

struct CheckOptions {
    bool live = false;
    std::string vm_config_dir; ///< copies of the domain XMLs, where this is no node
};
Exit run_check(const Options& options, const CheckOptions& check);

struct WhatIfOptions {
    std::vector<std::string> fail;
    std::vector<std::string> add_vms;
    bool live = false;
};
Exit run_whatif(const Options& options, const WhatIfOptions& whatif);

struct RenderOptions {
    std::string format;
    std::string output_dir; ///< for drbd: one file per LUN instead of stdout
    std::string node;       ///< for sbd; this one when empty
    std::string pacemaker;  ///< the version whose words are wanted; "": what all understand
};
Exit run_render(const Options& options, const RenderOptions& render);

struct ApplyOptions {
    Consent consent;
};
Exit run_plan(const Options& options);
Exit run_apply(const Options& options, const ApplyOptions& apply);

struct DeployOptions {
    std::vector<std::string> use_disks; ///< NODE:DEVICE that may lose what it holds
    bool yes = false;
    bool dry_run = false;      ///< the same as not YES, for who wants to say so
    bool test_fencing = false; ///< at the end every other node loses its power once, drained
    /// Set when something is added to a cluster: called once the machines are found fit for it,
    /// before anything changes.
    std::function<Status()> commit_addition{};
};
Exit run_deploy(const Options& options, const DeployOptions& how);
/// YES: not only show what differs.
Exit run_sync(const Options& options, bool yes);

struct AddLunOptions {
    site::LunWish wish;
    std::vector<std::string> use_disks; ///< as DeployOptions'
    bool yes = false;
};
Exit run_lun_add(const Options& options, const AddLunOptions& add);

struct AddVolumeOptions {
    std::string name; ///< LUN/VOLUME
    site::VolumeWish wish;
    bool yes = false;
    std::vector<std::string> use_disks{}; ///< as DeployOptions'
};
Exit run_volume_add(const Options& options, AddVolumeOptions add);

struct GrowOptions {
    std::string name; ///< LUN or LUN/VOLUME
    std::int64_t size_mib = 0;
    bool yes = false;
};
Exit run_lun_grow(const Options& options, const GrowOptions& how);

struct RemoveOptions {
    std::string name;
    std::string again;        ///< the same name: what goes is named twice
    bool delete_data = false; ///< also the logical volumes of a LUN
    bool yes = false;
};
Exit run_lun_remove(const Options& options, const RemoveOptions& remove);
Exit run_volume_remove(const Options& options, const RemoveOptions& remove);
Exit run_vm_remove(const Options& options, const RemoveOptions& remove);

struct AddNodesOptions {
    std::vector<std::string> nodes; ///< as site::new_nodes() takes them
    bool yes = false;
};
Exit run_node_add(const Options& options, const AddNodesOptions& add);
Exit run_node_replace(const Options& options, const std::string& name, const DeployOptions& how);

struct RemoveNodesOptions {
    std::vector<std::string> names; ///< together: under keep-home, hosts leave in pairs
    std::vector<std::string> again;
    bool yes = false;
};
Exit run_node_remove(const Options& options, const RemoveNodesOptions& remove);

/// All VMs with what they have; CSV: for a spreadsheet; RATES: and what they used, from all nodes.
Exit run_inventory(const Options& options, bool csv, bool rates);

struct BalanceOptions {
    bool sample = false; ///< only record this node's load
    bool apply = false;
    unsigned min_hours = 24; ///< of history, before anything is recommended
};
Exit run_balance(const Options& options, const BalanceOptions& how);

struct ImportOptions {
    std::string cib; ///< a file; "": the live cluster
    std::string corosync;
    std::vector<std::string> drbd;
    std::vector<std::string> sites; ///< SITE=NODE,NODE
    std::string site_attribute = "site";
};
Exit run_import(const Options& options, ImportOptions how);

struct MoveOptions {
    std::string kind; ///< vm or lun
    std::string name;
    std::string to;
    bool with_lun = false;
    Consent consent;
};
Exit run_move(const Options& options, const MoveOptions& move);

struct DrainOptions {
    std::string kind; ///< node or site
    std::string name;
    bool away = true; ///< false: back again
    bool keep_mirrors = false;
    Consent consent;
};
Exit run_drain(const Options& options, const DrainOptions& drain);

struct MaintainOptions {
    std::string command; ///< its words; "" for none
    bool reboot = false;
    std::vector<std::string> nodes; ///< none: all
    unsigned wait_s = 3600;         ///< for a reboot, and for copies to be up to date
    bool yes = false;
};
Exit run_maintain(const Options& options, const MaintainOptions& maintain);

struct ResolveOptions {
    std::vector<std::string> luns; ///< none: all that have a copy here
    std::string keep;              ///< a site whose copies an operator chose
    bool yes = false;
};
Exit run_resolve(const Options& options, const ResolveOptions& how);

struct GoLiveOptions {
    site::GoLiveWish wish;
    bool yes = false;
};
Exit run_go_live(const Options& options, const GoLiveOptions& go_live);

struct ExplainOptions {
    std::string code;      ///< "": all of them
    bool markdown = false; ///< as the page docs/admin/findings.md
};
/// What a finding's code means. Needs neither topology nor cluster.
Exit run_explain(const Options& options, const ExplainOptions& explain);

/// The names of one kind (site, node, storage, lun, volume, vm), one a line, for the shell's
/// completion. Silent when the topology is not usable.
Exit run_names(const Options& options, const std::string& kind);

struct StatusOptions {
    std::string format; ///< "", html or prometheus
    std::string file;   ///< of a page or metrics; replaced as a whole
    bool watch = false;
    bool nodes = false; ///< also compare the nodes' files and clocks, over ssh
};
Exit run_status(const Options& options, const StatusOptions& status);

} // namespace twinsite::cli
