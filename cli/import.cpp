#include "cli/commands.hpp"
#include "cli/live.hpp"
#include "cli/output.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/mirror/drbd.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/site/import.hpp>

#include <fmt/format.h>
#include <glob.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <set>
#include <unordered_map>

namespace twinsite::cli {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t largest_cib = 64UL * 1024 * 1024;

/// "rz1=node1,node2" into node to site.
Status read_sites(const std::vector<std::string>& words, site::ImportSources& sources) {
    for (const std::string& word : words) {
        const auto equals = word.find('=');
        const auto nodes = split(equals == std::string::npos ? "" : word.substr(equals + 1), ",");
        if (equals == 0 || nodes.empty()) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("--site takes SITE=NODE,NODE, not \"{}\"", printable(word)));
        }
        for (const std::string& node : nodes) {
            if (!sources.sites.emplace(node, word.substr(0, equals)).second) {
                return fail(ErrorKind::invalid_config,
                            fmt::format("--site names {} twice", printable(node)));
            }
        }
    }
    return {};
}

/// Without the mark that some editors put before UTF-8. Neither Corosync nor DRBD reads UTF-16.
Result<std::string> as_utf8(std::string text, const fs::path& path) {
    if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff")) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("{}: the file is encoded in UTF-16; save it as UTF-8",
                                printable(path.string(), 200)));
    }
    constexpr std::string_view mark = "\xef\xbb\xbf";
    return text.starts_with(mark) ? text.substr(mark.size()) : std::move(text);
}

/// DRBD's files, with all that they include.
class DrbdFiles {
public:
    explicit DrbdFiles(site::ImportSources& sources)
        : sources_(sources) {}

    /// A file, or what drbdadm reads of a directory like /etc/drbd.d.
    Status add(const fs::path& path) {
        std::error_code error;
        if (!fs::is_directory(path, error)) {
            return read(path, true);
        }
        std::vector<fs::path> files;
        for (fs::directory_iterator at(path, error), end; !error && at != end;
             at.increment(error)) {
            if (at->path().extension() == ".res" || at->path().filename() == "global_common.conf") {
                files.push_back(at->path());
            }
        }
        if (error) {
            return fail(ErrorKind::not_found,
                        fmt::format("{}: {}", printable(path.string(), 200), error.message()));
        }
        std::sort(files.begin(), files.end());
        for (const fs::path& file : files) {
            TRY(read(file));
        }
        return {};
    }

private:
    static constexpr std::size_t most_files = 10000;
    site::ImportSources& sources_;
    std::set<fs::path> seen_; ///< an include may come round

    Status read(const fs::path& path, bool named = false) {
        std::error_code error;
        const fs::path real = fs::canonical(path, error);
        if (!error && !seen_.insert(real).second) {
            return {};
        }
        if (seen_.size() > most_files) {
            return fail(ErrorKind::invalid_config,
                        "the DRBD configuration includes too many files");
        }
        std::string text = TRY(named ? read_input(path) : read_file(path));
        sources_.drbd.push_back({path.string(), TRY(as_utf8(std::move(text), path))});
        for (const std::string& pattern : site::drbd_includes(sources_.drbd.back())) {
            TRY(include(path.parent_path() / pattern));
        }
        return {};
    }

    Status include(const fs::path& pattern) {
        glob_t found{};
        const int result = ::glob(pattern.c_str(), 0, nullptr, &found);
        const std::vector<fs::path> files(found.gl_pathv, found.gl_pathv + found.gl_pathc);
        ::globfree(&found);
        if (result != 0 || files.empty()) {
            sources_.missing_includes.push_back(pattern.string());
        }
        for (const fs::path& file : files) {
            TRY(read(file));
        }
        return {};
    }
};

Status read_engine_files(const ImportOptions& how, site::ImportSources& sources) {
    if (!how.corosync.empty()) {
        std::string text = TRY(read_input(how.corosync));
        sources.corosync = {how.corosync, TRY(as_utf8(std::move(text), how.corosync))};
    }
    DrbdFiles drbd(sources);
    for (const std::string& path : how.drbd) {
        TRY(drbd.add(path));
    }
    return {};
}

/// On a node of the cluster its own files are at hand; nobody has to name them.
void use_own_files(ImportOptions& how) {
    std::error_code error;
    if (how.corosync.empty() && fs::exists("/etc/corosync/corosync.conf", error)) {
        how.corosync = "/etc/corosync/corosync.conf";
    }
    for (const char* path : {"/etc/drbd.conf", "/etc/drbd.d"}) {
        if (how.drbd.empty() && fs::exists(path, error)) {
            how.drbd = {path};
        }
    }
}

void note_where_things_run(const site::ClusterState& state, site::ImportSources& sources) {
    for (const auto& [id, resource] : state.resources) {
        for (const site::Instance& instance : resource.running) {
            if (instance.promoted || resource.running.size() == 1) {
                sources.running_on[id] = instance.node;
            }
        }
    }
}

