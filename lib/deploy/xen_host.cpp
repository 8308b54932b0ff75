#include "lib/deploy/xen_host.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/xen_host.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::deploy {

namespace {

constexpr Milliseconds xen_probe_timeout{30'000};

/// The value in the last line "KEY SEPARATOR VALUE" of TEXT.
std::string xen_setting(std::string_view text, std::string_view key, char separator) {
    std::string_view value;
    for (const std::string_view line : lines(text)) {
        if (const std::size_t at = line.find(separator);
            at != std::string_view::npos && trim(line.substr(0, at)) == key) {
            value = trim(line.substr(at + 1));
        }
    }
    return std::string(value);
}

Status read_xen_info(NodeReport& report, std::string_view info) {
    const auto number = [&](const char* key) {
        return parse_integer(xen_setting(info, key, ':'), 1, INT64_MAX)
            .map_error(
                [&](const Error& error) { return error.in(fmt::format("xl info, {}", key)); });
    };
    const std::int64_t memory_mib = TRY(number("total_memory"));
    const std::int64_t cpus = TRY(number("nr_cpus"));
    if (std::ranges::any_of(
            split(xen_setting(info, "xen_commandline", ':')), [](const std::string& option) {
                return option.starts_with("dom0_mem=") && option.find("max:") != std::string::npos;
            })) {
        report.xen.dom0_mib = report.memory_mib;
    }
    report.memory_mib = memory_mib;
    if (report.inventory.cpus > 0) {
        report.inventory.cpus = cpus;
    }
    report.versions["Xen"] = printable(xen_setting(info, "xen_version", ':'), 24);
    return {};
}

} // namespace

void probe_xen(NodeReport& report, process::CommandRunner& runner, const Clock& clock,
               const std::filesystem::path& root) {
    if (!is_xen_control_domain(root).value_or(true)) {
        return;
    }
    const auto run = [&](std::vector<std::string> argv) {
        return runner.run_ok({std::move(argv), {}, {}}, Deadline::after(clock, xen_probe_timeout));
    };
    XenReport& xen = report.xen;
    xen.dom0 = true;
    const Status read = run({"xl", "info"}).and_then([&](const std::string& info) {
        return read_xen_info(report, info);
    });
    xen.error = read ? "" : read.error().message;
    xen.default_uri = trim(run({"virsh", "uri"}).value_or(""));
    // Debian's script restores domains even with XENDOMAINS_RESTORE=false.
    const std::string save = xen_setting(read_file(root / "etc/default/xendomains").value_or(""),
                                         "XENDOMAINS_SAVE", '=');
    xen.saves_domains = !split(save.substr(0, save.find('#')), "\"' \t").empty();
}

std::vector<Check> check_xen_host(const site::Topology& topology, const site::Node& node,
                                  const NodeReport& report) {
    std::vector<Check> checks;
    const XenReport& xen = report.xen;
    const auto add = [&](bool applies, Verdict verdict, const std::string& text) {
        if (applies && node.compute) {
            checks.push_back({node.name, "Xen", verdict, text});
        }
    };
    if (!topology.xen() || !xen.dom0) {
        add(xen.dom0, Verdict::warning,
            R"(it runs Xen, so KVM is not available: set "hypervisor": "xen" in the topology)");
        add(topology.xen(), Verdict::error,
            "it is not running as dom0, or its twinsite does not support Xen: install "
            "xen-system-amd64 and boot Xen");
        return checks;
    }
    add(!xen.error.empty(), Verdict::error, xen.error);
    add(!xen.default_uri.starts_with("xen:///"), Verdict::error,
        fmt::format("virsh connects to {}: install libvirt-daemon-driver-xen, restart libvirtd, "
                    "and remove any other default URI",
                    xen.default_uri.empty() ? "no hypervisor" : printable(xen.default_uri)));
    add(xen.saves_domains, Verdict::error,
        "xendomains would restore guests at boot that may have run elsewhere since: set "
        "XENDOMAINS_SAVE=\"\" in /etc/default/xendomains");
    add(xen.error.empty() && xen.dom0_mib == 0, Verdict::warning,
        "dom0 loses memory with each guest that starts: boot Xen with dom0_mem=SIZE,max:SIZE");
    add(node.memory_mib > 0 && xen.dom0_mib > node.reserve_mib, Verdict::warning,
        fmt::format("dom0 has {} MiB, but the topology reserves {} MiB: raise \"reserve_mib\"",
                    xen.dom0_mib, node.reserve_mib));
    return checks;
}

} // namespace twinsite::deploy
