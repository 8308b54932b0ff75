// Who may include whom. A new arrow is a decision: add it here, and say why in the commit.
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite {
namespace {

namespace fs = std::filesystem;
using Names = std::vector<std::string_view>;

/// The library and whose public headers it includes besides its own.
const std::map<std::string_view, Names> libraries{
    {"base", {}},
    {"log", {"base"}},
    {"process", {"base", "log"}},
    {"xml", {"base"}},
    {"domain", {"base"}},
    {"initiator", {"base"}},
    {"attrd", {"base", "process"}},
    {"daemon", {"base"}},
    {"block", {"base", "process"}},
    {"quorum", {"base", "site"}},
    {"network", {"base"}},
    {"http", {"base"}},
    {"power", {"base", "http"}},
    {"arbiter", {"base"}},
    {"witness", {"arbiter", "base", "http"}},
    {"probe", {"base", "process"}},
    {"hypervisor", {"base", "domain", "initiator", "probe", "process", "xml"}},
    {"datastore", {"base", "process"}},
    {"target", {"base", "block", "initiator", "log", "process"}},
    {"mirror", {"arbiter", "attrd", "base", "block", "log", "process", "quorum"}},
    {"site", {"base", "domain"}},
    {"config", {"base", "site"}},
    {"cluster", {"base", "process", "site", "xml"}},
    {"deploy", {"base", "block", "domain", "mirror", "multipath", "process", "site"}},
    {"backup", {"base", "deploy", "site"}},
    {"grant", {"base", "domain", "initiator", "log", "xml"}},
    {"multipath", {"attrd", "base", "grant", "hypervisor", "initiator", "log", "probe", "process"}},
    {"guard", {"attrd", "base", "hypervisor", "process", "xml"}},
    {"firmware", {"base", "domain", "initiator", "log", "xml"}},
    {"alerts", {"base", "process", "xml"}},
    {"vmware", {"base", "site", "xml"}},
    {"operations",
     {"alerts", "arbiter", "attrd", "backup", "base", "block", "cluster", "config", "firmware",
      "deploy", "domain", "grant", "mirror", "multipath", "power", "process", "quorum", "site",
      "vmware"}},
};

/// The folders of lib/site, and whose headers each includes besides its own.
const std::map<std::string_view, Names> site_folders{
    {"model", {}},
    {"render", {"model"}},
    {"predict", {"model"}},
    {"status", {"model"}},
    {"check", {"model", "predict", "render", "status"}},
    {"change", {"model", "check", "predict", "status"}},
    {"importing", {"model", "render"}},
    {"survey", {"model", "check", "importing"}},
};

/// The public headers of each of these folders: include/twinsite/site has them side by side.
const std::map<std::string_view, Names> site_headers{
    {"model",
     {"absence",
      "action_history",
      "backup_schedule",
      "cib_values",
      "corosync_text",
      "datastore",
      "domain",
      "finding",
      "firmware_state",
      "hardware",
      "host_capabilities",
      "ids",
      "lease",
      "load",
      "lun_size",
      "pool_layout",
      "manual_moves",
      "marks",
      "migration_hold",
      "migration_timeout",
      "rate_limits",
      "state",
      "storage",
      "storage_references",
      "times",
      "topology",
      "topology_field",
      "topology_fields",
      "utilization",
      "xen",
      "xen_load",
      "xml"}},
    {"render", {"render"}},
    {"predict", {"capacity", "what_if"}},
    {"status", {"availability", "paths", "reboot_stay", "site_map", "vm_list"}},
    {"check",
     {"assessment", "check", "domain_check", "placement_rules", "present", "self_fencing"}},
    {"change",
     {"addition", "change", "disk_move", "domain_edit", "drain", "go_live", "hardware_edit", "move",
      "power", "preserved", "probe_history", "resolve", "trial_domain", "windows", "xml_patch"}},
    {"importing", {"import"}},
    {"survey", {"survey"}},
};

/// What the headers of a C library begin with, and the only folders that include them.
const std::map<std::string_view, Names> c_libraries{
    {"libvirt/", {"lib/hypervisor"}},
    {"libxml/", {"lib/xml", "lib/cluster"}}, // Pacemaker's library hands out libxml2's nodes
    {"zip.h", {"lib/xml"}},
    {"iscsi/", {"lib/initiator"}},
    {"crm/", {"lib/cluster"}},
    {"corosync/", {"lib/quorum"}},
    {"qb/", {"lib/log", "twinsited"}},
    {"microhttpd.h", {"twinsited"}},
    {"netlink/", {"lib/network"}},
    {"net-snmp/", {"lib/power"}},
    {"curl/", {"lib/http"}},
    {"gnutls/", {"lib/backup", "lib/deploy"}},
    {"fuse3/", {"agents/firmware", "cli/backup_mount"}},
    {"nettle/", {"lib/firmware", "lib/grant"}},
    {"uuid/", {"lib/base", "lib/target"}},
    {"slirp/", {"lab/wires"}},
    {"CLI/", {"cli"}},
};

struct Include {
    std::string file; ///< from the top folder
    std::string header;
};

bool is_below(std::string_view file, std::string_view folder) {
    return file.starts_with(folder) && file.substr(folder.size()).starts_with('/');
}

/// "a/b" of "a/b/c/d.hpp".
std::string_view first_two(std::string_view path) {
    return path.substr(0, path.find('/', path.find('/') + 1));
}

void collect(std::vector<Include>& all, const fs::path& file) {
    const auto text = read_file(file);
    ASSERT_TRUE(text) << text.error().message;
    for (const std::string_view line : lines(*text)) {
        constexpr std::string_view begin = "#include ";
        if (line.starts_with(begin) && line.size() > begin.size() + 2) {
            const auto header = line.substr(begin.size() + 1);
            all.push_back({fs::relative(file, TWINSITE_SOURCE_DIR).string(),
                           std::string(header.substr(0, header.find_first_of(">\"")))});
        }
    }
}

std::vector<Include> includes() {
    std::vector<Include> all;
    for (const char* top :
         {"include", "lib", "ocf", "agents", "fencing", "cli", "arbiter", "twinsited"}) {
        for (const auto& entry :
             fs::recursive_directory_iterator(fs::path(TWINSITE_SOURCE_DIR) / top)) {
            if (entry.path().extension() == ".cpp" || entry.path().extension() == ".hpp") {
                collect(all, entry.path());
            }
        }
    }
    EXPECT_GT(all.size(), 1000U);
    return all;
}

/// The library that FILE belongs to; empty for agents and commands.
std::string_view library_of(std::string_view file) {
    for (const std::string_view top : {"lib/", "include/twinsite/"}) {
        if (file.starts_with(top)) {
            file.remove_prefix(top.size());
            return file.substr(0, file.find('/'));
        }
    }
    return {};
}

TEST(Layering, a_library_uses_those_below_it) {
    for (const auto& [file, header] : includes()) {
        const auto user = library_of(file);
        const std::string used(library_of("include/" + header));
        if (user.empty() || used.empty() || user == used || user == "fmt") {
            continue;
        }
        const auto row = libraries.find(user);
        ASSERT_NE(row, libraries.end()) << "no row for lib/" << user;
        EXPECT_NE(std::ranges::find(row->second, used), row->second.end())
            << file << " includes " << header << ": lib/" << user << " does not know lib/" << used;
    }
}

std::string_view site_folder_behind(std::string_view public_header) {
    const std::string name = fs::path(public_header).stem();
    for (const auto& [folder, headers] : site_headers) {
        if (std::ranges::find(headers, name) != headers.end()) {
            return folder;
        }
    }
    ADD_FAILURE() << "site_headers does not say which folder " << public_header << " belongs to";
    return {};
}

/// "b" of "lib/site/b/c.hpp" and of the public headers of that folder, else empty.
std::string_view site_folder_of(std::string_view file) {
    if (is_below(file, "include/twinsite/site") || is_below(file, "twinsite/site")) {
        return site_folder_behind(file);
    }
    constexpr std::string_view site = "lib/site";
    if (!is_below(file, site)) {
        return {};
    }
    // The storage drivers have a part in two layers.
    if (is_below(file, "lib/site/storage")) {
        return is_below(file, "lib/site/storage/cib") ? "render" : "model";
    }
    file.remove_prefix(site.size() + 1);
    return file.substr(0, file.find('/'));
}

TEST(Layering, lib_site_has_no_arrow_upwards) {
    for (const auto& [file, header] : includes()) {
        const auto user = site_folder_of(file);
        const auto used = site_folder_of(header);
        if (user.empty() || used.empty() || user == used) {
            continue;
        }
        const auto row = site_folders.find(user);
        ASSERT_NE(row, site_folders.end()) << "no row for lib/site/" << user;
        EXPECT_NE(std::ranges::find(row->second, used), row->second.end())
            << file << " includes " << header;
    }
}

TEST(Layering, private_headers_stay_at_home) {
    for (const auto& [file, header] : includes()) {
        if (header.starts_with("lib/") || header.starts_with("agents/")) {
            EXPECT_TRUE(is_below(file, first_two(header))) << file << " includes " << header;
        }
    }
}

/// "FILE: WORD" for each of WORDS in the code below DIRECTORIES, without comment lines.
std::vector<std::string> occurrences(const Names& directories, const Names& words) {
    std::vector<std::string> found;
    for (const std::string_view directory : directories) {
        for (const auto& entry :
             fs::recursive_directory_iterator(fs::path(TWINSITE_SOURCE_DIR) / directory)) {
            const std::string text = read_file(entry.path()).value_or("");
            for (const std::string_view line : lines(text)) {
                for (const std::string_view word : words) {
                    if (!trim(line).starts_with("//") && line.find(word) != std::string::npos) {
                        found.push_back(fs::relative(entry.path(), TWINSITE_SOURCE_DIR).string() +
                                        ": " + std::string(word));
                    }
                }
            }
        }
    }
    return found;
}

TEST(Layering, operations_use_only_their_environment) {
    EXPECT_EQ(
        occurrences({"lib/operations", "include/twinsite/operations"},
                    {"fmt::print", "printf(", "puts(", "std::cout", "std::cerr", "stdout)",
                     "stderr)", "Exit::", "<Exit>", "::exit(", "CLI::", "\"cli/", "SystemClock",
                     "SystemCommandRunner", "open_configuration", "gethostname"}),
        std::vector<std::string>());
}

/// Operations are combined by joining plans, never by running one command from another.
TEST(Layering, one_place_calls_the_runner) {
    EXPECT_EQ(
        occurrences({"cli", "lib/operations"}, {"operations::run(", " run(env", " run(context.env",
                                                "Exit run_", "Exit> run_"}),
        std::vector<std::string>{"cli/frontend/confirmation.cpp: operations::run("});
}

TEST(Layering, each_tool_has_one_adapter) {
    EXPECT_EQ(occurrences({"cli", "lib/operations", "lib/deploy", "lib/backup", "lib/site/change"},
                          {"{\"cibadmin\", ", "{\"drbdadm\", ", "BatchMode"}),
              std::vector<std::string>{"lib/deploy/session.cpp: BatchMode"});
}

/// The files in FOUND, from occurrences(), that are not below one of ALLOWED.
std::set<std::string> files_outside(const std::vector<std::string>& found, const Names& allowed) {
    std::set<std::string> files;
    for (const std::string& each : found) {
        if (std::ranges::none_of(allowed, [&](auto prefix) { return each.starts_with(prefix); })) {
            files.insert(each.substr(0, each.find(':')));
        }
    }
    return files;
}

TEST(Layering, only_drivers_and_parsers_test_the_kind_of_storage) {
    const auto found =
        occurrences({"agents", "arbiter", "fencing", "lib", "twinsited"},
                    {"converged()", "multipath()", "is_datastore()", "has_target()",
                     "Lun::multipath", "Lun::has_target", "Lun::is_datastore", ".datastore)",
                     ".datastore &&", "->datastore)", "multipath_volume(context"});
    EXPECT_EQ(files_outside(found, {"lib/site/storage/", "lib/operations/storage/",
                                    "agents/vm/storage/", "lib/config/", "lib/site/importing/"}),
              std::set<std::string>{"lib/site/change/addition.cpp"}); // chooses that of a new LUN
    EXPECT_EQ(
        files_outside(occurrences({"lib/operations"}, {"disk.file.empty()", "to.file.empty()",
                                                       "to_.file.empty()", "image.file.empty()"}),
                      {"lib/operations/storage/", "lib/operations/vmware/"}), // a guest's VMDK
        std::set<std::string>());
}

TEST(Layering, lib_domain_reads_and_edits_the_sources_of_disks) {
    const auto found = occurrences(
        {"agents", "cli", "lib", "twinsited"},
        {"child(\"source\")", "ensure(\"source\")", ", \"source\")", "\"backingStore\""});
    EXPECT_EQ(files_outside(found, {"lib/domain/"}),
              (std::set<std::string>{"lib/site/change/domain_identity.cpp",  // character devices
                                     "lib/site/change/hardware_devices.cpp", // NICs
                                     "lib/site/check/domain_failover.cpp",   // consoles
                                     "lib/site/model/xen_domain.cpp",        // NICs
                                     "lib/vmware/domain.cpp"}));             // virt-v2v's input
}

TEST(Layering, operations_build_virsh_commands_in_two_files) {
    EXPECT_EQ(
        files_outside(occurrences({"lib/operations"}, {"\"virsh\"", "(virsh(", " virsh("}), {}),
        (std::set<std::string>{"lib/operations/guest/commands.cpp",
                               "lib/operations/provision/libvirt_hosts.cpp"}));
}

/// Everything else goes through base/json_input.hpp.
TEST(Layering, json_is_parsed_within_limits) {
    auto found = occurrences({"agents", "arbiter", "cli", "fencing", "lib", "ocf", "twinsited"},
                             {"son::parse("});
    std::ranges::sort(found);
    EXPECT_EQ(found, (std::vector<std::string>{
                         "cli/commands/topology.cpp: son::parse(",         // its own output
                         "lib/mirror/memory.cpp: son::parse(",             // skips what is too deep
                         "lib/operations/provision/init.cpp: son::parse(", // its own output
                         "lib/power/model.cpp: son::parse(",               // allows comments
                     }));
}

TEST(Layering, a_c_library_stays_in_its_adapter) {
    for (const auto& [file, header] : includes()) {
        for (const auto& [prefix, folders] : c_libraries) {
            if (header.starts_with(prefix)) {
                EXPECT_TRUE(std::ranges::any_of(
                    folders,
                    [&, of = std::string_view(file)](auto each) { return is_below(of, each); }))
                    << file << " includes " << header;
            }
        }
    }
}

} // namespace
} // namespace twinsite
