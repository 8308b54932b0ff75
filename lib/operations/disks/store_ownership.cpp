#include "lib/operations/disks/store_ownership.hpp"

#include "lib/operations/disks/stored_backups.hpp"
#include "lib/operations/vms/resource.hpp"

#include <twinsite/base/format_version.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/site/backup_schedule.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

namespace twinsite::operations {

namespace {

/// In the CIB, so that a cluster that is built from a saved topology has another.
constexpr const char* cluster_id_fact = "backup-cluster-id";
/// The destination of the schedule, once it has a backup.
constexpr const char* destination_fact = "backup-destination";
constexpr std::string_view mount_fact_prefix = "backup-mount-";
constexpr const char* owner_file = "/owner";

std::string uuid_in(const site::Xml& domain) {
    const site::Xml* uuid = domain.child("uuid");
    return uuid == nullptr ? "" : join(split(to_lower(uuid->text), "- \t\r\n"), "");
}

bool shares_a_node(const site::Topology& one, const site::Topology& other) {
    return std::ranges::any_of(one.nodes, [&](const site::Node& node) {
        const site::Node* same = other.node(node.name);
        return same != nullptr &&
               std::ranges::find_first_of(node.cluster_addresses, same->cluster_addresses) !=
                   node.cluster_addresses.end();
    });
}

bool is_below(const std::string& path, const std::string& directory) {
    return (path + "/").starts_with(directory + "/");
}

} // namespace

struct Destination::Contents {
    std::string cluster_id{}; ///< "": an earlier release has written it
    std::string uuid{};
    std::optional<backup::Manifest> newest{}; ///< of those that are intact; without digests
};

std::string uuid_of(const Subject& subject) {
    for (const Subject::User& user : subject.users) {
        if (subject.key == "vm:" + user.vm->name) {
            return uuid_in(user.domain);
        }
    }
    return "";
}

std::string saved_uuid(backup::Store& store, const backup::Manifest& manifest,
                       const std::string& key) {
    return key.starts_with("vm:") ? saved_file(store, manifest, key.substr(3) + ".xml")
                                        .and_then(cluster::parse_xml)
                                        .map(uuid_in)
                                        .value_or("")
                                  : "";
}

Destination::Destination(Environment& env, const site::Topology& topology,
                         const BackupLocation& location, Session& session, const Live* live)
    : env_(env)
    , topology_(topology)
    , location_(location)
    , session_(session)
    , live_(live)
    , facts_(live == nullptr ? site::Values() : site::backup_facts(live->cib))
    , cluster_id_(site::Values(facts_)[cluster_id_fact]) {}

bool Destination::is_scheduled() const {
    const auto scheduled = BackupLocation::parse(topology_.backup.to);
    return !topology_.backup.to.empty() && scheduled && scheduled->text() == location_.text();
}

std::string Destination::mount_point() const {
    const std::string path(
        trim(session_.run({"stat", "--format=%m", "--", location_.directory + "/."}).value_or("")));
    return path.starts_with('/') ? path : "";
}

std::string Destination::mount_fact(const std::string& path) const {
    const std::string& host = location_.host.empty() ? env_.node : location_.host;
    return fmt::format("{}{:.12}", mount_fact_prefix, backup::digest_of(host + path));
}

Status Destination::check_present() const {
    const auto refuse = [&](const std::string& why) {
        return fail(ErrorKind::conflict,
                    fmt::format("{}: {}. Mount it, or add --take-over to start anew there",
                                session_.name(), why));
    };
    const std::string mounted = mount_point();
    for (const auto& [name, path] : facts_) {
        if (name == mount_fact(path) && is_below(location_.directory, path) && !mounted.empty() &&
            mounted != path && (mounted == "/" || is_below(path, mounted))) {
            return refuse(fmt::format("{} was mounted for earlier backups, but is not now", path));
        }
    }
    const auto known = facts_.find(destination_fact);
    if (known == facts_.end() || known->second != location_.text() || !is_scheduled()) {
        return {};
    }
    const auto names = TRY(session_.ask({"list", location_.directory}));
    return std::ranges::any_of(
               names, [](const std::string& name) { return !key_of_directory(name).empty(); })
               ? Status()
               : refuse(fmt::format("this cluster's backups are missing from {}",
                                    location_.directory));
}

Status Destination::remember() const {
    const std::string mounted = mount_point();
    return edit_cib(env_, [&](site::Xml& cib) {
        for (const auto& [name, path] : facts_) {
            if (name == mount_fact(path) && is_below(location_.directory, path) &&
                !mounted.empty() && path != mounted) {
                site::set_backup_fact(cib, name, "");
            }
        }
        if (mounted != "/" && is_below(location_.directory, mounted)) {
            site::set_backup_fact(cib, mount_fact(mounted), mounted);
        }
        if (is_scheduled()) {
            site::set_backup_fact(cib, destination_fact, location_.text());
        }
        return Status();
    });
}

/// Without THOROUGHLY, a directory with an owner is judged by that file alone.
Result<Destination::Contents> Destination::inspect(backup::Store& store, const std::string& key,
                                                   bool thoroughly) {
    Contents contents;
    const std::string path = store.directory() + owner_file;
    const auto owner = store.session().ask({"get", path});
    if (!owner && owner.error().kind != ErrorKind::not_found) {
        return fail(owner.error());
    }
    const std::string text = owner ? join(*owner, "") : "";
    for (const std::string_view line : lines(TRY(skip_version_line(text, path)))) {
        if (const auto words = split(line); words.size() == 2 && words[0] == "cluster") {
            contents.cluster_id = words[1];
        } else if (words.size() == 2 && words[0] == "uuid") {
            contents.uuid = words[1];
        }
    }
    if (!contents.cluster_id.empty() && !thoroughly) {
        return contents;
    }
    const auto numbers = TRY(store.numbers());
    // A damaged manifest is no reason to go without new backups.
    for (auto number = numbers.rbegin(); number != numbers.rend() && !contents.newest; ++number) {
        if (auto stored = store.load(*number)) {
            contents.newest = std::move(stored->outline);
        } else if (is_newer_format(stored.error()) || stored.error().kind != ErrorKind::protocol) {
            return fail(stored.error());
        }
    }
    if (contents.newest) {
        const std::string uuid = saved_uuid(store, *contents.newest, key);
        contents.uuid = uuid.empty() ? contents.uuid : uuid;
    }
    return contents;
}

bool Destination::is_ours(backup::Store& store, const Contents& contents,
                          const std::string& key) const {
    if (!contents.cluster_id.empty() && live_ != nullptr) {
        return contents.cluster_id == cluster_id_;
    }
    if (!contents.newest) {
        return true;
    }
    if (contents.newest->cluster != topology_.cluster) {
        return false;
    }
    auto recorded =
        live_ == nullptr ? std::map<std::string, std::int64_t>() : site::last_backups(live_->cib);
    const bool is_vm = key.starts_with("vm:");
    const std::int64_t last = is_vm ? recorded[key.substr(3)] : 0;
    if (last == contents.newest->time) {
        return true;
    }
    // The record may be that of a later backup to another place. LUNs have none, and neither have
    // the manual backups of release 0.1.0.
    const auto saved =
        saved_file(store, *contents.newest, "topology.json").and_then([](const std::string& text) {
            return config::parse_topology(text);
        });
    const bool same_hosts =
        !saved || !saved->topology || shares_a_node(*saved->topology, topology_);
    return same_hosts && (last > 0 || !is_vm || !is_scheduled() || live_ == nullptr);
}

std::int64_t Destination::newest_own_time(backup::Store& store, const std::string& key,
                                          const std::string& uuid) const {
    const auto contents = inspect(store, key, false);
    return contents && is_ours(store, *contents, key) && !are_namesakes(contents->uuid, uuid)
               ? store.newest_time(topology_.cluster).value_or(0)
               : 0;
}

/// Not in a partition, whose CIB may be discarded.
Status Destination::ensure_cluster_id() {
    if (!cluster_id_.empty() || live_ == nullptr ||
        !site::may_record_backup(topology_, live_->state)) {
        return {};
    }
    return edit_cib(env_, [this](site::Xml& cib) {
        cluster_id_ = site::backup_facts(cib)[cluster_id_fact];
        cluster_id_ = cluster_id_.empty() ? deploy::random_hex(32) : cluster_id_;
        site::set_backup_fact(cib, cluster_id_fact, cluster_id_);
        return Status();
    });
}

Status Destination::open(backup::Store& store, const std::string& key, const std::string& uuid,
                         bool take_over) {
    TRY(take_over ? Status() : check_present());
    TRY(store.open_to_write());
    Contents contents = TRY(inspect(store, key, true));
    if (!take_over && contents.newest && !is_ours(store, contents, key)) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} has backups of another cluster, named {}; nothing was changed. "
                                "Use another directory or, if that cluster no longer exists, add "
                                "--take-over",
                                store.directory(), printable(contents.newest->cluster)));
    }
    TRY(ensure_cluster_id());
    if (contents.newest && are_namesakes(contents.uuid, uuid)) {
        const std::string suffix = fmt::format("@{}", contents.newest->time);
        TRY(session_.execute(
            {"mv", "--no-target-directory", "--", store.directory(), store.directory() + suffix}));
        env_.reporter.warning(fmt::format(
            "notice: the backups of an earlier VM of this name are kept as {}{}", key, suffix));
        TRY(store.open_to_write());
        contents = {};
    }
    const std::string path = store.directory() + owner_file;
    const deploy::Message owner{
        fmt::format("cluster {}\nuuid {}\n", cluster_id_, uuid.empty() ? contents.uuid : uuid)};
    if (cluster_id_.empty() || session_.ask({"get", path}) == owner) {
        return {};
    }
    // A full destination must remain open to pruning.
    const auto marked = session_.ask({"put", path, owner.front()});
    return marked || is_out_of_space(marked.error()) ? Status() : fail(marked.error());
}

} // namespace twinsite::operations
