// All that twinsited reads: agents' messages, the kernel's and DRBD's words, smartctl's, its own
// file.
#include "tests/fuzz/input.hpp"
#include "twinsited/instance_survey.hpp"
#include "twinsited/kernel_events.hpp"
#include "twinsited/sensors.hpp"

#include <twinsite/alerts/recipients.hpp>

using namespace twinsite;
using namespace twinsite::daemon;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string text = fuzz::Input(data, size).text();
    if (const auto message = parse_message(text)) {
        fuzz::require(parse_message(to_datagram(*message)) == *message);
        Watchlist list;
        list.take(*message, message->sent);
        list.doubt(message->resource, message->sent);
        fuzz::survive(list.next_check(message->sent));
        list.tidy_up(message->sent + std::chrono::hours(100));
        fuzz::require(list.entries().empty());
    }
    fuzz::survive(troubled_mirror(text));
    fuzz::survive(parse_smart(text));
    fuzz::survive(pressure_value(text, "full", "avg60"));
    fuzz::survive(parse_standby_disk(text));
    fuzz::survive(parse_placement(text, "a"));
    fuzz::survive(guard::parse_managed_vms(text));
    fuzz::survive(hypervisor::parse_live_domain(text));
    fuzz::survive(alerts::parse_recipients(text));
    KernelNews().take(text);
    Health health(Milliseconds(1));
    health.restore(text, {});
    health.take({}, {});
    fuzz::survive(health.shown());
    return 0;
}
