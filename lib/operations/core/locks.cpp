#include "lib/operations/core/records.hpp"

#include <twinsite/base/error_code.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/json_input.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/locks.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <cerrno>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

constexpr Milliseconds lock_query_timeout{30'000};

std::string cluster_lock_file() {
    return std::string(default_topology_file) + ".lock";
}

Error lock_conflict(const std::string& node, const std::string& object = {}) {
    return conflict(
        ErrorCode::lock_busy,
        fmt::format("another twinsite command is {}: wait until it has finished (see \"pgrep "
                    "-a twinsite\" on {})",
                    object.empty() ? "changing the cluster" : "working on " + object, node));
}

FileDescriptor open_lock_file(const std::filesystem::path& file, int flags) {
    return FileDescriptor(::open(file.c_str(), flags | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0600));
}

/// The cluster lock is an flock(2), which release 0.1.0 and flock(1) also take.
bool flock_would_block(const FileDescriptor& file, Locks::Mode mode) {
    return mode != Locks::Mode::none && file.valid() &&
           ::flock(file.get(), (mode == Locks::Mode::shared ? LOCK_SH : LOCK_EX) | LOCK_NB) != 0 &&
           errno == EWOULDBLOCK;
}

/// A user who cannot create the lock file cannot change the files that it protects either.
Result<HeldLocks> take_cluster_lock(Environment& env, const std::filesystem::path& path,
                                    Locks::Mode mode, bool create) {
    HeldLocks held;
    if (mode == Locks::Mode::none) {
        return held;
    }
    held.push_back(open_lock_file(path, O_RDWR | (create ? O_CREAT : 0)));
    ::fchmod(held.back().get(), 0600); // anyone who can open it can hold it
    // Another node's query holds the lock for an instant.
    if (!poll_until(env.clock, env.deadline(Milliseconds(100)), Milliseconds(20),
                    [&] { return !flock_would_block(held.back(), mode); })) {
        return fail(lock_conflict(env.node));
    }
    return held;
}

// Object locks are open file description locks, which can be tested without taking them.

std::filesystem::path object_lock_file(const Environment& env, const std::string& object) {
    return env.path("/run/twinsite/locks") / stable_file_name(object);
}

bool is_file_locked(const std::filesystem::path& path) {
    const FileDescriptor file = open_lock_file(path, O_RDONLY);
    struct flock whole {};
    whole.l_type = F_RDLCK;
    return file.valid() && ::fcntl(file.get(), F_OFD_GETLK, &whole) == 0 && whole.l_type != F_UNLCK;
}

Result<FileDescriptor> take_object_lock(const Environment& env, const std::string& object,
                                        const std::string& owner) {
    const auto path = object_lock_file(env, object);
    static_cast<void>(make_state_folder(path.parent_path()));
    FileDescriptor file = open_lock_file(path, O_RDWR | O_CREAT);
    if (!file.valid()) {
        // Members of haclient may change the CIB, which detects concurrent changes itself.
        return errno == EACCES || errno == ENOENT || errno == EROFS
                   ? Result<FileDescriptor>()
                   : fail(error_from_errno(errno, path.string()));
    }
    struct flock whole {};
    whole.l_type = F_WRLCK;
    if (::fcntl(file.get(), F_OFD_SETLK, &whole) != 0) {
        return fail(lock_conflict(env.node, object));
    }
    if (!owner.empty()) {
        static_cast<void>(write_note(path, owner));
    }
    return file;
}

/// If /etc/twinsite is a shared directory, the lock that NODE sees is this operation's own.
bool shares_cluster_lock(Environment& env, const std::string& node, const std::string& owner) {
    return write_note(env.path(cluster_lock_file()), owner) &&
           env.remote.run_ok(node, {.argv = {"cat", cluster_lock_file()}, .input = {}}) == owner;
}

Status check_remote_locks(Environment& env, const Locks& locks,
                          const std::vector<std::string>& nodes, const std::string& owner) {
    const deploy::Program plain{.argv = {"twinsite", "busy"}, .input = {}};
    deploy::Program query = plain;
    if (locks.cluster != Locks::Mode::exclusive) {
        query.argv.emplace_back(locks.cluster == Locks::Mode::shared ? "--shared"
                                                                     : "--objects-only");
    }
    if (!locks.objects.empty()) {
        query.argv.insert(query.argv.end(), {"--owner", owner});
        query.argv.insert(query.argv.end(), locks.objects.begin(), locks.objects.end());
    }
    std::map<std::string, deploy::Errand> requests;
    for (const std::string& node : nodes) {
        requests[node].run = query;
    }
    for (const auto& [node, answer] : env.remote.ask_each(requests, lock_query_timeout)) {
        std::string reply = answer ? answer->output.out : "";
        if (answer && answer->output.exit_code == 2 && locks.cluster != Locks::Mode::none) {
            reply = env.remote.run_ok(node, plain).value_or(""); // release 0.1.0 has no options
        }
        if (reply.starts_with("busy ")) {
            return fail(lock_conflict(node, printable(trim(reply.substr(reply.find(' '))))));
        }
        if (reply == "busy\n" && !shares_cluster_lock(env, node, owner)) {
            return fail(lock_conflict(node));
        }
    }
    return {};
}

} // namespace

