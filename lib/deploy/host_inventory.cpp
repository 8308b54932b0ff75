#include "lib/deploy/host_probe.hpp"

#include <twinsite/base/json_input.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/guest_networks.hpp>

#include <fmt/format.h>
#include <unistd.h>

#include <nlohmann/json.hpp>

namespace twinsite::deploy {

namespace {

constexpr Milliseconds inventory_timeout{30000};

Interface interface_from(const nlohmann::json& link) {
    const std::string kind =
        link.value("linkinfo", nlohmann::json::object()).value("info_kind", "");
    Interface interface {
        .name = link.at("ifname"), .bridge = kind == "bridge" || kind == "openvswitch",
        .alternative_names = link.value("altnames", std::vector<std::string>())
    };
    for (const auto& address : link.value("addr_info", nlohmann::json::array())) {
        if (address.value("scope", "") == "global" && !address.value("temporary", false)) {
            interface.addresses.push_back(fmt::format("{}/{}",
                                                      address.at("local").get<std::string>(),
                                                      address.at("prefixlen").get<int>()));
            if (address.value("dynamic", false)) {
                interface.expiring_addresses.push_back(interface.addresses.back());
            }
        }
    }
    return interface;
}

Result<std::vector<Interface>> list_interfaces(process::CommandRunner& runner,
                                               const Deadline& deadline) {
    const std::string text = TRY(runner.run_ok({list_links().argv, {}, {}}, deadline));
    try {
        std::vector<Interface> interfaces;
        for (const auto& link : parse_json<nlohmann::json>(text)) {
            interfaces.push_back(interface_from(link));
        }
        return interfaces;
    } catch (const nlohmann::json::exception&) {
        return fail(ErrorKind::protocol, "the output of \"ip -json address\" cannot be parsed");
    }
}

/// ARGV is an LVM report of a name, a size and, optionally, the percentage in use.
Status append_pools(std::vector<StoragePool>& pools, std::vector<std::string> argv,
                    process::CommandRunner& runner, const Deadline& deadline) {
    argv.insert(argv.end(), {"--noheadings", "--nosuffix", "--units", "m"});
    const std::string text = TRY(runner.run_ok({std::move(argv), {}, {{"LC_ALL", "C"}}}, deadline));
    const auto whole_part = [](std::string_view number, std::int64_t limit) {
        return parse_integer(number.substr(0, number.find('.')), 0, limit);
    };
    for (const std::string_view line : lines(text)) {
        if (const auto columns = split(line); columns.size() >= 2) {
            const std::int64_t size = TRY(whole_part(columns[1], INT64_MAX / 100));
            const std::int64_t used = columns.size() > 2 ? TRY(whole_part(columns[2], 100)) : 0;
            pools.push_back({columns[0], size * (100 - used) / 100});
        }
    }
    return {};
}

Result<std::vector<StoragePool>> list_pools(process::CommandRunner& runner,
                                            const Deadline& deadline) {
    std::vector<StoragePool> pools;
    TRY(append_pools(pools, {"vgs", "--options", "vg_name,vg_free"}, runner, deadline));
    if (!pools.empty()) {
        TRY(append_pools(pools,
                         {"lvs", "--select", "segtype=thin-pool", "--options",
                          "lv_full_name,lv_size,data_percent"},
                         runner, deadline));
    }
    return pools;
}

} // namespace

Inventory take_inventory(bool with_pools, process::CommandRunner& runner, const Clock& clock) {
    const auto deadline = [&] { return Deadline::after(clock, inventory_timeout); };
    Inventory inventory{.cpus = std::max(1L, ::sysconf(_SC_NPROCESSORS_ONLN)),
                        .kvm = ::access("/dev/kvm", F_OK) == 0};
    if (auto interfaces = list_interfaces(runner, deadline())) {
        inventory.interfaces = *std::move(interfaces);
    } else {
        inventory.interface_error = interfaces.error().message;
    }
    // QEMU also lists drivers whose module is missing. Without a portal it exits at once.
    const auto qemu = run_emulator(
        {"-machine", "none", "-nodefaults", "-display", "none", "-drive", "if=none,driver=iscsi"},
        runner, clock);
    inventory.lacks_qemu_iscsi = qemu && qemu->err.find("Unknown driver") != std::string::npos;
    const auto tgt = runner.run({{"tgtadm", "--version"}, {}, {}}, deadline());
    inventory.lacks_tgt = !tgt && tgt.error().kind == ErrorKind::not_installed;
    if (!with_pools) {
        return inventory;
    }
    if (auto pools = list_pools(runner, deadline())) {
        inventory.pools = *std::move(pools);
    } else if (pools.error().kind != ErrorKind::not_installed) {
        inventory.pool_error = pools.error().message;
    }
    return inventory;
}

} // namespace twinsite::deploy
