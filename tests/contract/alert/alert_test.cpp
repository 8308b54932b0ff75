// The alert agent as Pacemaker starts it, with tools that answer as a cluster's do, and a real
// web server at the other end.
#include "lab/pdu/http_server.hpp"
#include "tests/support/ocf_agent_run.hpp"
#include "tests/support/pdu_simulation.hpp"
#include "tests/support/scratch_directory.hpp"

#include <twinsite/process/command.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace twinsite {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using Variables = std::vector<std::pair<std::string, std::string>>;

/// A chat service on the loopback; nobody is connected once it was asked for what it got.
class ChatService {
public:
    explicit ChatService(int status)
        : port_(testing::free_port())
        , server_(pdu::HttpServer::open(fmt::format("127.0.0.1:{}", port_),
                                        [this, status](const pdu::HttpCall& call) {
                                            calls_.push_back(call);
                                            return pdu::HttpReply{.status = status};
                                        })
                      .value())
        , thread_([this] {
            while (!ended_) {
                server_.serve(Milliseconds(50));
            }
        }) {}
    ChatService(const ChatService&) = delete;
    ChatService& operator=(const ChatService&) = delete;
    ChatService(ChatService&&) = delete;
    ChatService& operator=(ChatService&&) = delete;
    ~ChatService() { end(); }

    [[nodiscard]] std::string address() const {
        return fmt::format("http://127.0.0.1:{}/T0/secret\n", port_);
    }
    const std::vector<pdu::HttpCall>& calls() {
        end();
        return calls_;
    }

private:
    void end() {
        ended_ = true;
        if (thread_.joinable()) {
            thread_.join();
        }
    }

    std::uint16_t port_;
    std::vector<pdu::HttpCall> calls_;
    std::atomic<bool> ended_ = false;
    pdu::HttpServer server_;
    std::thread thread_;
};

class AlertAgent : public ::testing::Test {
protected:
    testing::ScratchDirectory scratch;

    void SetUp() override {
        static_cast<void>(scratch.write("crm_node", "#!/bin/sh\necho \"$(uname -n) zzz\"\n", 0755));
        static_cast<void>(scratch.write(
            "cibadmin",
            "#!/bin/sh\necho '<lrm_resource id=\"vm_rot\"><lrm_rsc_op operation=\"monitor\" "
            "rc-code=\"7\" last-rc-change=\"2000\" exit-reason=\"qemu is "
            "gone\"/></lrm_resource>'\n",
            0755));
    }

    process::Output tell(const Variables& event, const std::string& recipient) {
        process::Command command{{testing::agent_program("alert").string()}, {}, {}};
        command.environment = {{"PATH", scratch.path().string() + ":/usr/bin:/bin"},
                               {"CRM_alert_recipient", recipient}};
        for (const auto& [name, value] : event) {
            command.environment.emplace_back("CRM_alert_" + name, value);
        }
        process::SystemCommandRunner runner;
        return runner.run(command, Deadline::after(SystemClock(), std::chrono::seconds(30)))
            .value();
    }

    const Variables killed{{"kind", "resource"},       {"node", "rz1-a"},   {"rsc", "vm_rot"},
                           {"task", "monitor"},        {"interval", "10s"}, {"rc", "7"},
                           {"target_rc", "0"},         {"status", "0"},     {"desc", "not running"},
                           {"timestamp_epoch", "2000"}};
};

TEST_F(AlertAgent, a_webhook_gets_one_sentence_with_the_reason) {
    ChatService chat(200);
    const auto told = tell(killed, scratch.write("hook", chat.address(), 0600));
    EXPECT_EQ(told.exit_code, 0) << told.err;
    ASSERT_EQ(chat.calls().size(), 1U);
    EXPECT_EQ(chat.calls()[0].method, "POST");
    EXPECT_EQ(chat.calls()[0].path, "/T0/secret");
    EXPECT_THAT(chat.calls()[0].body,
                HasSubstr("VM rot failed on rz1-a (monitor): qemu is gone\"}"));
}

TEST_F(AlertAgent, a_service_that_refuses_is_an_error_that_keeps_the_secret) {
    ChatService chat(500);
    const auto told = tell(killed, scratch.write("hook", chat.address(), 0600));
    EXPECT_EQ(told.exit_code, 1);
    EXPECT_THAT(told.err, HasSubstr("failed to deliver the alert \"VM rot failed"));
    EXPECT_THAT(told.err, HasSubstr("500"));
    EXPECT_GT(chat.calls().size(), 1U) << "a temporary error is retried";
    EXPECT_THAT(told.err, ::testing::Not(HasSubstr("secret")));
}

TEST_F(AlertAgent, only_a_2xx_answer_counts_as_delivered) {
    for (const int status : {202, 204, 301, 302, 304, 307, 404}) {
        ChatService chat(status);
        const auto told = tell(killed, scratch.write("hook", chat.address(), 0600));
        EXPECT_EQ(told.exit_code, status < 300 ? 0 : 1) << status << told.err;
        EXPECT_THAT(told.err, HasSubstr(status < 300 ? "told: " : std::to_string(status)));
        EXPECT_EQ(chat.calls().size(), 1U);
    }
}

TEST_F(AlertAgent, what_wakes_nobody_is_sent_to_nobody) {
    ChatService chat(200);
    const auto told =
        tell({{"kind", "resource"}, {"node", "rz1-a"}, {"rsc", "vm_rot"}, {"task", "stop"}},
             scratch.write("hook", chat.address(), 0600));
    EXPECT_EQ(told.exit_code, 0) << told.err;
    EXPECT_THAT(chat.calls(), IsEmpty());
}

TEST_F(AlertAgent, by_hand_it_says_how_it_is_used) {
    const auto told = tell({}, "");
    EXPECT_EQ(told.exit_code, 1);
    EXPECT_THAT(told.err, HasSubstr("pcs alert create"));
}

} // namespace
} // namespace twinsite
