#include "cli/frontend/system.hpp"

#include <twinsite/arbiter/client.hpp>
#include <twinsite/base/json_input.hpp>
#include <twinsite/cluster/scheduler.hpp>
#include <twinsite/deploy/connections.hpp>
#include <twinsite/deploy/session.hpp>
#include <twinsite/quorum/votes.hpp>

#include <fmt/format.h>
#include <malloc.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

using operations::Json;

std::string local_host_name() {
    std::array<char, 256> name{};
    return ::gethostname(name.data(), name.size() - 1) == 0 ? std::string(name.data())
                                                            : std::string{};
}

/// "root", or "alice as root" under sudo.
std::string invoking_user() {
    const passwd* entry = ::getpwuid(::geteuid());
    const std::string user = entry == nullptr ? std::to_string(::geteuid()) : entry->pw_name;
    const char* original = std::getenv("SUDO_USER");
    return original == nullptr || user == original ? user : fmt::format("{} as {}", original, user);
}

/// Throws where a value has another type.
site::Arbiter arbiter_in(const Json& said) {
    site::Arbiter state{.witness = said.at("witness"),
                        .votes = said.at("vote"),
                        .reason = said.at("reason"),
                        .written_alone = said.at("written_alone"),
                        .unproven = said.at("unproven")};
    for (const auto& [host, its] : said.at("hosts").items()) {
        const site::Arbiter::Host known{its.at("present"), its.at("lead"), its.at("dead")};
        state.hosts[host] = known;
        if (its.at("member") == false && known.lease && known.lead) {
            state.beyond.push_back(host);
        }
    }
    return state;
}

Error from_cluster(Error error) {
    error.source = ErrorSource::cluster;
    return error;
}

/// Connects for each call: Pacemaker may restart during an operation, and libcib writes a CIB file
/// only when it disconnects.
class SystemCluster final : public operations::Cluster {
public:
    [[nodiscard]] bool acts() const override { return std::getenv("CIB_file") == nullptr; }

    Result<site::Xml> read() override {
        auto cib = TRY(connect())->read().map_error(from_cluster);
        ::malloc_trim(0); // libcib's copies take 350 MiB at 1,000 VMs, and crm_simulate runs next
        return cib;
    }

    Result<std::string> revision() override {
        if (const char* file = std::getenv("CIB_file")) {
            struct stat facts {}; // read() reports a missing file
            ::stat(file, &facts);
            return fmt::format("{} {}.{}", facts.st_ino, facts.st_ctim.tv_sec,
                               facts.st_ctim.tv_nsec);
        }
        auto connection = polled_ ? std::move(polled_) : TRY(connect());
        auto current = TRY(connection->revision().map_error(from_cluster));
        polled_ = std::move(connection);
        return current;
    }

    Status change(const site::Xml& before, const site::Xml& after) override {
        return TRY(connect())->change(before, after).map_error([](const Error& error) {
            const bool rejected =
                error.kind == ErrorKind::conflict || error.kind == ErrorKind::invalid_config;
            return rejected ? error : from_cluster(error);
        });
    }

    Result<site::ClusterState> state_in(const site::Xml& cib) override {
        return scheduler_.state_in(cib).map_error(from_cluster);
    }

    Result<std::vector<site::Movement>> simulate(const site::Xml& cib) override {
        return scheduler_.movements(cib).map_error(from_cluster);
    }

    site::Arbiter arbiter() override {
        const auto reply = arbiter::ask({std::string(arbiter::question::state)}, clock_, within(3));
        try {
            return reply ? arbiter_in(parse_json<Json>(reply->reason))
                         : site::Arbiter{.answers = false, .reason = reply.error().message};
        } catch (const Json::exception&) {
            return {
                .answers = false,
                .reason =
                    "its response cannot be parsed; after an upgrade, restart twinsite-arbiter"};
        }
    }

    Result<site::Quorum> quorum() override { return quorum::read_quorum(); }
    Status expect_votes(unsigned votes) override { return quorum::expect_votes(votes); }

    Status confirm_to_witness(const std::string& node) override {
        const auto reply = TRY(
            arbiter::ask({std::string(arbiter::question::confirmed), node}, clock_, within(10)));
        return reply.proof == arbiter::Proof::given ? Status{}
                                                    : fail(ErrorKind::conflict, reply.reason);
    }

private:
    process::SystemCommandRunner runner_;
    SystemClock clock_;
    cluster::Scheduler scheduler_{runner_, clock_};
    std::unique_ptr<cluster::Configuration> polled_; ///< kept open until it fails
    bool was_connected_ = false;

    [[nodiscard]] Deadline within(int seconds) const {
        return Deadline::after(clock_, std::chrono::seconds(seconds));
    }

    Result<std::unique_ptr<cluster::Configuration>> connect() {
        auto connection = cluster::open_configuration().map_error(from_cluster);
        if (!connection && was_connected_) {
            return fail(connection.error().in("the cluster's configuration could not be read"));
        }
        was_connected_ = connection.has_value();
        return connection;
    }
};

class SystemRemote final : public operations::Remote {
public:
    Result<deploy::Answer> ask_one(const std::string& node, const deploy::Errand& request,
                                   Milliseconds timeout) override {
        return connections_.ask(node, request, timeout);
    }

    Result<deploy::Session> open_session(const std::string& node) override {
        if (constexpr std::string_view scheme = "ssh://"; node.starts_with(scheme)) {
            return deploy::Session::open(node.substr(scheme.size()),
                                         deploy::over_ssh(node, "session", {}), TWINSITE_VERSION);
        }
        std::error_code ignored;
        static const deploy::Session::Words local{
            std::filesystem::read_symlink("/proc/self/exe", ignored), "session"};
        return deploy::Session::open(
            node, node == local_host_name() ? local : deploy::over_ssh(node, "session"),
            TWINSITE_VERSION);
    }

    bool may_answer(const std::string& node) override { return connections_.may_answer(node); }

private:
    deploy::Connections connections_{local_host_name(), TWINSITE_VERSION};
};

std::int64_t system_time_ms() {
    return std::chrono::floor<Milliseconds>(std::chrono::system_clock::now().time_since_epoch())
        .count();
}

} // namespace

operations::Environment system_environment(operations::Reporter& reporter) {
    static SystemCluster cluster;
    static SystemRemote remote;
    static process::SystemCommandRunner commands;
    static SystemClock clock;
    return {cluster,  remote,         commands,          clock,
            reporter, system_time_ms, local_host_name(), invoking_user()};
}

} // namespace twinsite::cli
