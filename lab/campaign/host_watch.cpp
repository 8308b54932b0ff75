#include "lab/campaign/host_watch.hpp"

#include <twinsite/base/file.hpp>

#include <map>
#include <string>

namespace twinsite::lab {

HostWatch::HostWatch(Stage& stage, TimePoint began)
    : stage_(stage)
    , began_(began)
    , thread_([this](const std::stop_token& stop) { watch(stop); }) {}

std::vector<HostLoss> HostWatch::finish() {
    thread_ = {};
    return losses_;
}

void HostWatch::watch(const std::stop_token& stop) {
    std::map<std::string, std::string> kernels;
    while (!stop.stop_requested()) {
        for (const std::string& host : stage_.plan().node_names) {
            const std::string pid =
                read_file(LabControl::state_folder() / "pids" / host).value_or("");
            if (!kernels[host].empty() && kernels[host] != pid) {
                losses_.push_back({host, seconds_between(began_, stage_.now())});
            }
            kernels[host] = pid;
        }
        std::this_thread::sleep_for(Milliseconds(50));
    }
}

} // namespace twinsite::lab
