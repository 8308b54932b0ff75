// `volume export` and `volume unexport`.
#include "lib/operations/exports/client_settings.hpp"
#include "lib/operations/provision/stages.hpp"

#include <twinsite/base/error_code.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/scsi_identity.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/value_rules.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/disks/unused.hpp>
#include <twinsite/operations/exports.hpp>
#include <twinsite/operations/kept_hosts.hpp>
#include <twinsite/operations/prediction.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <random>

namespace twinsite::operations {

namespace {

constexpr std::size_t shortest_windows_chap_password = 12;
constexpr std::size_t longest_windows_chap_password = 16;

std::string generate_chap_password() {
    // Without N, because LIO ignores a password that begins with NULL.
    constexpr std::string_view alphabet =
        "abcdefghijkmnopqrstuvwxyzABCDEFGHJKLMPQRSTUVWXYZ23456789";
    std::random_device random;
    std::uniform_int_distribution<std::size_t> index(0, alphabet.size() - 1);
    std::string password(longest_windows_chap_password, ' ');
    std::ranges::generate(password, [&] { return alphabet[index(random)]; });
    return password;
}

std::string generated_chap_file(const Environment& env, const site::Lun& lun,
                                const std::string& initiator) {
    return env.path(fmt::format("/etc/twinsite/chap/{}-{:.13}.secret", lun.name,
                                scsi::derived_serial(to_lower(initiator), 0)));
}

/// iSCSI names are case-insensitive.
auto find_export_client(std::vector<site::Client>& clients, const std::string& initiator) {
    return std::ranges::find(clients, to_lower(initiator),
                             [](const site::Client& each) { return to_lower(each.initiator); });
}

Edit setting_clients(const site::Lun& lun, const std::vector<site::Client>& clients) {
    if (clients == lun.target.clients) {
        return unchanged;
    }
    Json list = Json::array();
    for (const site::Client& client : clients) {
        list.push_back({{"initiator", client.initiator},
                        {"volumes", client.volumes},
                        {"chap_user", client.chap_user},
                        {"chap_secret_file", client.chap_secret_file}});
    }
    const std::vector<std::string> path{"luns", lun.name, "target", "clients"};
    return clients.empty() ? removing(path) : setting(path, list.dump());
}

Status check_exportable(Environment& env, const site::Topology& topology, const NamedDisk& disk,
                        const ExportVolumeRequest& request) {
    const site::Lun& lun = *disk.lun;
    if (!site::capabilities_of(lun).iscsi) {
        return fail(ErrorKind::conflict, lun.name + " has no iSCSI target");
    }
    if (!lun.has_grants() || !lun.target.grant_enforce) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} does not enforce grants, so a client could also reach its "
                                "other volumes; enable them first (see grants.md)",
                                lun.name));
    }
    TRY(check_not_grant_volume(disk));
    if (std::ranges::count(lun.target.external_volumes, disk.volume->name) > 0) {
        return fail(ErrorKind::conflict, request.name +
                                             " is open to all listed initiators; remove it from "
                                             "\"external_volumes\" first");
    }
    bool exported = false;
    for (const site::Client& other : lun.target.clients) {
        const bool has_it = std::ranges::count(other.volumes, disk.volume->name) > 0;
        exported |= has_it;
        if (has_it && to_lower(other.initiator) != to_lower(request.initiator)) {
            env.reporter.warning(fmt::format(
                "warning: {} can also write to {}; the clients must coordinate their access",
                other.initiator, request.name));
        }
    }
    return exported ? Status() : prove_unused(env, topology, {disk});
}

