#include <twinsite/base/deadline.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/lvm_filter.hpp>
#include <twinsite/deploy/new_host.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/mirror/drbd.hpp>
#include <twinsite/operations/local_checks.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>
#include <unistd.h>

#include <optional>
#include <system_error>

namespace twinsite::operations {

namespace {

constexpr std::size_t shortest_key = 128; // KNET_MIN_KEY_LEN, libknet.h

bool is_corosync_node(const site::Topology& topology, const std::string& name) {
    const site::Node* node = topology.node(name);
    return node != nullptr && !node->remote;
}

void check_key(const std::string& key, const std::filesystem::path& root,
               std::vector<site::Finding>& findings) {
    std::error_code error;
    const std::filesystem::path file = root / std::filesystem::path(key).relative_path();
    const auto size = std::filesystem::file_size(file, error);
    const std::string remedy = fmt::format(
        "Run \"corosync-keygen -k {0}\" on one node, then copy {0} to all others with mode 0400.",
        key);
    if (error == std::errc::no_such_file_or_directory) {
        findings.push_back({"corosync-key-missing", site::Severity::error, key,
                            "Corosync's key does not exist, so Corosync cannot start", remedy});
    } else if (!error && size < shortest_key) {
        findings.push_back(
            {"corosync-key-missing", site::Severity::error, key,
             fmt::format("Corosync's key has {} bytes and needs {}, so Corosync cannot start", size,
                         shortest_key),
             remedy});
    } else if (!error && (std::filesystem::status(file, error).permissions() &
                          (std::filesystem::perms::group_read |
                           std::filesystem::perms::others_read)) != std::filesystem::perms::none) {
        findings.push_back({"corosync-key-missing", site::Severity::error, key,
                            "Corosync's key is readable by users other than root",
                            "Generate a new key and install it on all nodes with mode 0400."});
    }
}

/// sbd(8)
constexpr std::int64_t default_watchdog_timeout_s = 5;

/// The last assignment counts, as for the shell that reads this file.
std::int64_t watchdog_timeout(std::string_view text) {
    constexpr std::string_view name = "SBD_WATCHDOG_TIMEOUT=";
    std::int64_t seconds = default_watchdog_timeout_s;
    for (const std::string_view whole : lines(text)) {
        const std::string_view line = trim(whole);
        if (!line.starts_with(name)) {
            continue;
        }
        const auto words = split(line.substr(name.size()), "\"' \t#");
        if (const auto number = parse_integer(words.empty() ? "" : words[0], 1, 86'400)) {
            seconds = *number;
        }
    }
    return seconds;
}

Result<std::optional<std::int64_t>> read_sbd_timeout(const std::filesystem::path& root) {
    std::optional<std::int64_t> seconds;
    for (const char* file : {"etc/sysconfig/sbd", "etc/default/sbd"}) {
        const auto text = read_file(root / file);
        if (text) {
            seconds = watchdog_timeout(*text);
        } else if (text.error().kind != ErrorKind::not_found) {
            return fail(text.error());
        }
    }
    return seconds;
}

constexpr std::int64_t longest_timeout_s = 1LL << 40;

/// iscsid.conf; the last assignment counts.
std::int64_t replacement_timeout(std::string_view text, std::int64_t seconds) {
    constexpr std::string_view name = "node.session.timeo.replacement_timeout";
    for (const std::string_view whole : lines(text)) {
        const std::string_view line = trim(whole);
        const std::size_t equals = line.find('=');
        if (equals != std::string_view::npos && trim(line.substr(0, equals)) == name) {
            seconds = parse_integer(trim(line.substr(equals + 1)), -1, longest_timeout_s)
                          .value_or(seconds);
        }
    }
    return seconds;
}

constexpr auto mirror_check_timeout = std::chrono::seconds(60); ///< for all LUNs together

/// By the signature alone: nothing is opened for writing.
bool has_metadata_of_8(const std::string& disk, process::CommandRunner& runner,
                       const Deadline& deadline) {
    const auto version = runner.run_ok({{"blkid", "--probe", "--match-types", "drbd", "--match-tag",
                                         "VERSION", "--output", "value", disk},
                                        {},
                                        {}},
                                       deadline);
    return version && trim(*version) == "v08";
}

site::MirrorFacts facts_of_stopped(const site::Lun& lun, const std::string& node,
                                   process::CommandRunner& runner, const Deadline& deadline) {
    site::MirrorFacts facts;
    if (const auto usable = mirror::Drbd(lun.name, runner).check_configured(deadline); !usable) {
        facts.file_fault = usable.error().message;
    }
    for (const site::Volume& volume : lun.volumes) {
        for (const site::Replica& replica : volume.replicas) {
            if (replica.node == node && has_metadata_of_8(replica.disk, runner, deadline)) {
                facts.old_metadata.push_back(replica.disk);
            }
        }
    }
    return facts;
}

site::MirrorFacts facts_of_running(const mirror::Observation& seen, const std::string& node) {
    site::MirrorFacts facts{.node_ids = {{node, seen.node_id}}};
    for (const auto* peers : {&seen.peers, &seen.tiebreakers}) {
        for (const mirror::Peer& peer : *peers) {
            facts.node_ids.emplace(peer.name, peer.node_id);
        }
    }
    return facts;
}

} // namespace

std::vector<site::Finding> check_corosync_here(const site::Topology& topology,
                                               const std::string& node,
                                               const std::filesystem::path& root) {
    std::vector<site::Finding> findings;
    if (!is_corosync_node(topology, node) || deploy::is_undeployed(root)) {
        return findings;
    }
    constexpr const char* name = "/etc/corosync/corosync.conf";
    const auto text = read_file(root / std::filesystem::path(name).relative_path());
    if (text) {
        findings = site::check_corosync_file(topology, site::read_corosync_file(*text), name);
    }
    if (topology.wire.encryption) {
        check_key(topology.wire.key_file, root, findings);
    }
    return findings;
}

std::vector<site::Finding> check_sbd_here(const site::Topology& topology, const std::string& node,
                                          const std::filesystem::path& root) {
    if (!is_corosync_node(topology, node)) {
        return {};
    }
    const auto seconds = read_sbd_timeout(root);
    return seconds ? site::check_sbd(topology, node, *seconds) : std::vector<site::Finding>();
}

Result<std::optional<std::int64_t>> sbd_timeout_here(const Environment& env) {
    return read_sbd_timeout(env.root);
}

std::vector<site::Finding> check_fencing_secrets_here(const site::Topology& topology,
                                                      const std::string& node) {
    std::vector<site::Finding> findings;
    if (!is_corosync_node(topology, node) || ::geteuid() != 0) {
        return findings;
    }
    for (const std::string& file : deploy::fencing_secrets(topology)) {
        if (const auto secret = read_secret_file(file); !secret) {
            findings.push_back(
                {"fencing-secret-missing", site::Severity::error, file,
                 fmt::format("{} cannot fence the hosts whose PDU or BMC uses this password: {}",
                             node, secret.error().message),
                 "Write the password into its first line, with mode 0600, on every node."});
        }
    }
    return findings;
}

site::InitiatorTimeouts initiator_timeouts(const std::filesystem::path& root) {
    site::InitiatorTimeouts timeout;
    if (const auto text = read_file(root / "etc/iscsi/iscsid.conf")) {
        timeout.configured_s = replacement_timeout(*text, timeout.configured_s);
    }
    std::error_code error;
    const std::filesystem::path sessions = root / "sys/class/iscsi_session";
    for (std::filesystem::directory_iterator session(sessions, error), end;
         !error && session != end; session.increment(error)) {
        const auto target = read_file(session->path() / "targetname");
        const auto seconds = read_file(session->path() / "recovery_tmo");
        if (!target || !seconds) {
            continue; // it ended just now
        }
        if (const auto number = parse_integer(trim(*seconds), -1, longest_timeout_s)) {
            timeout.by_target[std::string(trim(*target))] = *number;
        }
    }
    return timeout;
}

std::vector<site::Finding> check_mirrors_here(Environment& env, const site::Topology& topology) {
    process::CommandRunner& runner = env.commands;
    const std::string& node = env.node;
    const Deadline deadline = env.deadline(mirror_check_timeout);
    const auto version = mirror::Drbd("", runner).module_version();
    site::MirrorFencing fencing;
    std::vector<site::Finding> more;
    for (const site::Lun& lun : topology.luns) {
        if (!lun.has_member(node)) {
            continue;
        }
        mirror::Drbd drbd(lun.name, runner);
        const auto seen = drbd.observe(deadline);
        if (seen && version.value_or(0) >= 9) {
            const auto facts = seen->configured ? facts_of_running(*seen, node)
                                                : facts_of_stopped(lun, node, runner, deadline);
            const auto found = site::check_drbd_9(topology, lun, node, facts);
            more.insert(more.end(), found.begin(), found.end());
        }
        if (seen && (!seen->configured || !lun.has_replica_on(node))) {
            continue;
        }
        const auto options = seen ? drbd.options(deadline) : fail(seen.error());
        if (options) {
            fencing.emplace(lun.name, options->fencing);
            continue;
        }
        more.push_back({"drbd-policy-mismatch", site::Severity::warning, site::mirror_id(lun.name),
                        fmt::format("cannot read the running DRBD options of {}: {}", lun.name,
                                    options.error().message),
                        fmt::format("Check \"drbdsetup show {}\" on this node.", lun.name)});
    }
    auto findings = site::check_mirror_options(topology, fencing);
    if (version && *version > 0) {
        const auto other = site::check_drbd_version(topology, node, *version);
        findings.insert(findings.end(), other.begin(), other.end());
    }
    findings.insert(findings.end(), more.begin(), more.end());
    return findings;
}

std::vector<site::Finding> check_lvm_here(Environment& env, const site::Topology& topology) {
    if (topology.node(env.node) == nullptr || deploy::is_undeployed(env.root)) {
        return {};
    }
    const auto settings = env.commands.run_ok({deploy::lvm_settings_command(), {}, {}},
                                              env.deadline(std::chrono::seconds(20)));
    return settings ? deploy::check_lvm_filter(topology, env.node, *settings)
                    : std::vector<site::Finding>();
}

} // namespace twinsite::operations
