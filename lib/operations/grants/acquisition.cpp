// Grants for users other than the VM agent.
#include "lib/operations/grants/resources.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/grants.hpp>
#include <twinsite/site/domain.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

Result<grant::Reply> ask_about_volume(Environment& env, const site::Lun& lun,
                                      const site::Volume& volume, grant::Request request) {
    const bool external = std::ranges::count(lun.target.external_volumes, volume.name) > 0;
    request.grants = {{.claim = {static_cast<std::uint64_t>(volume.number),
                                 external ? grant::Access::shared : grant::Access::exclusive}}};
    grant::Endpoint endpoint{lun.address.ip, lun.target.iqn,
                             static_cast<std::uint16_t>(lun.target.grant_port)};
    if (site::capabilities_of(lun).several_paths) {
        set_grant_hosts(endpoint, lun.service_ips());
    }
    grant::NetworkClient client(env.clock, env.path(grant::default_key_file));
    return grant::ask_with_retries(client, endpoint, request, env.clock,
                                   env.deadline(grant_change_timeout))
        .map_error([&](const Error& error) {
            return error.in("grant for " + site::volume_name(lun, volume));
        });
}

Result<grant::Targets> requested_targets(Environment& env, const AcquireGrantsRequest& request) {
    if (!request.targets.empty()) {
        return or_bad_request(grant::parse_targets(join(request.targets, " ")));
    }
    const site::Topology topology = TRY(load_topology(env));
    return grant_targets_in(topology);
}

Status write_granted_xml(Environment& env, const AcquireGrantsRequest& request,
                         const std::string& xml, const grant::Targets& targets) {
    // Before any instance is locked out, find out whether the file can be written.
    TRY(replace_file(request.to, "", 0600));
    grant::NetworkClient network(env.clock, env.path(std::filesystem::absolute(request.key_file)));
    grant::Client& client = request.client ? *request.client : network;
    const Deadline deadline = env.deadline(grant_change_timeout);
    const auto granted = request.domain.empty()
                             ? grant::acquire_for_domain(client, xml, targets, env.clock, deadline)
                             : grant::acquire_for_device(client, xml, request.domain, targets,
                                                         {env.clock, deadline});
    if (!granted) {
        remove_file(request.to);
        return fail(granted.error());
    }
    return replace_file(request.to, *granted + "\n", 0600);
}

} // namespace

Result<std::string> grant_writer(Environment& env, const site::Lun& lun, const site::Volume& volume,
                                 const std::string& owner) {
    if (!lun.has_grants()) {
        return std::string();
    }
    return TRY(ask_about_volume(env, lun, volume, {grant::Verb::extend, owner}))
        .grants.at(0)
        .initiator;
}

Result<std::string> grant_reader(const Environment& env, const site::Lun& lun) {
    if (!lun.has_grants()) {
        return std::string();
    }
    const std::string key = TRY(grant::read_key(env.path(grant::default_key_file)));
    return grant::reader_name(key, lun.target.iqn);
}

Status revoke_grants(Environment& env, const site::Lun& lun, const site::Volume& volume) {
    if (!lun.has_grants()) {
        return {};
    }
    return ask_about_volume(env, lun, volume, {grant::Verb::revoke}).map([](const grant::Reply&) {
    });
}

Result<Locks> locks(Environment& /*env*/, const AcquireGrantsRequest& /*request*/) {
    return Locks{.cluster = Locks::Mode::none};
}

Result<Plan> plan(Environment& env, const AcquireGrantsRequest& request) {
    const grant::Targets targets = TRY(requested_targets(env, request));
    const std::string xml = TRY(or_bad_request(read_input(request.file)));
    auto holdings = TRY(or_bad_request(grant::holdings_of(xml, targets)));
    std::erase_if(holdings,
                  [&](const grant::Holding& each) { return !targets.contains(each.endpoint.iqn); });
    if (holdings.empty()) {
        return bad_request(request.file + " has no disk on a LUN that issues grants; for multipath "
                                          "devices, use \"twinsite-multipath acquire\"");
    }
    const std::string& name = holdings.front().grants.front().owner;
    if (name.empty() == request.domain.empty()) {
        return bad_request("give either the XML of a domain, or the XML of a disk and --domain");
    }
    if (std::error_code ignored; std::filesystem::exists(request.to, ignored)) {
        return bad_request(request.to + " already exists");
    }
    Plan steps{.summary = fmt::format("Use {} once, and then delete it.", request.to)};
    steps.add(
        {.name =
             name.empty()
                 ? "acquire a grant for a new disk of " + request.domain
                 : fmt::format("acquire the grants of {}, locking out any running instance", name),
         .effect = name.empty() ? Effect::change : Effect::destructive,
         .run = [&env, request, xml, targets] {
             return write_granted_xml(env, request, xml, targets);
         }});
    return steps;
}

} // namespace twinsite::operations