/// Returns the client's entry in CLIENTS.
Result<site::Client> admit_export_client(const Environment& env, std::vector<site::Client>& clients,
                                         const NamedDisk& disk,
                                         const ExportVolumeRequest& request) {
    TRY(value_rules::initiator_name(request.initiator));
    auto client = find_export_client(clients, request.initiator);
    if (client == clients.end()) {
        client = clients.insert(client, {request.initiator,
                                         {},
                                         request.initiator,
                                         generated_chap_file(env, *disk.lun, request.initiator)});
    }
    if (std::ranges::count(client->volumes, disk.volume->name) == 0) {
        client->volumes.push_back(disk.volume->name);
    }
    if (!request.chap_user.empty()) {
        TRY(value_rules::chap_user(request.chap_user));
        client->chap_user = request.chap_user;
    }
    if (!request.chap_secret_file.empty()) {
        client->chap_secret_file =
            std::filesystem::absolute(request.chap_secret_file).lexically_normal();
    }
    if (one_line(client->chap_secret_file) != client->chap_secret_file) {
        return fail(ErrorKind::invalid_config, "the file name contains unprintable characters");
    }
    return *client;
}

/// The file to create, if any. A password that a client may be using is never generated again.
Result<PendingFiles> missing_chap_secret(const site::Lun& lun, const site::Client& client,
                                         const ExportVolumeRequest& request) {
    const auto password = read_secret_file(client.chap_secret_file);
    if (!password) {
        const bool is_new =
            std::ranges::count(lun.target.clients, client.initiator, &site::Client::initiator) == 0;
        if (is_new && request.chap_secret_file.empty() &&
            password.error().kind == ErrorKind::not_found) {
            return PendingFiles{{client.chap_secret_file, generate_chap_password() + "\n"}};
        }
        return fail(password.error().in("cannot read the CHAP password"));
    }
    TRY(value_rules::chap_password(*password));
    if (request.client == "windows" && (password->size() < shortest_windows_chap_password ||
                                        password->size() > longest_windows_chap_password)) {
        return fail(ErrorKind::invalid_config,
                    "Windows requires a CHAP password of 12 to 16 characters");
    }
    return PendingFiles();
}

Edit keeping_reservations(Environment& env, const NamedDisk& disk) {
    auto volumes = disk.lun->target.reservation_volumes;
    if (std::ranges::count(volumes, disk.volume->name) > 0) {
        return unchanged;
    }
    env.reporter.note(fmt::format("The target of {} restarts, which pauses I/O like a LUN move.",
                                  disk.lun->name));
    volumes.push_back(disk.volume->name);
    return setting({"luns", disk.lun->name, "target", "reservation_volumes"}, Json(volumes).dump());
}

/// Of the anti-affinity rule for the VMs that share DISK.
std::string sharing_rule_name(const NamedDisk& disk) {
    return fmt::format("{}{:.50}-{}", sharing_rule_prefix, disk.lun->name, disk.volume->number);
}

Result<Edit> separating_sharer(const site::Topology& topology, const NamedDisk& disk,
                               const std::string& name) {
    if (name.empty()) {
        return unchanged;
    }
    const site::Vm* vm = TRY(find_vm(topology, name));
    const std::string key = sharing_rule_name(disk);
    const auto rule = std::ranges::find(topology.anti_affinity, key, &site::AntiAffinity::name);
    if (rule == topology.anti_affinity.end()) {
        return setting({"anti_affinity", key},
                       fmt::format(R"({{"vms": ["{}"], "strict": true}})", vm->name));
    }
    auto members = rule->vms;
    if (std::ranges::count(members, name) > 0) {
        return unchanged;
    }
    members.push_back(name);
    return setting({"anti_affinity", key, "vms"}, Json(members).dump());
}

/// The password reaches the nodes before the target needs it.
Result<Plan> plan_export_change(Environment& env, const site::Topology& before, const Edit& edit,
                                const PendingFiles& secrets) {
    const EditedTopology after = TRY(or_bad_request(edit_topology(env, edit)));
    const Prediction prediction = TRY(predict(env, after.topology));
    Plan result;
    if (after.topology == before && prediction.changes.empty() && !env.checkpoint.resumed) {
        return result;
    }
    for (const auto& [path, content] : secrets) {
        add_commands(result, env,
                     {{env.node,
                       "generate a CHAP password",
                       {},
                       {{path, content, 0600, {}, deploy::Origin::copied}}}});
    }
    result.add(commit_step(env, "update the topology", edit));
    result.append(plan_distribution(env, after, secrets));
    if (!env.options.yes) {
        report_prediction(env, prediction);
    }
    result.add(apply_step(env, after.topology, env.options.allow_restarts));
    if (!prediction.interruptions.empty() && !env.options.allow_restarts) {
        result.refusal = conflict(ErrorCode::restarts_not_allowed,
                                  fmt::format("the change would interrupt a resource ({}); add "
                                              "--allow-restarts to proceed",
                                              site::to_text(prediction.interruptions.front())));
    }
    return result;
}

