// The two grant services of an ALUA target, on loopback addresses.
#include "tests/support/scratch_directory.hpp"
#include "tests/unit/grant/fake_service.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/grant/follower.hpp>
#include <twinsite/grant/server.hpp>

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <poll.h>

#include <atomic>
#include <functional>
#include <thread>

namespace twinsite::grant {
namespace {

class CountingGate final : public Gate {
public:
    std::atomic<std::size_t> admitted{0};

    Status enforce(const Record& record) override {
        admitted = record.grants.size();
        return {};
    }
    Result<bool> logged_in(const std::string& /*initiator*/) override { return false; }
};

class GrantFollower : public ::testing::Test {
protected:
    GrantFollower() {
        EXPECT_TRUE(replace_file(key_file, std::string(32, 'k'), 0600));
        sockaddr_in address{};
        socklen_t size = sizeof address;
        EXPECT_EQ(::getsockname(silent.get(), reinterpret_cast<sockaddr*>(&address), &size), 0);
        endpoint.port = ntohs(address.sin_port);
    }

    std::jthread serve_at(
        const char* address, Responder& responder,
        const std::function<bool()>& ready = [] { return true; }) {
        return std::jthread(
            [this, &responder, ready,
             listener = listen_on(address, endpoint.port).value()](const std::stop_token& stop) {
                pollfd waiting{.fd = listener.get(), .events = POLLIN, .revents = 0};
                while (!stop.stop_requested()) {
                    if (::poll(&waiting, 1, 10) > 0 && ready()) {
                        const FileDescriptor connection(::accept(listener.get(), nullptr, nullptr));
                        static_cast<void>(
                            serve_connection({responder, endpoint.iqn, key_file}, connection));
                    }
                }
            });
    }
    Deadline soon() { return Deadline::after(clock, Milliseconds(20000)); }

    testing::ScratchDirectory scratch;
    const std::string key_file = scratch.path() / "grant.key";
    const Request acquisition{Verb::acquire, "rot", {{.claim = {1}}}};
    FileDescriptor silent = listen_on("127.0.65.1", 0).value();
    Endpoint endpoint{"127.0.65.1", "iqn.x:red", 0, {"127.0.65.2", "127.0.65.3"}};
    SystemClock clock;
    NetworkClient client{clock, key_file};
    testing::FakeGrantService active;
    CountingGate gate;
    Follower follower{active, {}, gate, clock};
};

TEST_F(GrantFollower, admits_a_new_name_before_the_client_uses_it) {
    const auto standby_node = serve_at("127.0.65.2", follower);
    const auto active_node = serve_at("127.0.65.3", *active.authority);
    EXPECT_EQ(client.ask(endpoint, acquisition, soon()).value().host, "127.0.65.3");
    EXPECT_EQ(gate.admitted, 1U);
}

TEST_F(GrantFollower, is_updated_when_the_active_node_responds_first) {
    const auto active_node = serve_at("127.0.65.3", *active.authority);
    const auto standby_node =
        serve_at("127.0.65.2", follower, [this] { return !active.grants().empty(); });
    ASSERT_TRUE(client.ask(endpoint, acquisition, soon()));
    EXPECT_EQ(gate.admitted, 1U);
}

TEST_F(GrantFollower, issues_no_grant) {
    const auto standby_node = serve_at("127.0.65.2", follower);
    silent.reset();
    const auto reply = client.ask(endpoint, acquisition, soon());
    ASSERT_FALSE(reply);
    EXPECT_EQ(reply.error(), standby_error());
    EXPECT_TRUE(active.grants().empty());
}

TEST_F(GrantFollower, keeps_its_sessions_while_the_record_is_unknown) {
    ASSERT_TRUE(active.ask({}, acquisition, soon()));
    follower.follow();
    active.lose_record();
    follower.follow();
    active.reach = [](const Endpoint&) -> Status { return fail(standby_error()); };
    follower.follow();
    EXPECT_EQ(gate.admitted, 1U);
}

} // namespace
} // namespace twinsite::grant
