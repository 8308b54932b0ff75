// One event on a lab where all is at home: fail, compare, act as the runbook says, repair.
#pragma once

#include "lab/campaign/fault.hpp"
#include "lab/rehearsal/incident.hpp"
#include "lab/rehearsal/report.hpp"
#include "lab/scenario/stage.hpp"

namespace twinsite::lab {

/// TOPOLOGY is the lab's. Unless the result says home_again, the lab is of no further use.
/// TO_BOOT: what guests may need beyond the tiny one's time.
PlayedEvent drill(Stage& stage, const site::Topology& topology, const Incident& incident,
                  Milliseconds to_boot);

/// A round of the campaign: nothing is predicted, and no operator helps.
PlayedEvent drill(Stage& stage, const std::vector<Fault>& faults);

} // namespace twinsite::lab
