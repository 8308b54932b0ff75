#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/json_input.hpp>
#include <twinsite/deploy/generations.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gnutls/crypto.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <nlohmann/json.hpp>
#include <stdexcept>

namespace twinsite::deploy {

namespace {

constexpr std::int64_t remembered_generations = 1000;
constexpr std::size_t kept_versions = 50;

/// For each content that a file has had, by its digest: the last generation with that content.
using Lineage = std::map<std::string, std::int64_t>;
/// By path.
using Lineages = std::map<std::string, Lineage>;

/// 0 if there is none.
std::int64_t latest_generation(const Lineage& lineage) {
    const auto last = std::ranges::max_element(lineage, {}, &Lineage::value_type::second);
    return last == lineage.end() ? 0 : last->second;
}

bool is_latest(const Lineage& lineage, const std::string& digest) {
    return lineage.contains(digest) && lineage.at(digest) == latest_generation(lineage);
}

void make_latest(Lineage& lineage, const std::string& digest) {
    const std::int64_t last = latest_generation(lineage);
    if (!is_latest(lineage, digest) ||
        std::ranges::count(lineage, last, &Lineage::value_type::second) > 1) {
        lineage[digest] = last + 1;
    }
    std::erase_if(lineage,
                  [&](const auto& each) { return each.second < last - remembered_generations; });
}

void merge_lineage(Lineage& into, const Lineage& other) {
    for (const auto& [digest, generation] : other) {
        into[digest] = std::max(into[digest], generation);
    }
}

Result<Lineages> parse_lineages(const std::string& text) {
    if (text.empty()) {
        return Lineages();
    }
    const Error damaged{ErrorKind::protocol,
                        fmt::format("{} is damaged or unreadable; delete it, and run \"twinsite "
                                    "sync\" on a node with current files",
                                    generations_file)};
    try {
        const auto document = parse_json<nlohmann::json>(text);
        TRY(check_json_version(document, generations_file));
        auto lineages = document.at("files").get<Lineages>();
        const bool in_range = std::ranges::all_of(lineages, [](const auto& each) {
            return latest_generation(each.second) >= 0 &&
                   latest_generation(each.second) < INT32_MAX;
        });
        return in_range ? Result<Lineages>(std::move(lineages)) : fail(damaged);
    } catch (const nlohmann::json::exception&) {
        return fail(damaged);
    }
}

Result<Lineages> read_lineages(const std::filesystem::path& record) {
    const auto text = read_file(record, largest_node_file);
    if (!text && text.error().kind != ErrorKind::not_found) {
        return fail(text.error());
    }
    return parse_lineages(text.value_or(""));
}

std::string lineages_text(Lineages lineages) {
    std::erase_if(lineages, [](const auto& each) { return each.second.empty(); });
    return nlohmann::json{{"version", 1}, {"files", lineages}}.dump(1) + "\n";
}

/// One node's copy of a file.
struct HeldCopy {
    std::string node;
    FileState state; ///< without a digest: it has none
    Lineage lineage;
    bool configured = false; ///< the node has been part of the cluster
};

/// Why OURS must not replace THEIRS; "" if it may. UNANIMOUS: all other nodes have that content.
std::string why_not_replaceable(const HeldCopy& ours, const HeldCopy& theirs, bool unanimous) {
    const std::string& digest = theirs.state.digest;
    const std::int64_t generation = latest_generation(theirs.lineage);
    if (ours.lineage.contains(digest) && ours.lineage.at(digest) >= generation) {
        return {};
    }
    if (is_latest(theirs.lineage, digest)) {
        return fmt::format("has changes that {} lacks (generation {} there, {} here)", ours.node,
                           generation, latest_generation(ours.lineage));
    }
    if (generation > 0 && !unanimous) {
        return "was edited and has not been synchronized";
    }
    // It was installed by other means, so only the modification times are left to compare.
    const bool later =
        !ours.state.digest.empty() && theirs.state.modified_ms > ours.state.modified_ms;
    return theirs.configured && later ? "was modified later than on " + ours.node : "";
}

/// The lineage of PATH once it has the content WANTED everywhere.
Lineage succeed_copies(const std::string& path, const std::string& wanted, HeldCopy ours,
                       const std::vector<HeldCopy>& others, Succession& succession) {
    const Lineage recorded = ours.lineage;
    if (!recorded.empty() && !is_latest(recorded, wanted)) {
        succession.edited.insert(path);
    }
    std::vector<const HeldCopy*> differing;
    for (const HeldCopy& theirs : others) {
        const std::string& digest = theirs.state.digest;
        if (digest.empty()) {
            continue;
        }
        if (digest == wanted || digest == ours.state.digest || is_latest(recorded, digest)) {
            merge_lineage(ours.lineage, theirs.lineage); // its ancestors are ours too
        } else {
            differing.push_back(&theirs);
        }
    }
    const bool unanimous = others.size() > 1 && std::ranges::all_of(others, [&](const auto& each) {
                               return each.state.digest == others.front().state.digest;
                           });
    Lineage next = ours.lineage;
    for (const HeldCopy* theirs : differing) {
        if (const std::string why = why_not_replaceable(ours, *theirs, unanimous); !why.empty()) {
            succession.conflicts.push_back(fmt::format("{} on {} {}", path, theirs->node, why));
            succession.conflicting[{theirs->node, path}] = succession.conflicts.back();
        }
        merge_lineage(next, theirs->lineage);
    }
    // What is replaced becomes an ancestor, so that an interrupted run can continue.
    for (const HeldCopy& theirs : others) {
        if (const std::string& digest = theirs.state.digest; !digest.empty() && digest != wanted) {
            merge_lineage(next, {{digest, latest_generation(theirs.lineage)}});
        }
    }
    if (!ours.state.digest.empty()) {
        make_latest(next, ours.state.digest);
    }
    make_latest(next, wanted);
    return next;
}

std::filesystem::path below_root(const std::filesystem::path& root,
                                 const std::filesystem::path& path) {
    return root / path.lexically_normal().relative_path();
}

} // namespace

std::string content_digest(std::string_view content) {
    std::array<unsigned char, 32> digest{};
    if (gnutls_hash_fast(GNUTLS_DIG_SHA256, content.data(), content.size(), digest.data()) != 0) {
        throw std::runtime_error("GnuTLS does not provide SHA-256");
    }
    return fmt::format("{:02x}", fmt::join(digest, ""));
}

Result<Succession> plan_succession(const std::string& self, const FilesByNode& files,
                                   const Reports& reports) {
    std::map<std::string, Lineages> records;
    std::map<std::string, const NodeFile*> sources;
    std::map<std::string, std::vector<HeldCopy>> others;
    const auto copy_of = [&](const std::string& node, const std::string& path) {
        const NodeReport& report = reports.at(node);
        return HeldCopy{node, report.files.contains(path) ? report.files.at(path) : FileState(),
                        records[node][path], !report.cluster.empty()};
    };
    for (const auto& [node, report] : reports) {
        auto record = parse_lineages(report.generations);
        if (!record) {
            return fail(record.error().in(node));
        }
        records[node] = *std::move(record);
        for (const NodeFile& file : files.at(node)) {
            if (file.origin == Origin::copied) {
                sources[file.path] = &file;
                if (node != self) {
                    others[file.path].push_back(copy_of(node, file.path));
                }
            }
        }
    }
    Succession succession;
    for (const auto& [path, file] : sources) {
        const Lineage next = succeed_copies(path, content_digest(file->content),
                                            copy_of(self, path), others[path], succession);
        records[self][path] = next;
        for (const HeldCopy& copy : others[path]) {
            records[copy.node][path] = next;
        }
    }
    for (auto& [node, record] : records) {
        if (auto text = lineages_text(std::move(record)); text != reports.at(node).generations) {
            succession.records[node] = {generations_file, std::move(text), 0600};
        }
    }
    return succession;
}

Status keep_earlier_version(const std::string& path, const std::filesystem::path& root) {
    const auto content = read_file(below_root(root, path), largest_node_file);
    if (!content) {
        return content.error().kind == ErrorKind::not_found ? Status() : fail(content.error());
    }
    const auto directory = below_root(below_root(root, earlier_versions_directory), path);
    TRY(make_state_folder(directory));
    std::error_code ignored; // then nothing is pruned
    std::set<std::filesystem::path> kept(std::filesystem::directory_iterator(directory, ignored),
                                         {});
    while (kept.size() >= kept_versions) {
        remove_file(kept.extract(kept.begin()).value());
    }
    const std::string name = fmt::format("{:%Y%m%dT%H%M%SZ}-{:.8}", fmt::gmtime(std::time(nullptr)),
                                         content_digest(*content));
    return replace_file(directory / name, *content, 0600);
}

std::vector<std::string> ancestors_of(const std::string& path, const std::filesystem::path& root) {
    const Lineage lineage =
        read_lineages(below_root(root, generations_file)).value_or(Lineages())[path];
    std::vector<std::string> digests;
    std::ranges::transform(lineage, std::back_inserter(digests), &Lineage::value_type::first);
    std::ranges::sort(digests, {}, [&](const std::string& digest) { return lineage.at(digest); });
    return digests;
}

Status add_ancestors(const std::string& path, const std::vector<std::string>& digests,
                     const std::filesystem::path& root) {
    const auto record = below_root(root, generations_file);
    Lineages lineages = TRY(read_lineages(record));
    for (const std::string& digest : digests) {
        if (!lineages[path].contains(digest)) {
            make_latest(lineages[path], digest);
        }
    }
    return replace_file(record, lineages_text(std::move(lineages)), 0600);
}

Status rewrite_with_generation(const std::string& path, std::string_view content,
                               const std::filesystem::path& root) {
    const auto record = below_root(root, generations_file);
    Lineages lineages = TRY(read_lineages(record));
    const std::string old = TRY(read_file(below_root(root, path), largest_node_file));
    make_latest(lineages[path], content_digest(old));
    make_latest(lineages[path], content_digest(content));
    TRY(keep_earlier_version(path, root));
    TRY(rewrite_file(below_root(root, path), content));
    return replace_file(record, lineages_text(std::move(lineages)), 0600);
}

} // namespace twinsite::deploy
