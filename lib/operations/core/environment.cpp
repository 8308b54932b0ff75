#include <twinsite/base/error_code.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/environment.hpp>
#include <twinsite/operations/names.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/domain.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <future>

namespace twinsite::operations {

Answers Remote::ask_each(const std::map<std::string, deploy::Errand>& requests,
                         Milliseconds timeout) {
    using Steady = std::chrono::steady_clock;
    std::map<std::string, Steady::time_point> arrivals;
    std::map<std::string, std::future<Result<deploy::Answer>>> pending;
    for (const auto& request : requests) {
        const auto ask = [this, &request, &arrival = arrivals[request.first], timeout] {
            auto answer = ask_one(request.first, request.second, timeout);
            arrival = Steady::now();
            return answer;
        };
        pending.emplace(request.first, std::async(std::launch::async, ask));
    }
    Answers answers;
    for (auto& [node, answer] : pending) {
        answers.emplace(node, answer.get());
    }
    // Otherwise the clock of a node that answered early would seem to be behind.
    for (auto& [node, answer] : answers) {
        if (answer && requests.at(node).look) {
            answer->report.time_ms +=
                std::chrono::duration_cast<Milliseconds>(Steady::now() - arrivals.at(node)).count();
        }
    }
    return answers;
}

Result<process::Output> Remote::run(const std::string& node, const deploy::Program& program) {
    constexpr Milliseconds ssh_allowance{30'000};
    deploy::Errand request;
    request.run = program;
    auto answer = ask_one(node, request, program.timeout + ssh_allowance);
    if (!answer) {
        return fail(answer.error().in(node));
    }
    return std::move(answer->output);
}

Result<std::string> Remote::run_ok(const std::string& node, const deploy::Program& program) {
    auto output = TRY(run(node, program));
    if (!output.ok()) {
        return fail(ErrorKind::internal,
                    fmt::format("{}: {} exited with status {}: {}", node, program.argv.front(),
                                output.exit_code, printable(output.error_text(), 300)));
    }
    return std::move(output.out);
}

std::string Checkpoint::get(const std::string& key) const {
    const auto found = values.find(key);
    return found == values.end() ? std::string() : found->second;
}

Status Checkpoint::save(const std::string& key, std::string value) {
    values[key] = std::move(value);
    return persist ? persist() : Status();
}

tl::unexpected<Error> bad_request(Error error) {
    error.source = ErrorSource::request;
    return fail(std::move(error));
}

tl::unexpected<Error> bad_request(std::string message) {
    return bad_request(Error{ErrorKind::invalid_config, std::move(message)});
}

Result<NamedDisk> find_disk(const site::Topology& topology, const std::string& name) {
    std::vector<std::string> known;
    for (const site::Lun& lun : topology.luns) {
        if (site::capabilities_of(lun).image_files && name.starts_with(lun.name + "/")) {
            const std::string file = name.substr(lun.name.size() + 1);
            if (!site::is_image_name(file)) {
                return bad_request(fmt::format("\"{}\" is not an image name such as {}/web.qcow2",
                                               printable(name), lun.name));
            }
            return NamedDisk{&lun, &lun.volumes.front(), file};
        }
        for (const site::Volume& volume : lun.volumes) {
            known.push_back(site::volume_name(lun, volume));
            const bool only_data =
                lun.has_grants() && lun.volumes.size() == 2 && !lun.is_grant_volume(volume);
            if (known.back() == name || (only_data && lun.name == name)) {
                return NamedDisk{&lun, &volume};
            }
        }
    }
    const bool is_volume = name.find('/') != std::string::npos;
    return bad_request(unknown_object(is_volume ? "volume" : "LUN", name, known));
}

} // namespace twinsite::operations
