#include "lab/campaign/arena.hpp"

#include <fmt/format.h>

#include <cstdio>

namespace twinsite::lab {

using std::chrono::seconds;

Status Arena::bring_up() {
    lab_ = std::make_unique<LabControl>(TWINSITE_LAB_FOLDER "/lab", build_);
    if (!attach_) {
        std::fflush(stdout);
        fmt::print(stderr, "bringing a lab up\n");
        TRY(lab_->up(options_));
    }
    const auto plan = TRY(read_site_plan(LabControl::state_folder() / "topology.json"));
    stage_ = std::make_unique<Stage>(*lab_, plan);
    stage_->listen();
    return {};
}

Result<Stage*> Arena::ready() {
    if (!stage_) {
        if (const Status up = bring_up(); !up) {
            throw_away();
            return fail(up.error());
        }
    }
    const Status home = stage_->wait(
        seconds(300) + to_boot_, [this] { return stage_->missing_at_home(stage_->observer({})); });
    if (!home) {
        return fail(home.error().kind, "the lab is not at home: " + home.error().message);
    }
    return stage_.get();
}

void Arena::throw_away() {
    stage_.reset();
    lab_.reset();
}

} // namespace twinsite::lab
