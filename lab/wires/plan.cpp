#include "lab/wires/plan.hpp"

#include "lab/wires/gateway.hpp"
#include "lab/wires/node_station.hpp"
#include "lab/wires/udp_station.hpp"

#include <twinsite/base/file.hpp>

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <stdexcept>
#include <string>

namespace twinsite::wires {

namespace {

using Json = nlohmann::json;

template <typename T>
T known(const std::optional<T>& value, const Json& entry) {
    if (!value) {
        throw std::invalid_argument("not understood: " + entry.dump());
    }
    return *value;
}

Ipv4 address_in(const Json& entry, const char* key) {
    return known(parse_ipv4(entry.at(key).get<std::string>()), entry);
}

Port port_of(const Json& entry) {
    return {.name = entry.at("name"),
            .network = entry.at("network"),
            .sites = entry.at("sites"),
            .mac = known(parse_mac(entry.at("mac").get<std::string>()), entry)};
}

Result<std::unique_ptr<Station>> gateway_of(const Json& entry, Station::Send send) {
    std::vector<Forwarding> forwardings;
    for (const Json& each : entry.at("forward")) {
        forwardings.push_back({.loopback_port = each.at("loopback_port"),
                               .node = address_in(each, "node"),
                               .node_port = each.at("port")});
    }
    return open_gateway(address_in(entry, "address"), forwardings, std::move(send));
}

Result<std::unique_ptr<Station>> station_of(const Json& entry, const Port& port,
                                            const std::filesystem::path& folder,
                                            Station::Send send) {
    if (entry.contains("gateway")) {
        return gateway_of(entry.at("gateway"), std::move(send));
    }
    if (entry.contains("device")) {
        const Json& device = entry.at("device");
        return std::make_unique<UdpStation>(
            Device{.host = {port.mac, address_in(device, "address")},
                   .port = device.at("port"),
                   .loopback_port = device.at("loopback_port")},
            std::move(send));
    }
    return NodeStation::open(folder / port.name, std::move(send));
}

} // namespace

// NOLINTBEGIN(clang-analyzer-cplusplus.NewDeleteLeaks): it loses a unique_ptr that TRY hands on
Result<std::unique_ptr<Switch>> build_switch(const std::filesystem::path& file) {
    const std::string text = TRY(read_file(file));
    try {
        const Json entries = Json::parse(text).at("ports");
        std::vector<Port> ports;
        for (const Json& entry : entries) {
            ports.push_back(port_of(entry));
        }
        auto made = std::make_unique<Switch>(Wiring(ports));
        for (std::size_t i = 0; i < ports.size(); ++i) {
            made->attach(
                i, TRY(station_of(entries[i], ports[i], file.parent_path(), made->sender(i))));
        }
        return made;
    } catch (const std::exception& error) { // also those of the JSON library
        return fail(ErrorKind::invalid_config, fmt::format("{}: {}", file.string(), error.what()));
    }
}
// NOLINTEND(clang-analyzer-cplusplus.NewDeleteLeaks)

} // namespace twinsite::wires
