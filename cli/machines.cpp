#include "cli/machines.hpp"

#include "cli/command.hpp"
#include "cli/fleet.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/migration.hpp>
#include <twinsite/deploy/node_files.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <random>

namespace twinsite::cli {

namespace {

using deploy::Errand;
using deploy::Step;

constexpr Milliseconds look_timeout{240000};
constexpr Milliseconds for_ssh{30000};

/// As corosync-keygen(8) makes them.
std::string new_key() {
    std::string key(256, '\0');
    std::random_device random;
    for (char& byte : key) {
        byte = static_cast<char>(random());
    }
    return key;
}

} // namespace

Status Machines::collect_files() {
    if (topology_.node(own_name()) == nullptr) {
        return fail(ErrorKind::conflict,
                    fmt::format("this host is called \"{}\", which is not a node of the topology: "
                                "run the command on a node",
                                own_name()));
    }
    if (topology_.node(own_name())->remote) {
        return fail(
            ErrorKind::conflict,
            fmt::format(
                "{} is a remote node and does not have the cluster's keys: run the command on {}",
                own_name(), topology_.members().front().name));
    }
    // Once for each process: deploy runs sync, and both must write the same.
    static const std::string key = new_key();
    static const std::string secret = deploy::random_hex(48);
    const deploy::Sources sources{.topology = options_.topology,
                                  .drbd_handler = TWINSITE_DRBD_HANDLER,
                                  .new_key = key,
                                  .new_mirror_secret = secret};
    for (const site::Node& node : topology_.nodes) {
        files_[node.name] = TRY(deploy::files_for(topology_, node, sources));
    }
    return check_new_secrets();
}

/// A secret that is missing only on this host must not replace the one that the cluster uses.
Status Machines::check_new_secrets() {
    std::set<std::string> paths{topology_.wire.encryption ? topology_.wire.key_file : ""};
    for (const site::Lun& lun : topology_.luns) {
        paths.insert(lun.mirror.secret_file);
    }
    for (const std::string& path : paths) {
        if (std::error_code ignored; path.empty() || std::filesystem::exists(path, ignored)) {
            continue;
        }
        new_secret_ = path;
        std::map<std::string, Errand> errands;
        for (const site::Node& node : topology_.members()) {
            errands[node.name].run = {.argv = {"test", "-e", path}, .input = {}};
            errands[node.name].look.emplace();
        }
        for (const auto& [node, answer] : ask_each(errands, look_timeout)) {
            if (answer && answer->output.ok() && answer->report.cluster == topology_.cluster) {
                return fail(ErrorKind::conflict,
                            fmt::format("{0} is missing on this host, but {1} has it: run this "
                                        "command there, or copy it with \"scp -p {1}:{0} {0}\"",
                                        path, node));
            }
        }
    }
    return {};
}

void Machines::look(Scope scope) {
    std::map<std::string, Errand> errands;
    for (const site::Node& node : topology_.nodes) {
        deploy::Questions questions;
        if (scope != Scope::files) {
            questions = deploy::questions_for(topology_, node);
        }
        if (scope != Scope::everything) {
            questions.addresses.clear();
            questions.hypervisors.clear();
        }
        questions.inventory = scope == Scope::everything;
        questions.libvirt = node.compute && scope != Scope::storage;
        questions.files = files_[node.name];
        errands[node.name] = {.write = {}, .run = {}, .look = std::move(questions)};
    }
    reports_.clear();
    silent_.clear();
    for (auto& [node, answer] : ask_each(errands, look_timeout)) {
        if (answer) {
            reports_[node] = std::move(answer->report);
        } else {
            silent_[node] = answer.error().message;
        }
    }
}

bool Machines::differs(const std::string& node, const std::string& path) const {
    const auto report = reports_.find(node);
    return report != reports_.end() &&
           std::find(report->second.differing.begin(), report->second.differing.end(), path) !=
               report->second.differing.end();
}

const deploy::NodeFile* Machines::file(const std::string& node, const std::string& path) const {
    const auto& files = files_.at(node);
    const auto found = std::find_if(files.begin(), files.end(),
                                    [&](const auto& each) { return each.path == path; });
    return found == files.end() ? nullptr : &*found;
}

Status Machines::write_files() {
    if (!new_secret_.empty() && !silent_.empty()) {
        return fail(ErrorKind::unreachable,
                    fmt::format("{} cannot be generated while {} is unreachable", new_secret_,
                                silent_.begin()->first));
    }
    std::map<std::string, Errand> errands;
    for (const auto& [node, said] : reports_) {
        Errand errand;
        for (const std::string& path : said.differing) {
            if (const deploy::NodeFile* wanted = file(node, path); wanted != nullptr) {
                errand.write.push_back(*wanted);
            }
        }
        // Now DRBD can say what its copies are.
        errand.look = deploy::questions_for(topology_, *topology_.node(node));
        errand.look->addresses.clear();
        errand.look->hypervisors.clear();
        if (!errand.write.empty()) {
            progress_.doing(node, fmt::format("write {} file{}", errand.write.size(),
                                              errand.write.size() == 1 ? "" : "s"));
        }
        errands[node] = std::move(errand);
    }
    // This host first: a key that is new must be here when the next run asks for it.
    const std::string self = own_name();
    if (const auto own = errands.find(self); own != errands.end()) {
        reports_[self] = TRY(ask_one(self, own->second, look_timeout)).report;
        errands.erase(own);
    }
    for (auto& [node, answer] : ask_each(errands, look_timeout)) {
        if (!answer) {
            return fail(answer.error().in(node));
        }
        reports_[node] = std::move(answer->report);
    }
    return {};
}

Result<process::Output> Machines::run(const Step& step) {
    Errand errand{.write = step.files, .run = {}, .look = {}};
    if (!step.program.argv.empty()) {
        errand.run = step.program;
    }
    auto answer = ask_one(step.node, errand, step.program.timeout + for_ssh);
    return answer ? Result<process::Output>(std::move(answer->output))
                  : fail(answer.error().in(fmt::format("{}: {}", step.node, step.what)));
}

void Machines::preview(const std::vector<Step>& steps) const {
    for (const Step& step : steps) {
        if (!step.program.argv.empty()) {
            progress_.would(step.node, join(step.program.argv, " "));
            continue;
        }
        for (const deploy::NodeFile& file : step.files) {
            progress_.would(step.node, "write " + file.path);
        }
    }
}

Status Machines::take(const std::vector<Step>& steps) {
    for (const Step& step : steps) {
        progress_.doing(step.node, step.what);
        const auto output = TRY(run(step));
        if (!output.ok()) {
            return fail(ErrorKind::internal,
                        fmt::format("{}: {}: {} exited with status {}: {}", step.node, step.what,
                                    step.program.argv.front(), output.exit_code,
                                    printable(output.error_text(), 300)));
        }
    }
    return {};
}

NodeComparison compare_nodes(const Options& options, const site::Topology& topology) {
    NodeComparison result;
    if (topology.node(own_name()) == nullptr) {
        return result;
    }
    Machines machines(options, topology);
    if (const auto collected = machines.collect_files(); !collected) {
        result.left_out.push_back(
            fmt::format("files of the nodes not compared: {}", collected.error().message));
        return result;
    }
    machines.look(Machines::Scope::files);
    for (const auto& [node, why] : machines.silent()) {
        result.left_out.push_back(fmt::format("files of {} not compared: {}", node, why));
    }
    result.findings = deploy::check_files(machines.reports());
    const auto clocks = deploy::check_clocks(machines.reports());
    result.findings.insert(result.findings.end(), clocks.begin(), clocks.end());
    std::ranges::move(deploy::check_certificates(topology, machines.reports(), std::time(nullptr)),
                      std::back_inserter(result.findings));
    return result;
}

} // namespace twinsite::cli
