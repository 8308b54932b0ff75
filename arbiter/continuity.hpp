// Whether the witness is still the one that this host has been using. Each host keeps a counter at
// the witness and on its disk, and increments it whenever it sees a decision change. A witness that
// was restored from a snapshot has a lower one.
#pragma once

#include "arbiter/executor.hpp"

#include <twinsite/arbiter/transaction.hpp>
#include <twinsite/base/result.hpp>

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::arbiter {

class Continuity {
public:
    /// RECORD survives a reboot. URLS are those of the witness.
    Continuity(std::filesystem::path record, std::string host, const std::vector<std::string>& urls,
               Executor writer = run_at_once);

    [[nodiscard]] bool is_rolled_back(const WitnessState& seen) const;
    /// Fails while other HOSTS may still be using a previous witness, or the record is of a newer
    /// format.
    Status admit(const Hosts& hosts, const WitnessState& seen);
    /// The increment, if one is due.
    [[nodiscard]] std::optional<Transaction> next(const WitnessState& seen) const;
    /// The increment was committed, with SEEN as its result.
    void store(const WitnessState& seen);

private:
    [[nodiscard]] std::int64_t counter_in(const WitnessState& seen) const;

    std::filesystem::path record_;
    std::string host_;
    Names urls_;
    Executor writer_;
    Status readable_{};
    bool moving_ = false;
    std::int64_t counter_ = 0;
    std::string memory_{};
    std::string decisions_{}; ///< at the last increment
};

} // namespace twinsite::arbiter
