#include <twinsite/base/text.hpp>
#include <twinsite/site/load.hpp>

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

namespace twinsite::site {

namespace {

constexpr double mib = 1 << 20;
/// A guest decides how many addresses it has and calls; the history stays small.
constexpr std::size_t most_addresses = 8;
constexpr double least_traffic_mib = 0.1; ///< per second

/// -1 for what is none.
double number_in(std::string_view text) {
    double number = -1;
    const auto* end = std::from_chars(text.data(), text.data() + text.size(), number).ptr;
    return end == text.data() + text.size() && number >= 0 && number < 1e20 ? number : -1;
}

/// conntrack writes IPv6 in full, libvirt does not. "" for what is no address.
std::string canonical(const std::string& address) {
    const int family = address.find(':') == std::string::npos ? AF_INET : AF_INET6;
    in6_addr bytes{};
    std::array<char, INET6_ADDRSTRLEN> text{};
    return inet_pton(family, address.c_str(), &bytes) == 1
               ? inet_ntop(family, &bytes, text.data(), text.size())
               : "";
}

/// virsh(1), domstats. Memory is in KiB.
void take_domain(Reading& reading, const std::string& domain,
                 std::map<std::string, double>& stats) {
    for (const auto& [key, value] : stats) {
        if (key == "cpu.time") {
            reading[{"cpu", domain}].total = value / 1e9;
        } else if (key.ends_with(".bytes")) {
            reading[{key.starts_with("net.") ? "network" : "disk", domain}].total += value / mib;
        }
    }
    // The guest's own figures are those of its boot unless it has a period, so the host's count.
    if (stats.contains("balloon.rss")) {
        reading[{"memory", domain}].total = stats["balloon.rss"] / 1024;
    }
}

} // namespace

void add(History& history, const History& more) {
    for (const auto& [metric, series] : more) {
        Series& sum = history[metric];
        sum = {sum.seconds + series.seconds, sum.total + series.total,
               std::max(sum.peak, series.peak)};
    }
}

std::string to_text(const History& history) {
    std::string text;
    for (const auto& [metric, series] : history) {
        text += fmt::format("{:.3f}\t{:.3f}\t{:.3f}\t{}\t{}\t{}\n", series.seconds, series.total,
                            series.peak, metric.kind, metric.name, metric.detail);
    }
    return text;
}

History parse_history(std::string_view text) {
    History history;
    for (const std::string_view line : lines(text)) {
        auto fields = split(line, "\t");
        fields.resize(6);
        const Series series{number_in(fields[0]), number_in(fields[1]), number_in(fields[2])};
        if (std::min({series.seconds, series.total, series.peak}) >= 0 && !fields[4].empty()) {
            history[{fields[3], fields[4], fields[5]}] = series;
        }
    }
    return history;
}

Reading read_domstats(std::string_view text) {
    constexpr std::string_view heading = "Domain: '";
    std::map<std::string, std::map<std::string, double>> domains;
    std::string domain;
    for (const std::string_view line : lines(text)) {
        const auto words = split(line, " =");
        if (line.starts_with(heading)) {
            domain = line.substr(heading.size(), line.size() - heading.size() - 1);
        } else if (words.size() == 2 && number_in(words[1]) >= 0) {
            domains[domain][words[0]] = number_in(words[1]);
        }
    }
    Reading reading;
    for (auto& [name, stats] : domains) {
        take_domain(reading, name, stats);
    }
    return reading;
}

void read_addresses(Reading& reading, const std::string& domain, std::string_view text) {
    std::size_t taken = 0;
    for (const std::string& word : split(text)) {
        const std::string address = canonical(word.substr(0, word.find('/')));
        const bool local =
            address.starts_with("127.") || address == "::1" || address.starts_with("fe80:");
        if (!address.empty() && !local && ++taken <= most_addresses) {
            reading[{"address", domain, address}];
        }
    }
}

void read_connection(Reading& reading, const std::map<std::string, std::string>& callers,
                     std::string_view line) {
    std::map<std::string, std::string> call; // the reply's fields have the same names
    double bytes = 0;
    for (const std::string& word : split(line)) {
        const auto end = word.find('=');
        call.emplace(word.substr(0, end), word.substr(end + 1));
        bytes += word.starts_with("bytes=") ? number_in(word.substr(end + 1)) : 0;
    }
    if (const auto caller = callers.find(canonical(call["src"]));
        caller != callers.end() && bytes > 0) {
        const auto which =
            fmt::format("{} {} {}", canonical(call["dst"]), call["sport"], call["dport"]);
        reading[{"traffic", caller->second, which}].total += bytes / mib;
    }
}

std::map<std::string, std::string> owners_of_addresses(const History& history) {
    std::map<std::string, std::string> owners;
    for (const auto& [metric, series] : history) {
        if (metric.kind == "address" && !owners.emplace(metric.detail, metric.name).second) {
            owners[metric.detail].clear();
        }
    }
    std::erase_if(owners, [](const auto& owner) { return owner.second.empty(); });
    return owners;
}

History between(const Reading& before, const Reading& now, double seconds) {
    History history;
    for (const auto& [metric, counter] : now) {
        const auto old = before.find(metric);
        const bool goes_on = old != before.end() && counter.total + 0.001 >= old->second.total;
        const double growth =
            goes_on ? std::max(counter.total - old->second.total, 0.0) : counter.total;
        if (metric.kind == "memory") {
            history[metric].total = counter.total * seconds;
        } else if (metric.kind == "traffic") {
            const auto callee = metric.detail.substr(0, metric.detail.find(' '));
            // While the caller's address was unknown, an old connection was not seen either.
            const auto known = before.lower_bound({"address", metric.name});
            if (known != before.end() && known->first.kind == "address" &&
                known->first.name == metric.name) {
                history[{metric.kind, metric.name, callee}].total += growth;
            }
        } else if (goes_on) { // otherwise it is unknown since when it counts
            history[metric].total = growth;
        }
    }
    for (auto& [metric, series] : history) {
        series.seconds = seconds;
        series.peak = series.mean();
    }
    std::erase_if(history, [](const auto& each) {
        return each.first.kind == "traffic" && each.second.peak < least_traffic_mib;
    });
    return history;
}

Load load_of(const History& history, const std::map<std::string, std::string>& vm_of) {
    const auto series_of = [&](const char* kind, const std::string& domain) {
        const auto found = history.find({kind, domain});
        return found == history.end() ? Series() : found->second;
    };
    auto owners = owners_of_addresses(history);
    Load load;
    for (const auto& [metric, series] : history) {
        const std::string& name = metric.name;
        if (metric.kind == "written") {
            load.written[name] += series.mean();
        } else if (metric.kind == "cpu" && vm_of.contains(name)) {
            load.vms[vm_of.at(name)] = {series, series_of("memory", name), series_of("disk", name),
                                        series_of("network", name)};
        } else if (metric.kind == "traffic" && vm_of.contains(name) &&
                   vm_of.contains(owners[metric.detail])) {
            load.traffic[std::minmax(vm_of.at(name), vm_of.at(owners[metric.detail]))] +=
                Series{std::max(series.seconds, series_of("cpu", name).seconds), series.total}
                    .mean();
        }
    }
    return load;
}

std::vector<std::string> sizing_hints(const Topology& topology, const Load& load, double seconds) {
    std::vector<std::string> hints;
    for (const Vm& vm : topology.vms) {
        const auto found = load.vms.find(vm.name);
        if (found == load.vms.end() || found->second.cpus.seconds < seconds) {
            continue;
        }
        const Series& cpus = found->second.cpus;
        const Series& memory = found->second.memory_mib;
        const auto given = static_cast<double>(vm.cpus);
        if (given > 0 && cpus.mean() > 0.8 * given) {
            hints.push_back(fmt::format("{} keeps its CPUs busy ({:.1f} of {}): it may need more.",
                                        vm.name, cpus.mean(), vm.cpus));
        } else if (given > 1 && cpus.peak < given / 4) {
            hints.push_back(fmt::format("{} never used more than {:.1f} of its {} CPUs.", vm.name,
                                        cpus.peak, vm.cpus));
        }
        if (memory.seconds > 0 && memory.peak < static_cast<double>(vm.memory_mib) / 2) {
            hints.push_back(fmt::format("{} never used more than {:.0f} of its {} MiB.", vm.name,
                                        std::ceil(memory.peak), vm.memory_mib));
        }
    }
    return hints;
}

} // namespace twinsite::site
