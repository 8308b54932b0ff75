// The layout of --help: commands grouped by task, each with an example.
#include "cli/help.hpp"

#include "cli/frontend/aliases.hpp"

#include <twinsite/base/table.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

namespace twinsite::cli {

namespace {

struct HelpEntry {
    std::string_view task{};
    std::string_view command{};
    std::string_view example{}; ///< what follows the command
};

constexpr std::string_view task_setup = "Set up a cluster";
constexpr std::string_view task_inspect = "Inspect and predict";
constexpr std::string_view task_guests = "Manage VMs and storage";
constexpr std::string_view task_configure = "Change the configuration";
constexpr std::string_view task_hosts = "Maintain nodes";
constexpr std::string_view task_backup = "Back up and restore";
constexpr std::string_view task_recover = "Recover from a failure";

// In the order of --help. Every command needs a row, and may have several.
constexpr auto help_entries = std::to_array<HelpEntry>({
    {task_setup, "init",
     "--site rz1=rz1-a,rz1-b --site rz2=rz2-a,rz2-b \\\n"
     "        --pdu rz1=10.77.1.31 --pdu rz2=10.77.1.32 \\\n"
     "        --outlet rz1-a=1,2 --outlet rz1-b=3,4 \\\n"
     "        --outlet rz2-a=1,2 --outlet rz2-b=3,4 \\\n"
     "        --fence-user fencer --fence-secret-file /root/pdu.secret \\\n"
     "        --lun-ip rz1=10.77.2.101 --lun-ip rz2=10.77.2.102"},
    {task_setup, "init",
     "--site rz1=rz1-a --site rz2=rz2-a \\\n"
     "        --witness witness.example.com \\\n"
     "        --lun-ip rz1=10.77.2.101 --lun-ip rz2=10.77.2.102"},
    {task_setup, "import", "--site rz1=rz1-a,rz1-b --site rz2=rz2-a,rz2-b"},
    {task_setup, "deploy", "--yes"},
    {task_setup, "witness add", "witness.example.com --yes"},
    {task_setup, "alert test", "--all-nodes"},
    {task_inspect, "status", "--nodes"},
    {task_inspect, "history", "--since 12h"},
    {task_inspect, "inventory", "--csv"},
    {task_inspect, "check", "--live"},
    {task_inspect, "explain", "mirror-degraded"},
    {task_inspect, "whatif", "--fail site:rz1"},
    {task_inspect, "rehearse", "topology.json --report report.html"},
    {task_guests, "vm list", "--guests"},
    {task_guests, "vm show", "web"},
    {task_guests, "vm load", "web"},
    {task_guests, "vm start", "web --yes"},
    {task_guests, "vm stop", "web db --timeout 600 --yes"},
    {task_guests, "vm restart", "web --yes"},
    {task_guests, "vm migrate", "web --to rz1-b --yes"},
    {task_guests, "vm console", "web"},
    {task_guests, "vm add",
     "db --site rz1 --memory 4G --cpus 2 --disk-size 20G \\\n"
     "        --bridge br0 --image debian.qcow2 --ssh-key id_ed25519.pub --yes"},
    {task_guests, "vm add", "web --config web.xml --lun red/web --yes"},
    {task_guests, "vm set", "db --memory 8G --cpus 4 --add-disk 100G --yes"},
    {task_guests, "vm set", "db --cdrom tools.iso --yes"},
    {task_guests, "vm tag", "web db --add production --yes"},
    {task_guests, "vm import", "erp erp.ova --site rz1 --network \"VM Network=br0\" --yes"},
    {task_guests, "vm fix", "web --yes"},
    {task_guests, "vm remove", "web --confirm web --yes"},
    {task_guests, "clone", "debian web --ssh-key id_ed25519.pub --yes"},
    {task_guests, "move", "vm web --to rz2 --with-lun --yes"},
    {task_guests, "move", "disk web:vda --to blue/web --yes"},
    {task_guests, "balance", "--yes"},
    {task_guests, "network list", ""},
    {task_guests, "network add", "dmz --bridge br0 --vlan 20 --yes"},
    {task_guests, "network remove", "dmz --yes"},
    {task_guests, "lun list", ""},
    {task_guests, "lun add", "green --home rz1 --size 32G --ip 10.77.2.103 --yes"},
    {task_guests, "lun grow", "green --size 64G --yes"},
    {task_guests, "lun remove", "green --confirm green --yes"},
    {task_guests, "volume list", "--usage"},
    {task_guests, "volume add", "red/web --size 20G --yes"},
    {task_guests, "volume grow", "red/web --size 40G --yes"},
    {task_guests, "volume export", "red/db --initiator iqn.2026-11.com.example:db --yes"},
    {task_guests, "volume unexport", "red/db --initiator iqn.2026-11.com.example:db --yes"},
    {task_guests, "volume remove", "red/web --confirm red/web --yes"},
    {task_configure, "plan", "--topology new.json"},
    {task_configure, "apply", "--yes --wait 600"},
    {task_configure, "sync", "--yes"},
    {task_configure, "render", "--format pcs"},
    {task_hosts, "drain", "node rz1-b --yes --wait 600"},
    {task_hosts, "undrain", "node rz1-b --yes"},
    {task_hosts, "maintain", "--reboot --nodes rz2-a,rz2-b --yes"},
    {task_hosts, "shutdown", "site rz2 --yes"},
    {task_hosts, "startup", "all --yes"},
    {task_hosts, "ups", "ups@192.0.2.5 --dry-run"},
    {task_hosts, "node list", "--pools"},
    {task_hosts, "node add",
     "rz1-c like=rz1-b addr=10.77.1.13 outlet=pdu-rz1:5 \\\n"
     "        rz2-c like=rz2-b addr=10.77.1.23 outlet=pdu-rz2:5 --yes"},
    {task_hosts, "node replace", "rz2-a --yes"},
    {task_hosts, "node remove", "rz1-c rz2-c --confirm rz1-c,rz2-c --yes"},
    {task_hosts, "certificate list", ""},
    {task_hosts, "certificate renew", "--yes"},
    {task_backup, "snapshot create", "web before-upgrade"},
    {task_backup, "snapshot list", "web"},
    {task_backup, "snapshot rollback", "web before-upgrade --yes"},
    {task_backup, "snapshot remove", "web before-upgrade --yes"},
    {task_backup, "backup", "web --to /srv/backup --keep 7"},
    {task_backup, "restore", "--from /srv/backup --list"},
    {task_backup, "restore", "web --from /srv/backup --yes"},
    {task_backup, "restore", "web --from /srv/backup --as web-old --yes"},
    {task_backup, "restore", "web --from /srv/backup --test"},
    {task_backup, "restore", "web --from /srv/backup --mount /mnt/web"},
    {task_backup, "restore", "vm:web --from /srv/backup --to ./web.qcow2 --yes"},
    {task_recover, "go-live", "rz2"},
    {task_recover, "go-live", "--without rz1-a"},
    {task_recover, "resolve", "red --keep rz1"},
    {task_recover, "grant list", "red"},
    {task_recover, "grant recover", "red --yes"},
    {task_recover, "grant acquire", "/etc/twinsite/vm/web.xml --to /run/web.xml --yes"},
    {task_recover, "reservation reset", "red --yes"},
    {task_recover, "report", "--since 2h /var/tmp"},
});

constexpr std::size_t help_width = 80;

bool entry_belongs_to(const HelpEntry& entry, const std::string& command) {
    return entry.command == command || entry.command.starts_with(command + " ");
}

/// ": a, b" if OPTION takes one of a set of words, and its description does not name them all.
std::string unmentioned_choices(const CLI::Option& option) {
    const auto choices = choices_of(option);
    const bool mentioned = std::ranges::all_of(choices, [&](const std::string& choice) {
        return option.get_description().find(choice) != std::string::npos;
    });
    return mentioned ? "" : ": " + join(choices, ", ");
}

std::string help_row(const std::string& term, const std::string& text, std::size_t column) {
    std::string row = "  " + term;
    const std::string body = wrapped(text, help_width - column);
    bool fits = row.size() + 2 <= column;
    for (const std::string_view line : lines(body)) {
        row += fits ? std::string(column - row.size(), ' ') : "\n" + std::string(column, ' ');
        row += line;
        fits = false;
    }
    return row + "\n";
}

std::string option_help(const CLI::Option& option) {
    constexpr std::size_t column = 26;
    std::string term = option.get_name();
    std::string text = option.get_description();
    if (option.nonpositional() && option.get_items_expected_max() > 0) {
        text += unmentioned_choices(option);
        term += " " + value_placeholder(option);
        if (option.get_required()) {
            text += " (required)";
        } else if (!option.get_default_str().empty()) {
            text += fmt::format(" (default: {})", option.get_default_str());
        }
    }
    for (const std::string& letter : option.get_snames()) {
        text += fmt::format(" (also -{})", letter);
    }
    for (const std::string& alias : option.get_lnames()) {
        text += alias == option.get_lnames().front() ? "" : fmt::format(" (also --{})", alias);
    }
    return help_row(term, text, column);
}

const HelpEntry* entry_of(const CLI::App* command) {
    return std::ranges::find_if(help_entries, [path = command_path(*command)](const auto& each) {
        return entry_belongs_to(each, path);
    });
}

std::string commands_help(const CLI::App& app) {
    constexpr std::size_t column = 15;
    std::string text;
    std::string_view heading;
    for (const CLI::App* command : listed_commands(app)) {
        const auto* entry = entry_of(command);
        const std::string_view task =
            app.get_parent() == nullptr && entry != help_entries.end() ? entry->task : "Commands";
        if (task != heading) {
            text += fmt::format("\n{}:\n", task);
            heading = task;
        }
        text += help_row(command->get_name(), command->get_description(), column);
    }
    return text;
}

std::string examples_help(const std::string& command) {
    std::string text;
    for (const HelpEntry& entry : help_entries) {
        if (entry_belongs_to(entry, command)) {
            text += fmt::format("    twinsite {}{}{}\n", entry.command,
                                entry.example.empty() ? "" : " ", entry.example);
        }
    }
    return text;
}

std::string help_section(std::string_view heading, const std::string& body) {
    return body.empty() ? body : fmt::format("\n{}:\n{}", heading, body);
}

} // namespace

std::string command_path(const CLI::App& command) {
    std::vector<std::string> names;
    for (const CLI::App* each = &command; each->get_parent() != nullptr;
         each = each->get_parent()) {
        names.insert(names.begin(), each->get_name());
    }
    return join(names, " ");
}

std::string value_placeholder(const CLI::Option& option) {
    const std::string described = option.get_type_name();
    const std::string type = described.substr(0, described.find(':'));
    const bool number = type == "INT" || type == "UINT" || type == "FLOAT";
    if (!number && type != "TEXT") {
        // A placeholder such as NODE:DEVICE may contain a colon; validators have spaces or braces.
        return described.find_first_of(" {") == std::string::npos ? described : type;
    }
    static const std::map<std::string_view, std::string> placeholders{
        {"FILE", "topology cib corosync config events file image report"},
        {"DIR", "dir"},
        {"PATH", "drbd"},
        {"FORMAT", "format output"},
        {"VERSION", "for"},
        {"ADDRESS", "ip"},
        {"NODE:DEVICE", "disk"},
        {"SITE", "home keep site"},
        {"NAME", "attribute bridge confirm first like lun node policy user"},
        {"NAME,...", "nodes without"},
        {"TARGET", "to"},
        {"SOURCE", "from"},
        {"VM", "vm"},
        {"FAILURE", "fail"},
        {"COMMAND", "each"}};
    const std::string name = option.get_name();
    const std::string last_word = name.substr(name.rfind('-') + 1);
    if (number) {
        return last_word == "wait" ? "SECONDS" : "N";
    }
    for (const auto& [placeholder, words] : placeholders) {
        if (std::ranges::count(split(words), last_word) > 0) {
            return std::string(placeholder);
        }
    }
    return "VALUE";
}

std::vector<std::string> choices_of(const CLI::Option& option) {
    const std::string type = option.get_type_name();
    return split(type.substr(std::min(type.find('{'), type.size())), "{,}");
}

std::vector<const CLI::App*> listed_commands(const CLI::App& app) {
    auto commands =
        app.get_subcommands([](const CLI::App* each) { return !each->get_group().empty(); });
    std::ranges::stable_sort(commands, {}, entry_of);
    return commands;
}

std::string help_text(const CLI::App& command) {
    const std::string path = command_path(command);
    const std::string commands = commands_help(command) + help_section("Also", aliases_help(path));
    std::string usage = fmt::format("Usage: twinsite{}{}{}", path.empty() ? "" : " ", path,
                                    commands.empty() ? "" : " COMMAND");
    std::string arguments;
    std::string options;
    for (const CLI::Option* option : command.get_options()) {
        if (option->get_group().empty()) {
            continue;
        }
        (option->nonpositional() ? options : arguments) += option_help(*option);
        if (!option->nonpositional()) {
            const std::string name =
                option->get_name() + (option->get_items_expected_max() > 1 ? "..." : "");
            usage += option->get_required() ? " " + name : fmt::format(" [{}]", name);
        }
    }
    const std::string footer = command.get_footer();
    return fmt::format("{}\n\n{} [OPTIONS]\n{}{}{}{}{}",
                       wrapped(command.get_description(), help_width), usage, commands,
                       help_section("Arguments", arguments), help_section("Options", options),
                       help_section("Examples", examples_help(path)),
                       footer.empty() ? footer : fmt::format("\n{}\n", footer));
}

} // namespace twinsite::cli
