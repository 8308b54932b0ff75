// A witness that was set up anew has forgotten who wrote a LUN alone. Its silence about a LUN
// proves something again once this host has seen both copies the same (may_trust_anew).
#pragma once

#include "arbiter/executor.hpp"

#include <twinsite/arbiter/witness_state.hpp>
#include <twinsite/base/deadline.hpp>

#include <filesystem>
#include <string>

namespace twinsite::arbiter {

class Trust {
public:
    /// RECORD outlasts a reboot. What cannot be read there is not trusted.
    Trust(std::filesystem::path record, const Clock& clock, Executor writer = run_at_once);

    /// The witness has this memory (WitnessState::memory).
    void hear(const std::string& memory);
    /// A monitor has found both copies of LUN the same.
    void note_whole(const std::string& lun);
    [[nodiscard]] bool covers(const std::string& lun) const { return luns_.contains(lun); }
    /// The error if a newer release stored the record, otherwise "".
    [[nodiscard]] const std::string& refusal() const { return refusal_; }

private:
    std::filesystem::path record_;
    const Clock& clock_;
    Executor writer_;
    std::string memory_;
    TimePoint heard_since_;
    Names luns_;
    std::string refusal_;
};

} // namespace twinsite::arbiter
