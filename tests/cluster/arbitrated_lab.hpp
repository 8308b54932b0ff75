// What the scenarios of the isolation policy "arbitrated" are written with.
#pragma once

#include "lab/scenario/sites.hpp"
#include "tests/cluster/lab_session.hpp"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

namespace twinsite::lab {

using Names = std::vector<std::string>;

/// An event that begins and ends with everything at home.
class Story : public Script {
public:
    explicit Story(Stage& stage);

    /// A guest that came home may be on either host of its site.
    void place(const std::string& guest, const std::string& node);
    /// The sites lose each other, and all guests write again.
    void cut();
    /// GUESTS, by default all, count for so long.
    void all_count(std::chrono::seconds duration, Names guests = {});
    /// Until GUESTS have written since now, in SITE.
    void await_in(const std::string& site, const Names& guests);
    /// GUESTS fall silent, and nobody starts them for so long.
    void stay_down(const Names& guests, std::chrono::seconds duration);
    /// Until `twinsite status` on NODE says WORDS.
    void await_status(const std::string& node, const std::string& words);
    enum class Traffic { all, corosync };
    /// NODE hears no such TRAFFIC from OTHERS any more, on any network; they still hear it.
    void deafen(const std::string& node, const Names& others, Traffic traffic = Traffic::all);
    void hear_again(const std::string& node);
    /// Everything comes home; only NODES may have booted, and only GUESTS restarted.
    EventResult end(const Names& nodes = {}, const Names& guests = {});

private:
    std::map<std::string, std::string> booted_;
};

/// A suite of such events in one lab.
class ArbitratedLab : public ::testing::TestWithParam<Event> {
protected:
    static void SetUpTestSuite() { LabSession::choose("topology.json", {"--arbitrated"}); }
    static void TearDownTestSuite() { LabSession::end(); }
};

/// Instead of its bytes.
inline void PrintTo(const Event& event,
                    std::ostream* out) { // NOLINT(readability-identifier-naming)
    *out << event.id;
}

inline std::string id_of(const ::testing::TestParamInfo<Event>& event) {
    return event.param.id;
}

} // namespace twinsite::lab
