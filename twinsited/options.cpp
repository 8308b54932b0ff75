#include "twinsited/options.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <map>

namespace twinsite::daemon {

namespace {

using Values = std::map<std::string, std::string, std::less<>>;

Result<Milliseconds> seconds_in(const Values& values, const char* name) {
    constexpr std::int64_t month = 2'600'000;
    return parse_integer(values.at(name), 1, month)
        .map([](std::int64_t seconds) { return Milliseconds(seconds * 1000); })
        .map_error([&](const Error& error) { return error.in(name); });
}

Result<std::optional<Endpoint>> endpoint_in(const Values& values) {
    if (values.at("--metrics") == "none") {
        return std::nullopt;
    }
    Endpoint endpoint = TRY(parse_endpoint(values.at("--metrics")));
    endpoint.certificate_file = values.at("--tls-certificate");
    endpoint.key_file = values.at("--tls-key");
    if (endpoint.certificate_file.empty() != endpoint.key_file.empty()) {
        return fail(ErrorKind::invalid_config,
                    "--tls-certificate and --tls-key must be used together");
    }
    return endpoint;
}

Values defaults() {
    const HealthOptions health;
    return {{"--metrics", "127.0.0.1:9943"},
            {"--tls-certificate", ""},
            {"--tls-key", ""},
            {"--topology", health.topology},
            {"--sensors", health.sensors},
            {"--health-interval", std::to_string(health.interval.count() / 1000)},
            {"--health-hold", std::to_string(health.hold.count() / 1000)}};
}

} // namespace

std::string_view usage() {
    return R"(usage: twinsited [OPTION...] [status | read-disks]

Reports failures of twinsite resources on this host to Pacemaker immediately, speeds up VM
monitors, monitors host health and serves metrics. See twinsited(8).

  status                      Show the state of the running daemon
  read-disks                  Collect SMART data from the disks for the daemon
  --metrics=ADDRESS:PORT      Address for /metrics, or "none" (default: 127.0.0.1:9943)
  --tls-certificate=FILE      Serve metrics over TLS with this certificate
  --tls-key=FILE              Private key of the certificate, readable by root only
  --topology=FILE             Topology file (default: /etc/twinsite/topology.json)
  --sensors=DIRECTORY         Directory that contains sys, proc and run (default: /)
  --health-interval=SECONDS   Interval between sensor readings (default: 10)
  --health-hold=SECONDS       Time without a fault before an alarm clears (default: 3600)
)";
}

Result<Options> parse_options(std::span<const std::string_view> words) {
    const std::map<std::string_view, Options::Verb> verbs{{"status", Options::Verb::status},
                                                          {"read-disks", Options::Verb::read_disks},
                                                          {"--help", Options::Verb::help},
                                                          {"-h", Options::Verb::help}};
    Options options;
    Values values = defaults();
    for (auto word = words.begin(); word != words.end(); ++word) {
        const auto equals = word->find('=');
        const auto value = values.find(word->substr(0, equals));
        if (verbs.contains(*word)) {
            options.verb = verbs.at(*word);
        } else if (value == values.end()) {
            return fail(
                ErrorKind::invalid_config,
                fmt::format("unknown argument \"{}\": see twinsited --help", printable(*word)));
        } else if (equals == std::string_view::npos && word + 1 == words.end()) {
            return fail(ErrorKind::invalid_config, value->first + " needs a value");
        } else {
            value->second = equals == std::string_view::npos ? *++word : word->substr(equals + 1);
        }
    }
    options.metrics = TRY(endpoint_in(values));
    options.health.topology = values.at("--topology");
    options.health.sensors = values.at("--sensors");
    options.health.interval = TRY(seconds_in(values, "--health-interval"));
    options.health.hold = TRY(seconds_in(values, "--health-hold"));
    return options;
}

} // namespace twinsite::daemon
