// The lab of a campaign: brought up when it is needed, thrown away when a round has broken it.
#pragma once

#include "lab/scenario/stage.hpp"

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

namespace twinsite::lab {

class Arena {
public:
    /// OPTIONS: of `lab up`. With ATTACH the lab that is up is used, and never thrown away.
    /// TO_BOOT: what guests may need beyond the tiny one's time.
    Arena(std::filesystem::path build, std::vector<std::string> options, bool attach,
          Milliseconds to_boot = {})
        : build_(std::move(build))
        , options_(std::move(options))
        , attach_(attach)
        , to_boot_(to_boot) {}

    /// A lab where all is at home.
    Result<Stage*> ready();
    /// The next ready() begins with a new lab.
    void throw_away();

private:
    Status bring_up();

    std::filesystem::path build_;
    std::vector<std::string> options_;
    bool attach_;
    Milliseconds to_boot_;
    std::unique_ptr<LabControl> lab_;
    std::unique_ptr<Stage> stage_;
};

} // namespace twinsite::lab