Result<site::Xml> read_cib_file(const std::string& file) {
    const auto text = TRY(read_input(file, largest_cib));
    if (text.starts_with("BZh") || text.starts_with("\x1f\x8b")) { // Pacemaker's pe-input-N.bz2
        return fail(
            ErrorKind::invalid_config,
            fmt::format("{}: the file is compressed; unpack it first", printable(file, 200)));
    }
    auto cib = cluster::parse_cib(text);
    return cib ? std::move(cib)
               : fail(cib.error().kind, fmt::format("{}: {}; export the CIB with \"cibadmin "
                                                    "--query\" or \"pcs cluster cib FILE\"",
                                                    printable(file, 200), cib.error().message));
}

/// Where FINDING is: of a key that is missing, where it should be.
std::string place_of(const site::Finding& finding) {
    constexpr std::string_view missing = "\" is missing";
    const std::string& problem = finding.problem;
    return problem.starts_with('"') && problem.ends_with(missing)
               ? fmt::format("{}/{}", finding.where,
                             problem.substr(1, problem.size() - missing.size() - 1))
               : finding.where;
}

/// Whether SAID has PATH, something within it, or what it is in.
bool was_said(const std::set<std::string>& said, std::string path) {
    const auto below = said.lower_bound(path + "/");
    bool found = below != said.end() && below->starts_with(path + "/");
    for (; !found && !path.empty(); path.resize(path.rfind('/'))) {
        found = said.contains(path);
    }
    return found;
}

/// What "twinsite check" would refuse in the file TEXT, where nothing was said of it yet.
void add_refused_values(std::string_view text, std::vector<site::Finding>& findings) {
    const auto loaded = config::parse_topology(text);
    if (!loaded) {
        return;
    }
    std::set<std::string> said;
    for (const site::Finding& finding : findings) {
        said.insert(finding.where);
    }
    for (const site::Finding& finding : loaded->findings) {
        const std::string place = place_of(finding);
        if (!place.starts_with('/') || !was_said(said, place)) {
            findings.push_back({"import-not-known", site::Severity::warning, place, finding.problem,
                                finding.remedy});
        }
    }
    site::sort_findings(findings);
}

/// One line for each cause, with all that it is about.
std::size_t print_grouped(const std::vector<site::Finding>& findings) {
    std::vector<std::pair<const site::Finding*, std::vector<std::string>>> causes;
    std::unordered_map<std::string, std::size_t> known;
    for (const site::Finding& finding : findings) {
        const auto [at, fresh] =
            known.emplace(finding.code + finding.problem + finding.remedy, causes.size());
        if (fresh) {
            causes.push_back({&finding, {}});
        }
        causes[at->second].second.push_back(printable(finding.where, 200));
    }
    constexpr std::size_t enough = 20; // the rest is in --output json
    for (auto& [finding, places] : causes) {
        const std::size_t more = places.size() > enough ? places.size() - enough : 0;
        places.resize(places.size() - more);
        fmt::print(stderr, "{}: {}{}: {} [{}]\n    {}\n", site::to_string(finding->severity),
                   join(places, ", "), more == 0 ? "" : fmt::format(" and {} more", more),
                   finding->problem, finding->code, finding->remedy);
    }
    return causes.size();
}

Exit print(const Options& options, site::Imported& imported) {
    const std::string text = config::to_text(imported.topology);
    add_refused_values(text, imported.findings);
    const Json topology = Json::parse(text);
    if (options.json) {
        print_json({{"topology", topology}, {"findings", to_json(imported.findings)}});
        return exit_for(imported.findings);
    }
    print_json(topology);
    const std::size_t causes = print_grouped(imported.findings); // stdout is the file
    fmt::print(stderr,
               "twinsite: {} LUN(s), {} VM(s), {} PDU(s) imported; review the {} note(s) above, "
               "then run \"twinsite check\"\n",
               imported.topology.luns.size(), imported.topology.vms.size(),
               imported.topology.pdus.size(), causes);
    return exit_for(imported.findings);
}

} // namespace

Exit run_import(const Options& options, ImportOptions how) {
    site::ImportSources sources;
    sources.site_attribute = how.site_attribute;
    if (const auto fine = read_sites(how.sites, sources); !fine) {
        return report(options, fine.error(), Exit::usage);
    }
    site::Xml cib;
    if (how.cib.empty()) {
        auto live = look_at_cluster();
        if (!live) {
            return report(options, live.error(), Exit::cluster);
        }
        if (live->configuration->acts()) {
            use_own_files(how);
            process::SystemCommandRunner runner;
            sources.drbd_module = mirror::Drbd("", runner).module_version().value_or(0);
        }
        note_where_things_run(live->state, sources);
        cib = std::move(live->cib);
    } else {
        auto read = read_cib_file(how.cib);
        if (!read) {
            return report(options, read.error(), Exit::usage);
        }
        cib = *std::move(read);
    }
    if (const auto fine = read_engine_files(how, sources); !fine) {
        return report(options, fine.error(), Exit::usage);
    }
    auto imported = site::import_cib(cib, sources);
    if (!imported) {
        return report(options, imported.error(), Exit::usage);
    }
    return print(options, *imported);
}

} // namespace twinsite::cli
