#include "cli/edited_topology.hpp"

#include "cli/commands.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/check.hpp>

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>

namespace twinsite::cli {

namespace {

constexpr std::size_t largest_file = 64 * default_file_limit;

/// A folder of this process alone: what it applies must not be another command's preview.
class Previews {
public:
    Previews() = default;
    Previews(const Previews&) = delete;
    Previews& operator=(const Previews&) = delete;
    ~Previews() {
        std::error_code harmless; // /run is emptied at the next boot
        std::filesystem::remove_all(folder_, harmless);
    }

    [[nodiscard]] Result<std::string> put(const std::string& name, const std::string& text) const {
        TRY(make_state_folder(folder_));
        TRY(replace_file(folder_ / name, text, 0600));
        return (folder_ / name).string();
    }

private:
    std::filesystem::path folder_ = fmt::format("/run/twinsite-preview.{}", ::getpid());
};

std::vector<site::Finding> errors_in(const site::Topology& topology) {
    auto findings = site::check(topology);
    std::erase_if(findings, [](const site::Finding& finding) {
        return finding.severity != site::Severity::error;
    });
    return findings;
}

std::string journal_file(const Options& options) {
    return options.topology + ".unfinished";
}

/// Written before the topology, so it counts only once that has TEXT.
std::string journal_entry(const Options& options, const std::string& text) {
    return fmt::format("twinsite {}\n{}", options.command_line, text);
}

/// Without its version line.
Result<std::string> read_topology_journal(const Options& options) {
    const std::string text = TRY(read_file(journal_file(options), 2 * largest_file));
    return std::string(TRY(skip_version_line(text, journal_file(options))));
}

} // namespace

Status check_journal_version(const Options& options) {
    const auto entry = read_topology_journal(options);
    return !entry && is_newer_format(entry.error()) ? fail(entry.error()) : Status();
}

bool is_unfinished(const Options& options) {
    const auto entry = read_topology_journal(options);
    const auto text = entry ? read_file(options.topology, largest_file) : entry;
    return text && *entry == journal_entry(options, *text);
}

void mark_finished(const Options& options) {
    if (is_unfinished(options)) {
        std::error_code harmless; // the same command would find nothing left to do
        std::filesystem::remove(journal_file(options), harmless);
    }
}

Edit setting(std::string_view section, const std::string& name, const std::string& json) {
    return [=](const std::string& text) {
        return config::set_member(text, std::array<std::string_view, 2>{section, name}, json);
    };
}

Result<EditedTopology> edit_topology(const std::string& file, const Edit& edit) {
    const std::string before = TRY(read_file(file, largest_file));
    std::string after = TRY(edit(before));
    auto loaded = TRY(config::parse_topology(after));
    if (!loaded.topology) {
        const site::Finding& first = loaded.findings.front();
        return fail(ErrorKind::invalid_config, fmt::format("{}: {}", first.where, first.problem));
    }
    const auto old = config::parse_topology(before);
    const auto known =
        old && old->topology ? errors_in(*old->topology) : std::vector<site::Finding>();
    for (const site::Finding& finding : errors_in(*loaded.topology)) {
        if (std::none_of(known.begin(), known.end(), [&](const site::Finding& each) {
                return each.code == finding.code && each.where == finding.where;
            })) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("{} [{}]", finding.problem, finding.code));
        }
    }
    return EditedTopology{std::move(after), *std::move(loaded.topology)};
}

Result<std::string> put_preview(const std::string& name, const std::string& text) {
    static const Previews previews;
    return previews.put(name, text);
}

Result<Options> put_topology(const Options& options, const std::string& text, bool for_good) {
    Options next = options;
    TRY(check_journal_version(options));
    if (for_good) {
        TRY(replace_file(journal_file(options), journal_entry(options, text), 0600));
        TRY(rewrite_file(options.topology, text));
    } else {
        next.topology = TRY(put_preview("topology.json", text));
    }
    return next;
}

Exit add_and_deploy(const Options& options, const Edit& edit, bool yes,
                    std::vector<std::string> use_disks, DeployUntil stage) {
    const auto edited = edit_topology(options.topology, edit);
    const auto preview = edited.and_then(
        [&](const EditedTopology& after) { return put_topology(options, after.text, false); });
    if (!preview) {
        return report(options, preview.error(), Exit::findings);
    }
    const auto commit = [&]() -> Status {
        TRY(put_topology(options, edited->text, true));
        return {};
    };
    return run_deploy(*preview,
                      {.use_disks = std::move(use_disks), .yes = yes, .commit_addition = commit},
                      stage);
}

Exit finish_addition(const Options& options, std::vector<std::string> use_disks) {
    return run_deploy(options, {.use_disks = std::move(use_disks),
                                .yes = true,
                                .commit_addition = [] { return Status(); }});
}

} // namespace twinsite::cli