/// Only a generated one, and only if no client in AFTER has it.
void plan_chap_secret_removal(Plan& steps, Environment& env, const site::Topology& after,
                              const std::string& file) {
    for (const site::Lun& lun : after.luns) {
        if (std::ranges::count(lun.target.clients, file, &site::Client::chap_secret_file) > 0) {
            return;
        }
    }
    for (const site::Node& node : after.members()) {
        add_commands(
            steps, env,
            {{node.name, "delete the generated CHAP password", {{"rm", "-f", "--", file}, {}}}});
    }
}

} // namespace

Result<Plan> plan(Environment& env, const ExportVolumeRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    const NamedDisk disk = TRY(find_disk(topology, request.name));
    auto clients = disk.lun->target.clients;
    const site::Client client =
        TRY(or_bad_request(admit_export_client(env, clients, disk, request)));
    TRY(check_exportable(env, topology, disk, request));
    const Json settings = TRY(or_bad_request(client_settings(disk, client, request.client)));
    const auto secrets = TRY(or_bad_request(missing_chap_secret(*disk.lun, client, request)));
    const Edit separate = TRY(separating_sharer(topology, disk, request.vm));
    const Edit edit =
        in_sequence({setting_clients(*disk.lun, clients), separate,
                     request.reservations ? keeping_reservations(env, disk) : Edit(unchanged)});
    Plan result = TRY(plan_export_change(env, topology, edit, secrets));
    const auto print = [&env, settings] {
        env.reporter.result("export", settings);
        env.reporter.note(std::string(trim(settings.at("settings").get<std::string>())));
        return Status();
    };
    if (result.steps.empty()) { // without --yes, no step would run
        TRY(print());
        return result;
    }
    result.add({.name = "print the client's settings",
                .effect = Effect::none,
                .run = print,
                .quiet = true});
    return result;
}

Result<Plan> plan(Environment& env, const UnexportVolumeRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    const NamedDisk disk = TRY(find_disk(topology, request.name));
    auto clients = disk.lun->target.clients;
    const auto client = find_export_client(clients, request.initiator);
    const bool exported =
        client != clients.end() && std::erase(client->volumes, disk.volume->name) > 0;
    if (!exported && !is_continued(env, true)) {
        return bad_request(fmt::format("{} is not exported to {}", request.name,
                                       printable(request.initiator, 223)));
    }
    std::erase_if(clients, [](const site::Client& each) { return each.volumes.empty(); });
    Edit edit = setting_clients(*disk.lun, clients);
    site::Lun remaining = *disk.lun;
    remaining.target.clients = clients;
    if (const std::string rule = sharing_rule_name(disk);
        remaining.client_of(*disk.volume) == nullptr &&
        std::ranges::count(topology.anti_affinity, rule, &site::AntiAffinity::name) > 0) {
        edit = keeping_hosts(env, in_sequence({edit, removing({"anti_affinity", rule})}));
    }
    if (std::ranges::count(disk.lun->target.reservation_volumes, disk.volume->name) > 0) {
        env.reporter.warning("warning: if this client holds the reservation, it is released and "
                             "preempted members can write again");
    }
    Plan result = finish_removal(env);
    if (exported) {
        result = TRY(plan_removal(env, topology, edit));
        result.steps.front().name =
            fmt::format("revoke the access of {} to {}", request.initiator, request.name);
    }
    const EditedTopology after = TRY(edit_topology(env, edit));
    plan_chap_secret_removal(result, env, after.topology,
                             generated_chap_file(env, *disk.lun, request.initiator));
    return result;
}

} // namespace twinsite::operations
