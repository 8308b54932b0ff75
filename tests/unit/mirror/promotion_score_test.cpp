#include "agents/mirror/attributes.hpp"
#include "agents/mirror/settings.hpp"
#include "tests/support/fake_clock.hpp"

#include <gtest/gtest.h>

namespace twinsite::mirror {
namespace {

/// pacemaker-attrd writes to the CIB what changes, and everything at a refresh.
class Attributes final : public process::CommandRunner {
public:
    std::string cib;
    std::string daemon;
    int refreshes = 0;

    Result<process::Output> run(const process::Command& command,
                                const Deadline& /*deadline*/) override {
        const std::string& what = command.argv.back();
        if (what == "--query") {
            return process::Output{cib.empty() ? 105 : 0, cib, ""};
        }
        if (what.starts_with("--name=master-")) {
            return process::Output{
                0, "host=\"another\" value=\"10000\"\nvalue=\"" + daemon + "\"\n", ""};
        }
        if (what == "--refresh") {
            ++refreshes;
            cib = daemon;
        } else if (const std::string value = what.substr(what.find('=') + 1); value != daemon) {
            cib = daemon = value;
        }
        return process::Output{0, "", ""};
    }
};

TEST(PublishedScore, reaches_the_cib_and_rewrites_all_attributes_only_when_that_has_lost_it) {
    const testing::FakeClock clock;
    const auto request =
        ocf::parse_request(description(), "monitor", {{"OCF_RESKEY_drbd_resource", "red"}}, clock);
    ASSERT_TRUE(request) << request.error().message;
    for (const std::string cib : {"", "1000", "10000"}) {
        for (const std::string daemon : {"", "1000", "10000"}) {
            Attributes cluster;
            cluster.cib = cib;
            cluster.daemon = daemon;
            EXPECT_TRUE(CrmAttributeScore(*request, cluster).publish("10000", request->deadline));
            EXPECT_EQ(cluster.cib, "10000");
            EXPECT_EQ(cluster.refreshes, daemon == "10000" && cib != daemon ? 1 : 0)
                << cib << "/" << daemon;
        }
    }
}

} // namespace
} // namespace twinsite::mirror
