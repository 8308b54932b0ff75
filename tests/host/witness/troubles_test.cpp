// What can be wrong with an etcd, real ones: safe, and told so that somebody can mend it.
#include "tests/host/witness/etcd_server.hpp"
#include "tests/support/pdu_simulation.hpp"
#include "tests/support/scratch_directory.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/http/client.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/witness/witness.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <memory>

namespace twinsite::witness {
namespace {

using testing::EtcdOptions;
using testing::EtcdServer;
using ::testing::HasSubstr;

class WitnessTroubles : public ::testing::Test {
protected:
    testing::ScratchDirectory scratch;
    SystemClock clock;
    const arbiter::Presence a1{"boot-a1", "7", {"a1"}, true};

    [[nodiscard]] Deadline within(int ms) const { return Deadline::after(clock, Milliseconds(ms)); }
    std::unique_ptr<Witness> opened(const Access& access) {
        auto witness = open(access, clock);
        EXPECT_TRUE(witness) << (witness ? "" : witness.error().message);
        return witness ? std::move(*witness) : nullptr;
    }
    /// The first error that is not due to etcd still starting.
    std::string refusal_of(const Access& access, const EtcdServer& server) {
        Status renewed;
        poll_until(clock, within(20'000), Milliseconds(100), [&] {
            renewed = opened(access)->renew_lease(Milliseconds(8'000), within(3'000));
            return server.ended() || renewed || renewed.error().kind != ErrorKind::unreachable;
        });
        return renewed ? "" : renewed.error().message;
    }
    bool comes(Witness& witness, const EtcdServer& server) {
        return poll_until(clock, within(20'000), Milliseconds(50), [&] {
            return server.ended() || witness.commit({}, within(2'000)).has_value();
        });
    }
};

#define SKIP_WITHOUT(server)                                                                       \
    if ((server).missing()) {                                                                      \
        GTEST_SKIP() << "etcd is not installed: \"./run setup\" fetches it";                       \
    }

TEST_F(WitnessTroubles, it_forgets_nothing_when_it_is_started_again) {
    auto server = std::make_unique<EtcdServer>(scratch.path());
    const EtcdOptions options = server->options();
    const auto witness = opened({.urls = {server->url()}, .cluster = "test"});
    ASSERT_TRUE(comes(*witness, *server));
    SKIP_WITHOUT(*server)
    ASSERT_TRUE(witness->renew_lease(Milliseconds(8'000), within(2'000)));
    ASSERT_TRUE(witness->commit(arbiter::renew("a1", a1), within(2'000))->done);
    const arbiter::Asker asker{"a1", "a", {}};
    ASSERT_TRUE(witness->commit(*arbiter::go_solo({}, "red", asker), within(2'000))->done);

    server.reset();
    EXPECT_EQ(witness->commit({}, within(2'000)).error().kind, ErrorKind::unreachable);
    server = std::make_unique<EtcdServer>(scratch.path(), options);
    ASSERT_TRUE(comes(*witness, *server));
    ASSERT_TRUE(witness->renew_lease(Milliseconds(8'000), within(2'000)));
    const auto answer = witness->commit(arbiter::still_there("a1", a1), within(2'000));
    ASSERT_TRUE(answer) << answer.error().message;
    EXPECT_TRUE(answer->done);
    EXPECT_EQ(answer->state.solos.at("red").site, "a");
}

TEST_F(WitnessTroubles, a_full_one_still_answers_who_is_there_and_says_that_it_is_full) {
    EtcdServer server(scratch.path(), {.more = {"--quota-backend-bytes=16777216"}});
    const auto witness = opened({.urls = {server.url()}, .cluster = "test"});
    ASSERT_TRUE(comes(*witness, server));
    SKIP_WITHOUT(server)
    ASSERT_TRUE(witness->renew_lease(Milliseconds(60'000), within(2'000)));
    ASSERT_TRUE(witness->commit(arbiter::renew("a1", a1), within(2'000))->done);
    Result<Answer> answer = Answer{};
    for (int i = 0; answer && i < 200; ++i) { // changes that nobody has compacted
        answer = witness->commit({{}, {{"other", std::string(400'000, 'x')}}}, within(10'000));
    }
    ASSERT_FALSE(answer);
    EXPECT_THAT(answer.error().message, HasSubstr("database space exceeded"));
    EXPECT_TRUE(witness->renew_lease(Milliseconds(60'000), within(2'000)));
    const auto still = witness->commit(arbiter::still_there("a1", a1), within(2'000));
    ASSERT_TRUE(still) << still.error().message;
    EXPECT_TRUE(still->done);
}

TEST_F(WitnessTroubles, one_of_three_members_may_end) {
    std::vector<EtcdOptions> options;
    std::string members;
    for (const char* name : {"one", "two", "three"}) {
        options.push_back(
            {.name = name, .port = testing::free_port(), .peer_port = testing::free_port()});
        members += fmt::format("{}{}=http://127.0.0.1:{}", members.empty() ? "" : ",", name,
                               options.back().peer_port);
    }
    std::vector<std::unique_ptr<EtcdServer>> servers;
    Access access{.cluster = "test", .client = "a1"};
    for (EtcdOptions& each : options) {
        each.members = members;
        servers.push_back(std::make_unique<EtcdServer>(scratch.path(), each));
        access.urls.push_back(servers.back()->url());
    }
    const auto witness = opened(access);
    ASSERT_TRUE(comes(*witness, *servers[0]));
    SKIP_WITHOUT(*servers[0])
    ASSERT_TRUE(witness->renew_lease(Milliseconds(8'000), within(2'000)));
    ASSERT_TRUE(witness->commit(arbiter::renew("a1", a1), within(2'000))->done);
    for (std::size_t ends = 0; ends < servers.size(); ++ends) { // one of them leads
        for (const auto& server : servers) {
            ASSERT_TRUE(comes(*opened({.urls = {server->url()}, .cluster = "test"}), *server));
            ASSERT_FALSE(server->ended()) << server->options().name << " did not start";
        }
        servers[ends].reset();
        const TimePoint before = clock.now();
        Status renewed;
        poll_until(clock, within(8'000), Milliseconds(50), [&] {
            renewed = witness->renew_lease(Milliseconds(8'000), within(1'500));
            return renewed.has_value();
        });
        EXPECT_TRUE(renewed) << renewed.error().message;
        const auto answer = witness->commit(arbiter::still_there("a1", a1), within(1'500));
        EXPECT_TRUE(answer && answer->done) << "after " << (clock.now() - before).count();
        servers[ends] = std::make_unique<EtcdServer>(scratch.path(), options[ends]);
    }
}

TEST_F(WitnessTroubles, members_that_hang_do_not_keep_it_from_the_one_that_answers) {
    EtcdServer server(scratch.path());
    ASSERT_TRUE(comes(*opened({.urls = {server.url()}, .cluster = "test"}), server));
    SKIP_WITHOUT(server)
    const FileDescriptor deaf(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const std::uint16_t port = testing::free_port();
    const sockaddr_in address{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-reinterpret-cast): the sockets API is made so.
    ASSERT_EQ(::bind(deaf.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
    ASSERT_EQ(::listen(deaf.get(), 16), 0);
    const std::string hangs = fmt::format("http://127.0.0.1:{}", port);
    const auto witness = opened({.urls = {hangs, hangs, server.url()}, .cluster = "test"});
    EXPECT_FALSE(witness->commit({}, within(1'500)));
    EXPECT_TRUE(witness->commit({}, within(1'500)));
}

/// An authority, a certificate of 127.0.0.1 for the etcd, and one for a host.
class WitnessWithTls : public WitnessTroubles {
protected:
    std::string in(const std::string& name) const { return (scratch.path() / name).string(); }
    void openssl(std::vector<std::string> words) const {
        words.insert(words.begin(), "openssl");
        process::SystemCommandRunner runner;
        const auto done = runner.run_ok({std::move(words), {}, {}}, within(30'000));
        ASSERT_TRUE(done) << done.error().message;
    }
    void authority(const std::string& name) const {
        openssl({"req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                 "-days", "2", "-subj", "/CN=" + name, "-keyout", in(name + ".key"), "-out",
                 in(name + ".pem")});
    }
    void certificate(const std::string& name, const std::string& authority,
                     const std::string& usage = "serverAuth, clientAuth") const {
        const auto extensions = scratch.write(
            name + ".ext", "subjectAltName = IP:127.0.0.1\nextendedKeyUsage = " + usage + "\n");
        openssl({"req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                 "-subj", "/CN=" + name, "-keyout", in(name + ".key"), "-out", in(name + ".csr")});
        openssl({"x509", "-req", "-in", in(name + ".csr"), "-CA", in(authority + ".pem"), "-CAkey",
                 in(authority + ".key"), "-CAcreateserial", "-days", "2", "-extfile",
                 extensions.string(), "-out", in(name + ".pem")});
    }
};

TEST_F(WitnessWithTls, only_hosts_with_its_authority_s_certificate_are_let_in) {
    authority("ours");
    authority("theirs");
    certificate("etcd", "ours");
    certificate("host", "ours");
    certificate("stranger", "theirs");
    EtcdServer server(scratch.path(),
                      {.scheme = "https",
                       .more = {"--cert-file=" + in("etcd.pem"), "--key-file=" + in("etcd.key"),
                                "--client-cert-auth", "--trusted-ca-file=" + in("ours.pem")}});
    const Access right{.urls = {server.url()},
                       .cluster = "test",
                       .ca_file = in("ours.pem"),
                       .certificate_file = in("host.pem"),
                       .key_file = in("host.key")};
    const auto witness = opened(right);
    ASSERT_TRUE(comes(*witness, server));
    SKIP_WITHOUT(server)
    const auto answer = witness->commit({}, within(5'000));
    ASSERT_TRUE(answer) << answer.error().message;

    const auto refusal = [&](const Access& access) {
        const auto said = opened(access)->commit({}, within(5'000));
        EXPECT_FALSE(said);
        EXPECT_EQ(said ? ErrorKind::internal : said.error().kind, ErrorKind::permission)
            << (said ? "" : said.error().message);
        return said ? "" : said.error().message;
    };
    Access none = right;
    none.certificate_file = none.key_file = "";
    EXPECT_THAT(refusal(none), HasSubstr("requires a client certificate, but none"));
    Access stranger = right;
    stranger.certificate_file = in("stranger.pem");
    stranger.key_file = in("stranger.key");
    EXPECT_THAT(refusal(stranger), HasSubstr("does not accept " + in("stranger.pem")));
    Access of_others = right;
    of_others.ca_file = in("theirs.pem");
    EXPECT_THAT(refusal(of_others), HasSubstr("witness.ca_file"));
    Access lost = right;
    lost.key_file = in("nowhere.key");
    EXPECT_THAT(refusal(lost), HasSubstr("nowhere.key"));
}

/// After an outage, TCP's backoff would keep that connection silent for as long again.
TEST_F(WitnessWithTls, a_connection_that_has_timed_out_is_closed) {
    authority("ours");
    certificate("etcd", "ours");
    const EtcdServer server(scratch.path(), {.scheme = "https",
                                             .more = {"--cert-file=" + in("etcd.pem"),
                                                      "--key-file=" + in("etcd.key")}});
    const auto witness =
        opened({.urls = {server.url()}, .cluster = "test", .ca_file = in("ours.pem")});
    ASSERT_TRUE(comes(*witness, server));
    SKIP_WITHOUT(server)
    process::SystemCommandRunner runner;
    const auto run = [&](std::vector<std::string> argv) {
        return runner.run_ok({std::move(argv), {}, {}}, within(10'000)).value();
    };
    const auto is_connected = [&] {
        return run({"ss", "-Htnp", fmt::format("dport = :{}", server.options().port)})
                   .find(fmt::format("pid={},", ::getpid())) != std::string::npos;
    };
    ASSERT_TRUE(is_connected());
    run({"pkill", "-STOP", "-f", in("etcd.key")});
    EXPECT_FALSE(witness->commit({}, within(500)));
    EXPECT_FALSE(is_connected());
    run({"pkill", "-CONT", "-f", in("etcd.key")});
    EXPECT_TRUE(witness->commit({}, within(5'000)));
}

TEST_F(WitnessTroubles, unrelated_clusters_are_refused) {
    EtcdServer one(scratch.path(), {.name = "one"});
    EtcdServer two(scratch.path(), {.name = "two"});
    for (const EtcdServer* server : {&one, &two}) {
        ASSERT_TRUE(comes(*opened({.urls = {server->url()}, .cluster = "test"}), *server));
    }
    SKIP_WITHOUT(one)
    const std::string down = fmt::format("http://127.0.0.1:{}", testing::free_port());
    const auto with = [&](std::vector<std::string> urls) {
        return refusal_of({.urls = std::move(urls), .cluster = "test", .client = "a1"}, one);
    };
    EXPECT_THAT(with({one.url(), down, two.url()}), HasSubstr("must belong to one etcd cluster"));
    EXPECT_THAT(with({two.url(), down, down}), HasSubstr("only 1 of the 3"));
    EXPECT_EQ(with({one.url(), down, one.url()}), "");
}

TEST_F(WitnessTroubles, outdated_records_are_discarded_for_one_cluster_only) {
    EtcdServer server(scratch.path());
    const auto ours = opened({.urls = {server.url()}, .cluster = "test"});
    const auto theirs = opened({.urls = {server.url()}, .cluster = "test2"});
    ASSERT_TRUE(comes(*ours, server));
    SKIP_WITHOUT(server)
    const arbiter::Transaction fill{{}, {{"solo/red", "a"}, {"dead/a1", "1"}, {"boot/a1", "1"}}};
    ASSERT_TRUE(ours->commit(fill, within(2'000)) && theirs->commit(fill, within(2'000)));
    const auto left = ours->commit(arbiter::forget({}, "new"), within(2'000)).value().state;
    EXPECT_TRUE(left.solos.empty() && left.dead.empty() && left.boots.contains("a1"));
    EXPECT_EQ(left.memory, "new");
    EXPECT_TRUE(theirs->commit({}, within(2'000))->state.solos.contains("red"));
}

TEST_F(WitnessTroubles, a_disabled_gateway_is_named) {
    EtcdServer server(scratch.path(), {.more = {"--enable-grpc-gateway=false"}});
    const std::string said = refusal_of({.urls = {server.url()}, .cluster = "test"}, server);
    SKIP_WITHOUT(server)
    EXPECT_THAT(said, HasSubstr("enable-grpc-gateway: true"));
}

TEST_F(WitnessTroubles, enabled_authentication_is_named) {
    EtcdServer server(scratch.path());
    const auto witness = opened({.urls = {server.url()}, .cluster = "test"});
    ASSERT_TRUE(comes(*witness, server));
    SKIP_WITHOUT(server)
    const auto admin =
        http::open({.address = "127.0.0.1", .port = server.options().port, .tls = false}, clock)
            .value();
    for (const auto& [path, body] : {std::pair("user/add", R"({"name":"root","password":"test"})"),
                                     {"user/grant", R"({"user":"root","role":"root"})"},
                                     {"enable", "{}"}}) {
        ASSERT_TRUE(admin->send({"POST", std::string("/v3/auth/") + path, body}, within(5'000)));
    }
    const auto answer = witness->commit({}, within(2'000));
    ASSERT_FALSE(answer);
    EXPECT_THAT(answer.error().message, HasSubstr("auth enable"));
}

TEST_F(WitnessWithTls, a_server_certificate_without_client_usage_is_named) {
    authority("ours");
    certificate("etcd", "ours", "serverAuth");
    certificate("host", "ours");
    EtcdServer server(scratch.path(),
                      {.scheme = "https",
                       .more = {"--cert-file=" + in("etcd.pem"), "--key-file=" + in("etcd.key"),
                                "--client-cert-auth", "--trusted-ca-file=" + in("ours.pem")}});
    const std::string said = refusal_of(
        {{server.url()}, "test", in("ours.pem"), in("host.pem"), in("host.key")}, server);
    SKIP_WITHOUT(server)
    EXPECT_THAT(said, HasSubstr("clientAuth"));
}

} // namespace
} // namespace twinsite::witness
