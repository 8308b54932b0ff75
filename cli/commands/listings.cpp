// `list` below `vm`, `lun`, `volume` and `node`; `vm show` and `vm load`.
#include "cli/frontend/output.hpp"

#include <twinsite/base/table.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/guest_load.hpp>
#include <twinsite/operations/listings.hpp>
#include <twinsite/operations/load_history.hpp>
#include <twinsite/operations/networks.hpp>
#include <twinsite/site/hardware.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

/// Headings with their JSON keys.
using ListedFields = std::vector<std::pair<const char*, std::string>>;

/// "" for a value that is empty or unknown.
std::string listed_text(const Json& value, const std::string& key) {
    if (value.is_structured()) {
        std::vector<std::string> parts;
        for (const Json& part : value) {
            parts.push_back(listed_text(part, ""));
        }
        return join(parts, value.is_array() ? ", " : ": ");
    }
    if (!value.is_number()) {
        return value.is_string() ? one_line(value.get<std::string>()) : "";
    }
    const auto number = value.get<std::int64_t>();
    if (key == "time" || key == "on_node_since" || key.starts_with("last_")) {
        return local_time(number);
    }
    if (key.ends_with("_mib")) {
        return number > 0 && number % 1024 == 0 ? fmt::format("{} GiB", number / 1024)
                                                : fmt::format("{} MiB", number);
    }
    return value.is_number_float() ? fmt::format("{:.2f}", value.get<double>())
                                   : std::to_string(number);
}

Cell listed_cell(const Json& entry, const std::string& key) {
    Cell cell{entry.contains(key) ? listed_text(entry[key], key) : ""};
    if (key == "state" && cell.text != "stopped") {
        cell.tone = cell.text == "running" || cell.text == "online" ? Tone::good : Tone::warning;
    }
    return cell;
}

void print_listed_rows(const Context& context, const std::vector<Row>& rows) {
    fmt::print("{}\n", join(table_lines(rows, context.colour), "\n"));
}

/// Optional columns come last, and appear only if some entry has a value.
Exit print_listing(const Context& context, const Json& document, const char* member,
                   ListedFields columns, const ListedFields& optional = {}) {
    if (context.json) {
        print_json(document);
        return Exit::fine;
    }
    const Json& entries = document[member];
    std::ranges::copy_if(optional, std::back_inserter(columns), [&](const auto& column) {
        return std::any_of(entries.begin(), entries.end(), [&](const Json& entry) {
            return !listed_cell(entry, column.second).text.empty();
        });
    });
    std::vector<Row> rows(entries.size() + 1);
    for (const auto& [heading, key] : columns) {
        rows.front().push_back({heading});
        for (std::size_t i = 0; i < entries.size(); ++i) {
            Cell cell = listed_cell(entries[i], key);
            rows[i + 1].push_back(cell.text.empty() ? Cell{"-"} : std::move(cell));
        }
    }
    print_listed_rows(context, rows);
    if (const std::string nodes = listed_cell(document, "unreachable").text; !nodes.empty()) {
        fmt::print(stderr, "twinsite: no data from {}\n", nodes);
    }
    return Exit::fine;
}

Exit print_vm_fields(const Context& context, const Json& vm, const ListedFields& fields) {
    if (context.json) {
        print_json(vm);
        return Exit::fine;
    }
    std::vector<Row> rows;
    for (const auto& [label, key] : fields) {
        if (const Cell cell = listed_cell(vm, key); !cell.text.empty()) {
            rows.push_back({{fmt::format("{}:", label)}, cell});
        }
    }
    const auto text = [](const Json& item, const char* key) { return listed_cell(item, key).text; };
    for (const Json& item : vm.value("hardware", Json())) {
        if (!text(item, "device").empty()) {
            rows.push_back({{"Device:"},
                            {fmt::format("{} {}: {}", text(item, "kind"), text(item, "device"),
                                         text(item, "value"))}});
        }
    }
    for (const Json& item : vm.value("pending", Json())) {
        const site::HardwareChange change{text(item, "kind"), text(item, "device"),
                                          text(item, "from"), text(item, "to")};
        rows.push_back({{"Restart pending:"}, {site::to_text(change), Tone::warning}});
    }
    print_listed_rows(context, rows);
    return Exit::fine;
}

void declare_vm_show(Command& command) {
    auto& name = command.values<std::string>();
    command.options = {{.names = "NAME", .target = &name, .help = "The VM", .required = true}};
    command.action = [&name](Context& context) -> Result<Exit> {
        const Json vm = TRY(operations::vm_details(context.env, name));
        return print_vm_fields(context, vm,
                               {{"Name", "name"},
                                {"State", "state"},
                                {"Problem", "problem"},
                                {"Host", "node"},
                                {"Since", "on_node_since"},
                                {"Addresses", "addresses"},
                                {"Tags", "tags"},
                                {"Home site", "home"},
                                {"Preferred host", "host"},
                                {"Allowed hosts", "allowed_hosts"},
                                {"Anti-affinity", "anti_affinity"},
                                {"Can migrate to", "migration_targets"},
                                {"On failure", "on_failure"},
                                {"On shutdown", "on_shutdown"},
                                {"Failed actions", "failures"},
                                {"Last backup", "last_backup"},
                                {"Last test restore", "last_restore_test"},
                                {"Last off-site backup", "last_offsite_backup"},
                                {"Domain XML", "config"},
                                {"Memory", "memory_mib"},
                                {"CPUs", "cpus"},
                                {"Volumes", "volumes"},
                                {"Consoles", "consoles"},
                                {"Not checked", "hardware_error"}});
    };
}

