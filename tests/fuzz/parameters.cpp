// A resource's parameters, as whoever may write the cluster's configuration gives them. The first
// line chooses agent and action; every other one is NAME=VALUE.
#include "agents/iscsi-target/settings.hpp"
#include "agents/mirror/settings.hpp"
#include "agents/vip/settings.hpp"
#include "agents/vm/settings.hpp"
#include "ocf/request.hpp"
#include "tests/fuzz/input.hpp"

#include <twinsite/base/text.hpp>

using namespace twinsite;

namespace {

void read_settings(unsigned agent, const ocf::Request& request) {
    switch (agent) {
    case 0:
        if (const auto settings = vip::read_settings(request)) {
            for (const vip::WantedAddress& each : settings->addresses) {
                fuzz::require(!each.prefix || *each.prefix <= each.address.bits());
            }
        }
        break;
    case 1:
        fuzz::survive(iscsi_target::specification_of(request.values));
        break;
    case 2:
        fuzz::survive(mirror::Settings::from(request));
        break;
    default:
        fuzz::survive(vm::read_settings(request));
    }
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    fuzz::Input input(data, size);
    const unsigned agent = input.choice(4);
    const char* action = input.choice(2) == 0 ? "start" : "stop";
    const ocf::Description& description = agent == 0   ? vip::description()
                                          : agent == 1 ? iscsi_target::description()
                                          : agent == 2 ? mirror::description()
                                                       : vm::description();
    ocf::Environment environment;
    const std::string text = input.text();
    for (const std::string_view line : lines(text)) {
        const auto equals = line.find('=');
        if (equals != std::string_view::npos) {
            environment.emplace("OCF_RESKEY_" + std::string(line.substr(0, equals)),
                                line.substr(equals + 1));
        }
    }
    const SystemClock clock;
    if (const auto request = ocf::parse_request(description, action, environment, clock)) {
        read_settings(agent, *request);
    }
    return 0;
}
