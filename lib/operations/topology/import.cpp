#include "lib/operations/topology/local_sources.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/input_text.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/mirror/drbd.hpp>
#include <twinsite/operations/import.hpp>
#include <twinsite/operations/live.hpp>

#include <fmt/format.h>
#include <glob.h>

#include <algorithm>
#include <set>

namespace twinsite::operations {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t largest_cib = 64UL * 1024 * 1024;

/// "rz1=node1,node2" into node to site.
Status parse_site_options(const std::vector<std::string>& words, site::ImportSources& sources) {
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

Result<site::ImportFile> import_file(const fs::path& path, std::string_view content) {
    const auto text = utf8_text(content);
    if (!text) {
        return fail(text.error().in(printable(path.string(), 200)));
    }
    if (text->find('\n') == std::string_view::npos && std::ranges::count(*text, '\r') > 1) {
        return fail(ErrorKind::invalid_config,
                    printable(path.string(), 200) +
                        ": the lines end with CR only; save the file with LF line endings");
    }
    return site::ImportFile{path.string(), std::string(*text)};
}

/// DRBD's files, with all that they include.
class DrbdFileReader {
public:
    explicit DrbdFileReader(site::ImportSources& sources)
        : sources_(sources) {}

    /// A file, or what drbdadm reads of a directory like /etc/drbd.d.
    Status add(const fs::path& path) {
        std::error_code error;
        if (!fs::is_directory(path, error)) {
            return read(path, 0, true);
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
            TRY(read(file, 0));
        }
        return {};
    }

private:
    static constexpr std::size_t most_files = 10000;
    static constexpr std::size_t most_bytes = 16UL * 1024 * 1024;
    static constexpr int deepest_include = 16;
    site::ImportSources& sources_;
    std::set<fs::path> seen_; ///< includes may be circular
    std::set<fs::path> patterns_;
    std::size_t bytes_ = 0;

    /// Only a file that the user NAMED may be a pipe.
    Status read(const fs::path& path, int depth, bool named = false) {
        std::error_code error;
        const fs::path real = fs::canonical(path, error);
        if (!error && !seen_.insert(real).second) {
            return {};
        }
        const std::string text = TRY(named ? read_input(path) : read_file(path));
        bytes_ += text.size();
        if (seen_.size() > most_files || bytes_ > most_bytes || depth > deepest_include) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("the DRBD configuration includes too many files; the limits "
                                    "are {} files, {} MiB and {} levels",
                                    most_files, most_bytes >> 20U, deepest_include));
        }
        sources_.drbd.push_back(TRY(import_file(path, text)));
        for (const std::string& pattern : site::drbd_includes(sources_.drbd.back())) {
            TRY(include(path.parent_path() / pattern, depth + 1));
        }
        return {};
    }

    Status include(const fs::path& pattern, int depth) {
        if (!patterns_.insert(pattern).second) {
            return {};
        }
        glob_t found{};
        const int result = ::glob(pattern.c_str(), 0, nullptr, &found);
        const std::vector<fs::path> files(found.gl_pathv, found.gl_pathv + found.gl_pathc);
        ::globfree(&found);
        if (result != 0 || files.empty()) {
            sources_.missing_includes.push_back(pattern.string());
        }
        for (const fs::path& file : files) {
            TRY(read(file, depth));
        }
        return {};
    }
};

Status read_import_files(const ImportRequest& request, site::ImportSources& sources) {
    if (!request.corosync.empty()) {
        const std::string text = TRY(read_input(request.corosync));
        sources.corosync = TRY(import_file(request.corosync, text));
    }
    DrbdFileReader drbd(sources);
    for (const std::string& path : request.drbd) {
        TRY(drbd.add(path));
    }
    return {};
}

void default_to_local_files(const Environment& env, ImportRequest& request) {
    std::error_code error;
    const fs::path corosync = env.path("/etc/corosync/corosync.conf");
    if (request.corosync.empty() && fs::exists(corosync, error)) {
        request.corosync = corosync.string();
    }
    for (const char* path : {"/etc/drbd.conf", "/etc/drbd.d"}) {
        if (request.drbd.empty() && fs::exists(env.path(path), error)) {
            request.drbd = {env.path(path).string()};
        }
    }
}

void add_running_resources(const site::ClusterState& state, site::ImportSources& sources) {
    for (const auto& [id, resource] : state.resources) {
        for (const site::Instance& instance : resource.running) {
            if (instance.promoted || resource.running.size() == 1) {
                sources.running_on[id] = instance.node;
            }
        }
    }
}

Result<site::Xml> read_imported_cib(const std::string& file) {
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

/// Whether REPORTED has PATH, or a path above or below it.
bool is_path_reported(const std::set<std::string>& reported, std::string path) {
    const auto below = reported.lower_bound(path + "/");
    bool found = below != reported.end() && below->starts_with(path + "/");
    for (; !found && !path.empty(); path.resize(path.rfind('/'))) {
        found = reported.contains(path);
    }
    return found;
}

void add_load_errors(site::Imported& imported) {
    std::vector<site::Finding>& findings = imported.findings;
    const auto loaded = config::parse_topology(config::to_text(imported.topology));
    if (!loaded) {
        findings.push_back({"import-not-known", site::Severity::warning, "/",
                            loaded.error().message, "Correct the generated topology."});
        return;
    }
    std::set<std::string> reported;
    for (const site::Finding& finding : findings) {
        reported.insert(finding.where);
    }
    for (std::size_t i = 0; i < loaded->findings.size(); ++i) {
        const site::Finding& finding = loaded->findings[i];
        const auto missing = loaded->missing_keys.find(i);
        const std::string& path =
            missing == loaded->missing_keys.end() ? finding.where : missing->second;
        if (!path.starts_with('/') || !is_path_reported(reported, path)) {
            findings.push_back({"import-not-known", site::Severity::warning, path, finding.problem,
                                finding.remedy});
        }
    }
}

} // namespace

Result<site::ImportSources> local_import_sources(Environment& env,
                                                 const site::ClusterState& state) {
    site::ImportSources sources;
    ImportRequest request;
    default_to_local_files(env, request);
    add_running_resources(state, sources);
    TRY(read_import_files(request, sources));
    return sources;
}

Result<site::Imported> import_topology(Environment& env, ImportRequest request) {
    site::ImportSources sources;
    sources.site_attribute = request.site_attribute;
    TRY(or_bad_request(parse_site_options(request.sites, sources)));
    site::Xml cib;
    if (request.cib.empty()) {
        Live live = TRY(read_cluster(env));
        if (env.cluster.acts()) {
            default_to_local_files(env, request);
            sources.drbd_module = mirror::Drbd("", env.commands).module_version().value_or(0);
        }
        add_running_resources(live.state, sources);
        cib = std::move(live.cib);
    } else {
        cib = TRY(or_bad_request(read_imported_cib(request.cib)));
    }
    TRY(or_bad_request(read_import_files(request, sources)));
    site::Imported imported = TRY(or_bad_request(site::import_cib(cib, sources)));
    add_load_errors(imported);
    site::sort_findings(imported.findings);
    return imported;
}

} // namespace twinsite::operations