void declare_vm_load(Command& command) {
    auto& name = command.values<std::string>();
    bool& now = command.values<bool>();
    bool& minutes = command.values<bool>();
    command.options = {{.names = "NAME", .target = &name, .help = "The VM", .required = true},
                       {"--now", &now, "Show the running guest's counters instead"},
                       {.names = "--minutes",
                        .target = &minutes,
                        .help = "Show the last hour by the minute, with disk latency",
                        .excludes = {"--now"}}};
    command.action = [&name, &now, &minutes](Context& context) -> Result<Exit> {
        if (minutes) {
            return print_listing(context, TRY(operations::vm_load_minutes(context.env, name)),
                                 "minutes",
                                 {{"MINUTE", "time"},
                                  {"CPUS", "cpus"},
                                  {"MEMORY", "memory_mib"},
                                  {"DISK MiB/s", "disk_mib_s"},
                                  {"IOPS", "disk_iops"},
                                  {"LATENCY ms", "disk_latency_ms"},
                                  {"NETWORK MiB/s", "network_mib_s"}});
        }
        const Json load = TRY(now ? operations::vm_load_counters(context.env, name)
                                  : operations::vm_load_history(context.env, name));
        if (now) {
            return print_vm_fields(context, load,
                                   {{"Host", "node"},
                                    {"CPU seconds", "cpu_seconds"},
                                    {"Memory", "memory_mib"},
                                    {"Disk I/O", "disk_mib"},
                                    {"Network I/O", "network_mib"}});
        }
        return print_listing(context, load, "hours",
                             {{"HOUR", "time"},
                              {"CPUS", "cpus"},
                              {"MEMORY", "memory_mib"},
                              {"DISK MiB/s", "disk_mib_s"},
                              {"NETWORK MiB/s", "network_mib_s"}});
    };
}

Result<Exit> print_vm_listing(Context& context, bool guests) {
    Json vms = TRY(operations::vm_listing(context.env));
    TRY(guests ? operations::add_guest_load(context.env, vms) : Status());
    return print_listing(context, vms, "vms",
                         {{"NAME", "name"},
                          {"STATE", "state"},
                          {"HOST", "node"},
                          {"HOME", "home"},
                          {"MEMORY", "memory_mib"},
                          {"CPUS", "cpus"}},
                         {{"RESIDENT", "used_memory_mib"},
                          {"USED CPUS", "used_cpus"},
                          {"ADDRESSES", "addresses"},
                          {"TAGS", "tags"},
                          {"PROBLEM", "problem"}});
}

Result<Exit> print_lun_listing(Context& context) {
    const Json luns = TRY(operations::lun_listing(context.env));
    return print_listing(context, luns, "luns",
                         {{"NAME", "name"},
                          {"STATE", "state"},
                          {"NODE", "node"},
                          {"HOME", "home"},
                          {"ADDRESS", "addresses"},
                          {"SIZE", "size_mib"},
                          {"REPLICAS", "copies"}},
                         {{"PROBLEM", "problem"}});
}

void declare_volume_list(Command& command) {
    bool& usage = command.values<bool>();
    command.options = {{"--usage", &usage, "Query the allocated space over ssh"}};
    command.action = [&usage](Context& context) -> Result<Exit> {
        const Json volumes = TRY(operations::volume_listing(context.env, usage));
        return print_listing(
            context, volumes, "volumes",
            {{"NAME", "name"},
             {"NUMBER", "number"},
             {"DEVICE", "device"},
             {"ROLE", "role"},
             {"SIZE", "size_mib"}},
            {{"ALLOCATED", "allocated_mib"}, {"VMS", "vms"}, {"CLIENTS", "clients"}});
    };
}

void declare_node_list(Command& command) {
    bool& pools = command.values<bool>();
    command.options = {{"--pools", &pools, "Query the size and free space of the pools over ssh"}};
    command.action = [&pools](Context& context) -> Result<Exit> {
        const Json nodes = TRY(operations::node_listing(context.env, pools));
        return print_listing(context, nodes, "nodes",
                             {{"NAME", "name"},
                              {"STATE", "state"},
                              {"SITE", "site"},
                              {"ROLES", "roles"},
                              {"VMS", "vms"},
                              {"USED", "used_mib"},
                              {"MEMORY", "usable_mib"}},
                             {{"POOL", "pool"},
                              {"SIZE", "pool_size_mib"},
                              {"FREE", "pool_free_mib"},
                              {"PROBLEM", "pool_error"}});
    };
}

} // namespace

void add_listing_commands(Command& root) {
    Command& vm = root.command("vm", "");
    Command& list = vm.command("list", "List the VMs with their states and hosts");
    bool& guests = list.values<bool>();
    list.options = {{"--guests", &guests, "Query their addresses and current usage over ssh"}};
    list.action = [&guests](Context& context) { return print_vm_listing(context, guests); };
    declare_vm_show(vm.command("show", "Show a VM's state, hardware and pending changes"));
    declare_vm_load(vm.command("load", "Show a VM's hourly load during the last week"));
    root.command("lun", "").command("list", "List the LUNs and their replicas").action =
        print_lun_listing;
    declare_volume_list(
        root.command("volume", "").command("list", "List the volumes and their VMs"));
    root.command("network", "").command("list", "List the networks and their VMs").action =
        [](Context& context) -> Result<Exit> {
        return print_listing(context, TRY(operations::list_networks(context.env)), "networks",
                             {{"NAME", "name"},
                              {"BRIDGE", "bridge"},
                              {"UPLINK", "uplink"},
                              {"VLAN", "vlan"},
                              {"GUEST BRIDGE", "guest_bridge"},
                              {"VMS", "vms"}});
    };
    declare_node_list(root.command("node", "").command("list", "List the nodes and their memory"));
}

} // namespace twinsite::cli
