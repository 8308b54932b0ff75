#include "lab/scenario/instance_watch.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <map>

namespace twinsite::lab {

InstanceWatch::InstanceWatch(Stage& stage)
    : stage_(stage)
    , thread_([this](const std::stop_token& stop) { watch(stop); }) {}

std::vector<InstanceWatch::Overlap> InstanceWatch::finish() {
    thread_ = {};
    return overlaps_;
}

void InstanceWatch::watch(const std::stop_token& stop) {
    std::map<std::string, std::size_t> seen;
    for (const std::string& guest : stage_.plan().guest_names()) {
        seen[guest] = stage_.history(guest).size();
    }
    std::vector<std::jthread> checks; // a node that does not answer must not delay the others
    while (!stop.stop_requested()) {
        for (auto& [guest, next] : seen) {
            for (const GuestHistory history = stage_.history(guest); next < history.size();
                 ++next) {
                const GuestLine& line = history[next];
                for (const std::string& node : stage_.plan().node_names) {
                    if (line.kind == GuestLine::Kind::booted && node != line.node) {
                        checks.emplace_back(&InstanceWatch::check, this, guest, line, node);
                    }
                }
            }
        }
        std::this_thread::sleep_for(Milliseconds(250));
    }
}

void InstanceWatch::check(const std::string& guest, const GuestLine& boot,
                          const std::string& node) {
    const auto printed = stage_.lab().on(
        node, fmt::format("ps -o etimes= -p \"$(pgrep --oldest -f '[g]uest={},')\"", guest),
        std::chrono::seconds(10));
    const auto age = parse_integer(trim(printed.value_or("")), 0, INT32_MAX);
    // A process that is younger than the boot is the destination of a migration.
    if (age && static_cast<double>(*age) > seconds_between(boot.at, stage_.now())) {
        const std::lock_guard lock(mutex_);
        overlaps_.push_back({node, fmt::format("{} booted on {} while it had a qemu process on {}",
                                               guest, boot.node, node)});
    }
}

} // namespace twinsite::lab
