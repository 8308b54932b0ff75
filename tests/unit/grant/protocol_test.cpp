#include "lib/grant/channel.hpp"
#include "lib/grant/codec.hpp"
#include "tests/support/fake_clock.hpp"
#include "tests/support/scratch_directory.hpp"
#include "tests/unit/grant/fake_service.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/grant/domain.hpp>
#include <twinsite/grant/server.hpp>

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/socket.h>

#include <array>
#include <thread>

namespace twinsite::grant {
namespace {

class GrantProtocol : public ::testing::Test {
protected:
    GrantProtocol() { EXPECT_TRUE(replace_file(key_file, key + "\n", 0600)); }

    /// The service's answer to the line that COMPOSE makes of its greeting.
    std::string converse(const std::function<std::string(const std::string&)>& compose) {
        std::array<int, 2> ends{};
        EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()), 0);
        const FileDescriptor near(ends[0]);
        const FileDescriptor far(ends[1]);
        const std::jthread server([&] {
            EXPECT_TRUE(serve_connection({*service.authority, "iqn.x:red", key_file}, far));
        });
        SystemClock clock;
        const TimeLimit limit{clock, Deadline::after(clock, Milliseconds(20000))};
        sent = compose(receive_line(near, limit).value());
        EXPECT_TRUE(send_line(near, sent, limit));
        return receive_line(near, limit).value();
    }
    Result<Reply> send_signed(const std::string& message) {
        const std::string line = converse(
            [&](const std::string& greeting) { return signed_line(key, greeting, message); });
        return decode_reply(verified_message(key, sent, line).value());
    }

    testing::ScratchDirectory scratch;
    testing::FakeGrantService service;
    const std::string key = std::string(32, 'k');
    const std::string key_file = scratch.path() / "grant.key";
    const Request request{Verb::acquire, "Büro \"1\"\n", {{.claim = {1}}}};
    std::string sent;
};

TEST_F(GrantProtocol, accepts_a_request_only_once) {
    const auto granted = send_signed(encode_request(request, "iqn.x:red")).value().grants;
    EXPECT_EQ(granted.at(0).owner, request.owner);
    EXPECT_EQ(converse([&](const std::string&) { return sent; }), "denied");
    EXPECT_EQ(service.grants(), granted);
}

TEST_F(GrantProtocol, rejects_another_key_another_target_and_malformed_requests) {
    EXPECT_EQ(converse([&](const std::string& greeting) {
                  return signed_line("other", greeting, encode_request(request, "iqn.x:red"));
              }),
              "denied");
    EXPECT_FALSE(send_signed(encode_request(request, "iqn.x:blue")));
    for (const char* text : {"", "[]", "{", "null", R"({"version":2})",
                             R"({"iqn":"iqn.x:red","verb":"x","owner":"","grants":[]})"}) {
        EXPECT_FALSE(send_signed(text)) << text;
    }
    EXPECT_TRUE(service.grants().empty());
}

TEST_F(GrantProtocol, requires_a_long_private_key) {
    ASSERT_TRUE(replace_file(key_file, "short\n", 0600));
    EXPECT_FALSE(read_key(key_file));
    ASSERT_TRUE(replace_file(key_file, key, 0644));
    EXPECT_FALSE(read_key(key_file));
}

TEST(GrantDigest, matches_rfc_4231) {
    EXPECT_EQ(keyed_digest("Jefe", "what do ya want for nothing?"),
              "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843");
}

class GrantDomain : public ::testing::Test {
protected:
    static std::string disk(const char* name, const char* host = "a", const char* flag = "") {
        return fmt::format(
            "<disk><source protocol='iscsi' name='iqn.x:{}'><host name='{}'/></source>{}</disk>",
            name, host, flag);
    }
    static std::string domain(const std::string& disks) {
        return "<domain><name>rot</name><uuid>1</uuid><devices>" + disks + "</devices></domain>";
    }
    Deadline soon() { return Deadline::after(clock, Milliseconds(20000)); }
    Result<std::string> acquire(const std::string& xml) {
        return acquire_for_domain(service, xml, targets, clock, soon());
    }
    Standing standing(const std::string& xml) {
        return check_domain(service, xml, targets, clock, soon()).value().standing;
    }

    testing::FakeClock clock;
    testing::FakeGrantService service;
    Targets targets = parse_targets("iqn.x:red iqn.x:blue=4000").value();
};

TEST_F(GrantDomain, names_each_disk_of_a_listed_target) {
    const std::string live = acquire(domain(disk("red") + disk("red/1", "b", "<shareable/>") +
                                            disk("red/2", "a", "<readonly/>") + disk("san/1")))
                                 .value();
    const auto holdings = holdings_of("<domstatus>" + live + "</domstatus>", {}).value();
    ASSERT_EQ(holdings.size(), 1U);
    ASSERT_EQ(service.grants().size(), 3U);
    EXPECT_EQ(service.grants()[1].claim, (Claim{1, Access::shared}));
    EXPECT_EQ(service.grants()[2].claim, (Claim{2, Access::read}));
    EXPECT_EQ(standing(live), Standing::held);
    EXPECT_EQ(without_issued_names(live).value().find("initiator"), std::string::npos);
}

TEST_F(GrantDomain, is_revoked_only_by_a_successor_on_an_enforcing_target) {
    EXPECT_EQ(standing(domain(disk("red/1"))), Standing::missing);
    const std::string old = acquire(domain(disk("red/1"))).value();
    const std::string current = acquire(old).value();
    EXPECT_EQ(standing(old), Standing::revoked);
    EXPECT_EQ(standing(current), Standing::held);
    service.restart(false);
    EXPECT_EQ(standing(old), Standing::unregistered);
    service.lose_record();
    EXPECT_EQ(standing(current), Standing::missing);
}

TEST_F(GrantDomain, needs_every_target_to_start_but_only_one_to_be_revoked) {
    service.reach = [](const Endpoint& to) {
        return to.port == 4000 ? fail(ErrorKind::unreachable, "down") : Status();
    };
    const std::string both = domain(disk("red/1") + disk("blue/2"));
    EXPECT_EQ(acquire(both).error().message, "no grant: down (iqn.x:blue)");
    EXPECT_FALSE(check_domain(service, domain(disk("blue/2")), targets, clock, soon()));
    EXPECT_TRUE(acquire(domain(disk("red/1"))));
    EXPECT_EQ(standing(both), Standing::revoked);
}

TEST_F(GrantDomain, rejects_invalid_input) {
    for (const char* text :
         {"red", "iqn.x:red=0", "iqn.x:red=", "iqn.x:red/1", "iqn.x:a,iqn.x:b"}) {
        EXPECT_FALSE(parse_targets(text)) << text;
    }
    EXPECT_FALSE(acquire(domain(disk("red/1") + disk("red/x"))));
    EXPECT_TRUE(service.grants().empty());
}

} // namespace
} // namespace twinsite::grant
