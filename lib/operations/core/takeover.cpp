#include "lib/operations/core/takeover.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/json_input.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/deploy/generations.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/site/domain_edit.hpp>

#include <fmt/format.h>
#include <sys/stat.h>

#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

constexpr Milliseconds record_copy_timeout{10'000};

/// Holds "record" and the files that it lists, each under stable_file_name() of its path.
std::filesystem::path copy_directory(const std::string& request) {
    return std::filesystem::path(operation_records_directory) / "others" /
           stable_file_name(request);
}

struct RecordCopy {
    OperationRecord record;
    std::string topology{};               ///< "" unless the operation has committed one
    std::vector<std::string> ancestors{}; ///< digests of the topologies that it has replaced
    std::vector<std::string> files{};
};

std::optional<RecordCopy> read_record_copy(const std::filesystem::path& directory) {
    const auto text = read_file(directory / "record", deploy::largest_node_file);
    try {
        const Json json = parse_json<Json>(text.value_or("null"), deploy::largest_node_file);
        if (json.is_object() && check_json_version(json, directory.string())) {
            return RecordCopy{record_from_json(json), json.at("topology"), json.at("ancestors"),
                              json.at("files")};
        }
    } catch (const Json::exception&) {
        return std::nullopt; // then the operation starts from the beginning
    }
    return std::nullopt;
}

/// The VMs' files that were written since the operation began.
std::vector<std::string> recent_vm_files(const Environment& env, std::int64_t since) {
    std::vector<std::string> paths;
    const auto loaded = config::load_topology(env.topology_file);
    for (const site::Vm& vm :
         loaded && loaded->topology ? loaded->topology->vms : std::vector<site::Vm>()) {
        for (const std::string& path : {vm.config, site::seed_image_path(vm.name)}) {
            if (struct stat file{}; ::stat(path.c_str(), &file) == 0 && file.st_mtime >= since) {
                paths.push_back(path);
            }
        }
    }
    return paths;
}

Status adopt_files(Environment& env, const std::string& request, const RecordCopy& copy) {
    deploy::Errand errand;
    for (const std::string& path : copy.files) {
        std::string content = TRY(read_file(
            env.path(copy_directory(request)) / stable_file_name(path), deploy::largest_node_file));
        errand.write.push_back({path, std::move(content), 0600, {}, deploy::Origin::copied});
    }
    TRY(env.remote.ask_one(env.node, errand, record_copy_timeout).map([](const auto&) {}));
    if (copy.topology.empty()) {
        return {};
    }
    // With its ancestors, so that the topology of the dead node counts as one when it returns.
    TRY(deploy::add_ancestors(default_topology_file, copy.ancestors, env.root));
    return commit_topology(env, copy.topology);
}

Status forget_on_return(Environment& env, const std::string& node, const std::string& request) {
    const site::Topology topology = TRY(load_topology(env));
    const std::string record =
        fmt::format("{}/{}.json", operation_records_directory, stable_file_name(request));
    return record_backlogs(env, topology,
                           {{node, {.deleted = {record, unfinished_topology_file}}}});
}

} // namespace

void RecordCopies::send(const deploy::Errand& errand) {
    std::map<std::string, deploy::Errand> requests;
    for (const std::string& node : nodes_) {
        if (!silent_.contains(node)) {
            requests[node] = errand;
        }
    }
    for (const auto& [node, answer] : env_.remote.ask_each(requests, record_copy_timeout)) {
        if (!answer) {
            silent_.insert(node);
        }
    }
}

void RecordCopies::update(const OperationRecord& record) {
    if (nodes_.empty()) {
        return;
    }
    const auto directory = copy_directory(record.operation.request);
    const bool committed = topology_committed(env_);
    Json json{{"topology", committed ? read_topology_text(env_).value_or("") : ""},
              {"ancestors", deploy::ancestors_of(default_topology_file, env_.root)},
              {"files", Json::array()}};
    deploy::Errand errand;
    std::string contents;
    for (const std::string& path : recent_vm_files(env_, record.operation.started)) {
        if (auto content = read_file(path, deploy::largest_node_file)) {
            contents += *content;
            json["files"].push_back(path);
            errand.write.push_back({directory / stable_file_name(path), *std::move(content), 0600});
        }
    }
    const auto text_of = [](const Json& value) {
        return value.dump(-1, ' ', false, Json::error_handler_t::replace);
    };
    // Most steps change nothing that a repeated run needs.
    std::string essence = deploy::content_digest(text_of(json) + text_of(record.values) + contents);
    if (std::exchange(sent_, essence) != essence) {
        json.update(record_to_json(record));
        errand.write.push_back({directory / "record", text_of(json), 0600});
        send(errand);
    }
}

void RecordCopies::remove(const std::string& request, bool resumed) {
    if (resumed || !sent_.empty()) {
        silent_.clear(); // they may have been rebooting
        forget_orphaned_operation(env_, request);
        send(
            {.write = {}, .run = {{{"rm", "-rf", "--", copy_directory(request)}, {}}}, .look = {}});
    }
}

std::vector<UnfinishedOperation> orphaned_operations(Environment& env) {
    std::vector<UnfinishedOperation> all;
    std::error_code absent;
    for (const auto& entry :
         std::filesystem::directory_iterator(env.path(copy_directory("").parent_path()), absent)) {
        if (const auto copy = read_record_copy(entry.path())) {
            all.push_back(copy->record.operation);
        }
    }
    const site::NodeNames down = all.empty() ? site::NodeNames() : down_nodes(env);
    std::erase_if(all, [&](const UnfinishedOperation& each) { return !down.contains(each.node); });
    return all;
}

void forget_orphaned_operation(const Environment& env, const std::string& request) {
    std::error_code absent;
    std::filesystem::remove_all(env.path(copy_directory(request)), absent);
}

Status dismiss_orphaned_operation(Environment& env, const UnfinishedOperation& operation) {
    const std::string& request = operation.request;
    TRY(take_over_operation(env, request, true));
    TRY(forget_on_return(env, operation.node, request));
    const site::Topology topology = TRY(load_topology(env));
    RecordCopies copies(env);
    for (const site::Node& node : present_nodes(env, topology.members())) {
        copies.add_node(node.name);
    }
    copies.remove(request, true);
    remove_operation_record(env, request);
    return {};
}

Status take_over_operation(Environment& env, const std::string& request, bool act) {
    auto copy = read_record_copy(env.path(copy_directory(request)));
    if (!copy || !down_nodes(env).contains(copy->record.operation.node)) {
        return {};
    }
    const std::string node = std::exchange(copy->record.operation.node, env.node);
    const std::string current = deploy::content_digest(TRY(read_topology_text(env)));
    if (std::ranges::count(copy->ancestors, current) == 0 && !copy->ancestors.empty()) {
        env.reporter.warning(fmt::format("The topology has changed since this command was "
                                         "interrupted on {}, so it starts from the beginning.",
                                         node));
        return {};
    }
    env.reporter.warning(fmt::format("{} over the unfinished run of {}, which is down.",
                                     act ? "This takes" : "With --yes, this takes", node));
    if (!act) {
        return {};
    }
    TRY(check_not_outdated(env));
    TRY(forget_on_return(env, node, request));
    TRY(adopt_files(env, request, *copy));
    TRY(write_operation_record(env, copy->record));
    forget_orphaned_operation(env, request);
    return {};
}

} // namespace twinsite::operations
