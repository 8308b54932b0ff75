#include <twinsite/site/probe_history.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace twinsite::site {
namespace {

class ProbeHistory : public ::testing::Test {
protected:
    ProbeHistory() {
        history.add(probe("target_red_last_0")).set("op-restart-digest", "01f7");
        history.add(probe("target_red_last_failure_0"));
    }

    static Xml probe(const std::string& id) {
        return {"lrm_rsc_op",
                {{"id", id},
                 {"operation", "monitor"},
                 {"interval", "0"},
                 {"rc-code", "0"},
                 {"call-id", "7"}},
                {}};
    }

    void expect_unchanged() {
        const Xml before = cib;
        EXPECT_THAT(erase_duplicate_probes(cib), ::testing::IsEmpty());
        EXPECT_EQ(cib, before);
    }

    Xml cib{"cib", {}, {}};
    Xml& history =
        cib.ensure("status")
            .add({"node_state", {{"id", "3"}}, {}})
            .ensure("lrm")
            .ensure("lrm_resources")
            .add({"lrm_resource", {{"provider", "twinsite"}, {"type", "iscsi-target"}}, {}});
};

TEST_F(ProbeHistory, loses_only_the_entry_without_a_restart_digest) {
    EXPECT_THAT(erase_duplicate_probes(cib),
                ::testing::ElementsAre("/cib/status/node_state[@id='3']//lrm_rsc_op"
                                       "[@id='target_red_last_failure_0' and @call-id='7']"));
    ASSERT_EQ(history.children.size(), 1U);
    EXPECT_EQ(history.children[0].get("id"), "target_red_last_0");
}

TEST_F(ProbeHistory, keeps_a_failed_probe) {
    history.children[1].set("rc-code", "1");
    expect_unchanged();
}

TEST_F(ProbeHistory, keeps_the_only_record_of_a_probe) {
    history.children[0].set("call-id", "8");
    expect_unchanged();
}

TEST_F(ProbeHistory, keeps_the_entries_of_vms) {
    history.set("type", "vm");
    expect_unchanged();
}

TEST_F(ProbeHistory, keeps_the_entries_of_other_providers) {
    history.set("provider", "heartbeat");
    expect_unchanged();
}

} // namespace
} // namespace twinsite::site
