#include "lib/deploy/corosync_settings.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/deploy/sync.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

namespace twinsite::deploy {

namespace {

constexpr std::string_view drbd_folder = "/etc/drbd.d/";
constexpr std::string_view drbd_ending = ".res";

/// drbdadm drops such a resync-after from the rehearsal, which has only one resource.
bool follows_another_mirror(const Rehearsal& rehearsal) {
    const std::string own = rehearsal.look.program.argv.back() + "/";
    return std::ranges::any_of(rehearsal.look.files, [&](const NodeFile& file) {
        return std::ranges::any_of(lines(file.content), [&](std::string_view line) {
            const auto words = split(line);
            return words.size() == 2 && words[0] == "resync-after" && !words[1].starts_with(own);
        });
    });
}

} // namespace

Step ask_for_differences(const std::string& node) {
    return {.node = node,
            .what = "compare DRBD with its files",
            .program = {.argv = drbdadm::command({"--dry-run", "adjust", "all"}), .input = {}}};
}

std::vector<Rehearsal>
rehearsals(const NodeReport& report, const std::string& node, bool all,
           const std::function<const NodeFile*(const std::string&)>& wanted) {
    std::vector<Rehearsal> rehearsals;
    for (const MirrorReport& mirror : report.mirrors) {
        const std::string path = fmt::format("{}{}{}", drbd_folder, mirror.name, drbd_ending);
        const NodeFile* content = wanted(path);
        const bool is_new = std::find(report.differing.begin(), report.differing.end(), path) !=
                            report.differing.end();
        if (content == nullptr || mirror.copy == Copy::not_configured || !(all || is_new)) {
            continue; // not configured: nothing of it runs here
        }
        const std::string file = fmt::format("/run/twinsite-new-{}.conf", mirror.name);
        rehearsals.push_back(
            {{.node = node,
              .what = "preview the changes to " + mirror.name,
              .program = {.argv = drbdadm::command(
                              {"--config-file", file, "--dry-run", "adjust", mirror.name}),
                          .input = {}},
              .files = {{.path = file,
                         .content =
                             "include \"/etc/drbd.d/global_common.conf\";\n" + content->content,
                         .mode = 0600}}},
             is_new});
    }
    return rehearsals;
}

Status judge_rehearsal(const Rehearsal& rehearsal, const process::Output& output,
                       std::vector<Step>& steps) {
    const std::string& node = rehearsal.look.node;
    const std::string& name = rehearsal.look.program.argv.back();
    if (!output.ok()) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("{}: drbdadm rejects the new configuration of {}: {}", node, name,
                                printable(output.error_text(), 200)));
    }
    constexpr std::array<std::string_view, 4> harmless{"disk-options", "net-options",
                                                       "resource-options", "peer-device-options"};
    bool changes = rehearsal.is_new && follows_another_mirror(rehearsal);
    for (const std::string_view line : lines(output.out)) {
        const auto words = split(line);
        if (words.size() < 2) {
            continue;
        }
        if (words[1] == "new-resource") {
            return {}; // it does not run here: its next start reads the file
        }
        if (words[1] == "new-minor" && rehearsal.is_new) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} has a new volume that does not exist on {} yet: run "
                                    "\"twinsite deploy --yes\" to create it",
                                    name, node));
        }
        if (std::find(harmless.begin(), harmless.end(), words[1]) == harmless.end()) {
            if (!rehearsal.is_new) {
                return {}; // a disk or a connection is away, and the file has no part in it
            }
            return fail(
                ErrorKind::conflict,
                fmt::format("the new configuration of {} would interrupt the mirror on {} ({}): "
                            "stop its VMs and run \"pcs resource disable mirror_{}-clone\" first",
                            name, node, printable(words[1]), name));
        }
        changes = true;
    }
    if (changes) {
        steps.push_back({.node = node,
                         .what = "apply the new DRBD options of " + name,
                         .program = {.argv = drbdadm::command({"adjust", name}), .input = {}}});
    }
    return {};
}

bool is_in_force(std::string_view in_force, std::string_view wanted) {
    const auto running = settings_in_force(in_force);
    const auto settings = settings_in(wanted);
    const bool has_removed_node = std::ranges::any_of(running, [&](const auto& setting) {
        const std::string& key = setting.first;
        return key.starts_with("node ") && key.ends_with(".nodeid") && !setting.second.empty() &&
               !settings.contains(key);
    });
    return !has_removed_node &&
           std::all_of(settings.begin(), settings.end(), [&](const auto& setting) {
               const auto& [key, value] = setting;
               if (!key.starts_with("totem.") && !key.starts_with("quorum.") &&
                   !key.starts_with("node ")) {
                   return true; // sections within sections have other names there
               }
               const auto found = running.find(key);
               return found != running.end() && found->second == value;
           });
}

std::string why_not_reloadable(std::string_view old, std::string_view wanted) {
    constexpr std::array<std::string_view, 7> only_at_start{
        "totem.version",     "totem.cluster_name", "totem.transport", "totem.crypto_cipher",
        "totem.crypto_hash", "totem.secauth",      "totem.ip_version"};
    const auto before = settings_in(old);
    const auto after = settings_in(wanted);
    for (const auto& [key, value] : before) {
        const auto now = after.find(key);
        const bool is_node = key.starts_with("node ");
        const bool fixed = is_node || std::find(only_at_start.begin(), only_at_start.end(), key) !=
                                          only_at_start.end();
        // A node that goes takes all of its lines with it.
        const bool gone = is_node && !after.contains(key.substr(0, key.find('.')) + ".nodeid");
        if (fixed && !gone && (now == after.end() || now->second != value)) {
            return fmt::format(
                "corosync.conf changes {} from \"{}\" to \"{}\", which Corosync reads only at "
                "startup; no file was written. Set maintenance-mode=true, stop Pacemaker and "
                "Corosync on all nodes, run \"twinsite sync --yes\", start them again, and set "
                "maintenance-mode=false",
                key, printable(value), now == after.end() ? "" : printable(now->second));
        }
    }
    return {};
}

} // namespace twinsite::deploy