Result<HeldLocks> acquire_locks(Environment& env, const Locks& locks,
                                const std::vector<std::string>& other_nodes) {
    const bool asks =
        !locks.local_only && (locks.cluster != Locks::Mode::none || !locks.objects.empty());
    const std::string owner = asks ? deploy::random_hex(32) : "";
    HeldLocks held =
        TRY(take_cluster_lock(env, env.path(cluster_lock_file()), locks.cluster, true));
    for (const std::string& object : std::set(locks.objects.begin(), locks.objects.end())) {
        held.push_back(TRY(take_object_lock(env, object, owner)));
    }
    if (asks) {
        TRY(check_remote_locks(env, locks, other_nodes, owner));
    }
    return held;
}

HeldLocks keep_object_locks(HeldLocks held, Locks& locks) {
    const std::set objects(locks.objects.begin(), locks.objects.end());
    HeldLocks kept;
    auto file = held.end() - std::ssize(objects); // in the order of acquire_locks()
    for (const std::string& object : objects) {
        if (object != "topology") {
            kept.push_back(std::move(*file));
            std::erase(locks.objects, object);
        }
        ++file;
    }
    return kept;
}

bool is_locked_anywhere(Environment& env, const site::Topology& topology,
                        const std::string& object) {
    return is_object_locked(env, object) ||
           (topology.node(env.node) != nullptr &&
            !check_remote_locks(env, {Locks::Mode::none, {object}},
                                present_nodes(env, other_node_names(env, topology)),
                                deploy::random_hex(32)));
}

std::vector<std::string> locks_for_filling(const std::vector<std::string>& names) {
    std::vector<std::string> objects;
    for (const std::string& name : names) {
        objects.insert(objects.end(), {"volume:" + name, "import:" + name});
    }
    return objects;
}

Status check_not_importing(Environment& env, const site::Topology& topology,
                           const std::string& name) {
    const std::string object = "import:" + name;
    return std::ranges::count(env.locked_objects, object) == 0 &&
                   is_locked_anywhere(env, topology, object)
               ? fail(ErrorKind::conflict, "an image is being imported into " + name)
               : Status();
}

void publish_lock_holder(const Environment& env, const std::string& id, const std::string& command,
                         const Locks& locks) {
    const Json holder{{"command", command},
                      {"user", env.user},
                      {"since", env.unix_time_ms() / 1000},
                      {"exclusive", locks.cluster == Locks::Mode::exclusive},
                      {"shared", locks.cluster == Locks::Mode::shared},
                      {"objects", locks.objects}};
    static_cast<void>(write_note(object_lock_file(env, id),
                                 holder.dump(-1, ' ', false, Json::error_handler_t::replace)));
}

Json describe_lock_holders(const Environment& env) {
    Json document{{"version", 1}, {"holders", Json::array()}};
    std::error_code absent;
    for (const auto& entry :
         std::filesystem::directory_iterator(object_lock_file(env, "").parent_path(), absent)) {
        Json holder = try_parse_json<Json>(read_file(entry.path()).value_or(""));
        if (holder.is_object() && is_file_locked(entry.path())) {
            document["holders"].push_back(std::move(holder));
        }
    }
    return document;
}

Result<HeldLocks> lock_topology_file(Environment& env, Locks::Mode mode) {
    return take_cluster_lock(env, env.topology_file + ".lock", mode,
                             mode == Locks::Mode::exclusive);
}

bool is_object_locked(const Environment& env, const std::string& object) {
    return is_file_locked(object_lock_file(env, object));
}

void remove_object_lock(const Environment& env, const std::string& object) {
    remove_file(object_lock_file(env, object));
}

std::string conflicting_lock(const Environment& env, const Locks& locks, const std::string& owner) {
    for (const std::string& object : locks.objects) {
        if (is_object_locked(env, object) && read_file(object_lock_file(env, object)) != owner) {
            return "busy " + object;
        }
    }
    return flock_would_block(open_lock_file(env.path(cluster_lock_file()), O_RDWR), locks.cluster)
               ? "busy"
               : "";
}

} // namespace twinsite::operations
