#include "agents/iscsi-target/grant_service.hpp"

#include "agents/iscsi-target/settings.hpp"

#include <twinsite/block/errors.hpp>
#include <twinsite/block/facts.hpp>
#include <twinsite/grant/follower.hpp>
#include <twinsite/grant/server.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/service.hpp>
#include <twinsite/process/background_service.hpp>
#include <twinsite/target/alua.hpp>
#include <twinsite/target/lio_access.hpp>

#include <fmt/format.h>
#include <linux/capability.h>

#include <algorithm>
#include <set>
#include <thread>

namespace twinsite::iscsi_target {

namespace {

constexpr Milliseconds service_answer_timeout{5000};
constexpr Milliseconds service_exit_timeout{2000};
constexpr Milliseconds service_poll_interval{10};
constexpr Milliseconds follow_interval{3000};

grant::Endpoint endpoint_at(const std::vector<target::Portal>& portals, const std::string& iqn,
                            std::uint16_t port) {
    grant::Endpoint endpoint{portals.front().address, iqn, port};
    for (const target::Portal& portal : portals) {
        if (portal.address != endpoint.host) {
            endpoint.other_hosts.push_back(portal.address);
        }
    }
    return endpoint;
}

Result<std::vector<FileDescriptor>> listen_at_portals(const target::Specification& wanted,
                                                      std::uint16_t port) {
    std::set<std::string> addresses;
    std::vector<FileDescriptor> listeners;
    for (const target::Portal& portal : wanted.portals) {
        if (addresses.insert(portal.address).second) {
            listeners.push_back(TRY(grant::listen_on(portal.address, port)));
        }
    }
    return listeners;
}

void run_grant_service(const target::Specification& wanted, const GrantSettings& settings,
                       target::ConfigTree& tree, Clock& clock, bool standby) {
    // LIO requires CAP_SYS_ADMIN for the CHAP attributes of an ACL.
    const process::BackgroundService service(fmt::format("grants({})", wanted.iqn),
                                             {CAP_SYS_ADMIN, CAP_NET_BIND_SERVICE});
    const auto listeners = listen_at_portals(wanted, settings.port);
    if (!listeners) {
        log::error("{}", listeners.error().message);
        return;
    }
    LioGate gate(tree, clock, wanted, settings);
    if (standby && wanted.alua) {
        grant::NetworkClient client(clock, settings.key_file);
        grant::Follower follower(
            client, endpoint_at(wanted.alua->peer_portals, wanted.iqn, settings.port), gate, clock);
        const std::thread polling([&] {
            for (;;) {
                follower.follow();
                clock.pause(follow_interval);
            }
        });
        grant::serve({follower, wanted.iqn, settings.key_file}, *listeners);
    }
    grant::DeviceMedium medium(settings.device);
    grant::Authority authority(medium, gate, settings.policy);
    if (const auto opened = authority.open(); !opened) {
        log::error("{}", opened.error().message);
    }
    grant::serve({authority, wanted.iqn, settings.key_file}, *listeners);
}

bool is_silence(const Result<grant::Reply>& reply) {
    return !reply && (reply.error().kind == ErrorKind::unreachable ||
                      reply.error().kind == ErrorKind::timeout);
}

/// An answer from a service in the wrong role counts as silence, so that it is replaced.
Result<grant::Reply> in_role(Result<grant::Reply> reply, bool standby) {
    if (standby && reply) {
        return fail(ErrorKind::unreachable, "it is active on a standby node");
    }
    if (standby && reply.error() == grant::standby_error()) {
        return grant::Reply{};
    }
    return reply;
}

/// The mirror moves the LUN to a node whose service works. A timeout proves nothing about this
/// node, because the service also waits while the mirror suspends I/O.
void tell_mirror(const GrantSettings& settings, const Result<grant::Reply>& reply) {
    const auto number = block::device_number(settings.device);
    if (!number) {
        return;
    }
    const mirror::GrantFault fault(block::warning_folder, *number);
    if (reply) {
        fault.clear();
    } else if (reply.error().kind != ErrorKind::timeout) {
        fault.report(grant::read_key(settings.key_file) ? "" : settings.key_file);
    }
}

} // namespace

GrantService::GrantService(const ocf::Request& request, const std::filesystem::path& run_directory,
                           target::ConfigTree& tree, Clock& clock)
    : request_(request)
    , tree_(tree)
    , clock_(clock)
    , process_(run_directory / (request.values.text("iqn") + ".grants"), clock) {}

Status GrantService::load_access(target::Specification& wanted) const {
    if (!wanted.access) {
        return {};
    }
    const auto settings = TRY(grant_settings_of(request_.values, wanted));
    static_cast<void>(read_client_passwords(wanted.clients)); // the monitor reports it
    if (wanted.alua && is_standby_resource(request_.values)) {
        grant::NetworkClient client(clock_, settings.key_file);
        const auto copy = grant::fetch_record(
            client, endpoint_at(wanted.alua->peer_portals, wanted.iqn, settings.port), clock_);
        wanted.access = access_list(wanted, settings.policy, copy.value_or(grant::Record{}),
                                    reader_of(settings, wanted.iqn));
        return {};
    }
    grant::DeviceMedium medium(settings.device);
    const auto stored = grant::Store(medium).load();
    if (!stored) { // the other node may be able to read it
        return fail(ErrorKind::internal, stored.error().in("cannot read the grant record").message);
    }
    wanted.access =
        access_list(wanted, settings.policy, stored->record, reader_of(settings, wanted.iqn));
    return {};
}

Status GrantService::restart(const target::Specification& wanted, const GrantSettings& settings,
                             bool standby) const {
    if (!wanted.passwords_known || !wanted.initiator_credentials_known) {
        return fail(ErrorKind::conflict, "the CHAP passwords cannot be read");
    }
    TRY(process_.end(request_.deadline.within(clock_, service_exit_timeout), Milliseconds(0)));
    // The background process could only log this error.
    TRY(listen_at_portals(wanted, settings.port).map([](const auto&) {}));
    return process_.begin([&] { run_grant_service(wanted, settings, tree_, clock_, standby); });
}

Result<grant::Reply> GrantService::probe(const target::Specification& wanted,
                                         const GrantSettings& settings) const {
    grant::NetworkClient client(clock_, settings.key_file);
    // Linux connects a wildcard address to the loopback address.
    const auto endpoint = endpoint_at(wanted.portals, wanted.iqn, settings.port);
    const bool standby = wanted.alua && !TRY(target::is_alua_active(tree_, wanted.iqn));
    const Milliseconds timeout =
        std::min(service_answer_timeout, request_.deadline.left(clock_) / 4);
    Result<grant::Reply> reply = fail(ErrorKind::unreachable, "it is not running");
    if (process_.alive() && !process_.outdated()) {
        // A standby node would wait for its peer to verify, and delay its own activation.
        const grant::Request request{standby ? grant::Verb::list : grant::Verb::verify};
        reply = in_role(client.ask(endpoint, request, Deadline::after(clock_, timeout)), standby);
    }
    if (is_silence(reply)) {
        TRY(restart(wanted, settings, standby));
        const Deadline deadline = Deadline::after(clock_, timeout);
        poll_until(clock_, deadline, service_poll_interval, [&] {
            reply = in_role(client.ask(endpoint, {grant::Verb::list}, deadline), standby);
            return !is_silence(reply);
        });
    }
    return reply;
}

Status GrantService::keep_running(const target::Specification& wanted) const {
    const auto settings = TRY(grant_settings_of(request_.values, wanted));
    if (!settings.enabled()) {
        return {};
    }
    const auto reply = probe(wanted, settings);
    tell_mirror(settings, reply);
    if (!reply) {
        return fail(reply.error().in("grant service"));
    }
    if (!reply->damage.empty()) {
        return fail(ErrorKind::conflict, grant::with_recovery_hint(reply->damage));
    }
    auto clients = wanted.clients;
    return read_client_passwords(clients);
}

void GrantService::follow(const target::Specification& wanted) const {
    const auto settings = grant_settings_of(request_.values, wanted);
    if (settings && settings->enabled() && tree_.exists("iscsi/" + wanted.iqn).value_or(false)) {
        static_cast<void>(restart(wanted, *settings, true));
    }
}

Status GrantService::interrupt() const {
    return process_.end(request_.deadline, Milliseconds(0));
}

Status GrantService::stop() const {
    if (process_.end(request_.deadline.within(clock_, service_exit_timeout), Milliseconds(0))) {
        return {};
    }
    if (const auto closed = target::close_sessions(tree_, request_.values.text("iqn"), clock_);
        !closed) {
        log::warning("{}", closed.error().message);
    }
    return interrupt();
}

target::Specification GrantService::as_reader(target::Specification wanted) const {
    if (const auto settings = grant_settings_of(request_.values, wanted);
        settings && wanted.access) {
        wanted.initiators = {{.name = reader_of(*settings, wanted.iqn)}};
        std::erase_if(wanted.luns, [&](const target::Lun& lun) {
            return !settings->policy.luns.contains(lun.number);
        });
    }
    return wanted;
}

} // namespace twinsite::iscsi_target
