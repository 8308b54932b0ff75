#include "lib/multipath/grant_requests.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::multipath {

namespace {

using grant::Grant;
using grant::Verb;

Result<grant::Reply> ask_service(const Host& host, const Target& target,
                                 const grant::Request& request, const Deadline& deadline) {
    grant::NetworkClient network(host.clock, target.grant_key_file);
    return grant::ask_with_retries(host.grants != nullptr ? *host.grants : network,
                                   target.endpoint(), request, host.clock, deadline)
        .map_error([&](const Error& error) {
            return Error{error.kind, fmt::format("{}{} ({})", grant::refusal_prefix, error.message,
                                                 target.iqn)};
        });
}

std::vector<Grant> issued_grants(const Attachments& all) {
    std::vector<Grant> grants;
    grants.reserve(all.size());
    for (const Attachment& each : all) {
        grants.push_back({each.owner, each.claim, each.issued});
    }
    return grants;
}

Status take_joined_name(Attachment& attachment, const Target& target, const grant::Reply& listed) {
    for (const Grant& issued : listed.grants) {
        const std::string joined = grant::joined_name(issued.initiator, target.node);
        if (issued.owner == attachment.owner && issued.claim.lun == attachment.claim.lun &&
            std::ranges::count(listed.grants, joined, &Grant::initiator) != 0) {
            attachment.issued = issued.initiator;
            attachment.initiator = joined;
            return {};
        }
    }
    if (!listed.enforced) {
        return {};
    }
    return fail(ErrorKind::conflict,
                fmt::format("{}the source host has not admitted {} to LUN {} ({})",
                            grant::refusal_prefix, target.node, attachment.claim.lun, target.iqn));
}

Result<grant::Verdict> verdict_of_target(const Host& host, const Attachments& all,
                                         const Deadline& deadline) {
    const Target target = TRY(registered_target(host, all.front().volume.iqn));
    if (!target.grants) {
        return grant::Verdict{};
    }
    const grant::Holding holding{target.endpoint(), issued_grants(all)};
    return grant::verdict_on(
        holding, TRY(list_grants(host, target, all.front().owner, holding.grants, deadline)));
}

} // namespace

std::map<std::string, Attachments> by_target(const Attachments& all) {
    std::map<std::string, Attachments> groups;
    for (const Attachment& each : all) {
        groups[each.volume.iqn].push_back(each);
    }
    return groups;
}

Result<grant::Reply> list_grants(const Host& host, const Target& target, const std::string& owner,
                                 std::vector<Grant> claims, const Deadline& deadline) {
    grant::NetworkClient network(host.clock, target.grant_key_file);
    grant::Client& client = host.grants != nullptr ? *host.grants : network;
    return client.ask(target.endpoint(), {Verb::list, owner, std::move(claims)}, deadline);
}

Result<Attachments> with_initiator_names(const Host& host, const Target& target,
                                         Attachments planned, Occasion occasion,
                                         const Deadline& deadline) {
    if (!target.grants) {
        return planned;
    }
    const Verb verb = occasion == Occasion::start     ? Verb::acquire
                      : occasion == Occasion::hotplug ? Verb::extend
                                                      : Verb::list;
    const auto reply = TRY(
        ask_service(host, target, {verb, planned.front().owner, issued_grants(planned)}, deadline));
    for (std::size_t i = 0; i < planned.size(); ++i) {
        if (occasion == Occasion::migration) {
            TRY(take_joined_name(planned[i], target, reply));
        } else {
            planned[i].initiator = planned[i].issued = reply.grants.at(i).initiator;
        }
    }
    return planned;
}

Status admit_destination(const Host& host, const Attachments& all, const std::string& node,
                         const Deadline& deadline) {
    for (const auto& [iqn, group] : by_target(all)) {
        const Target target = TRY(registered_target(host, iqn));
        grant::Request request{Verb::join, group.front().owner};
        for (const Attachment& each : group) {
            if (target.grants && !each.issued.empty()) {
                request.grants.push_back(
                    {each.owner, each.claim, grant::joined_name(each.issued, node)});
            }
        }
        if (!request.grants.empty()) {
            TRY(ask_service(host, target, request, deadline).map([](const grant::Reply&) {}));
        }
    }
    return {};
}

Status adopt(const Host& host, const Attachments& all, const Deadline& deadline) {
    for (const auto& [iqn, group] : by_target(all)) {
        const Target target = TRY(registered_target(host, iqn));
        if (!target.grants) {
            continue;
        }
        grant::Request request{Verb::adopt, group.front().owner, issued_grants(group)};
        for (const Attachment& each : group) {
            if (each.issued.empty()) {
                return fail(
                    ErrorKind::conflict,
                    fmt::format("{} uses its host's initiator name: restart it", each.owner));
            }
            if (each.initiator != each.issued) {
                request.grants.push_back({each.owner, each.claim, each.initiator});
            }
        }
        TRY(ask_service(host, target, request, deadline).map([](const grant::Reply&) {}));
    }
    return {};
}

Result<grant::Verdict> check_grants(const Host& host, const Attachments& all,
                                    const Deadline& deadline) {
    const auto groups = by_target(all);
    auto remaining = std::ssize(groups);
    Result<grant::Verdict> worst;
    for (const auto& group : groups) {
        const Deadline share = deadline.within(host.clock, deadline.left(host.clock) / remaining--);
        worst = grant::worse_of(worst, verdict_of_target(host, group.second, share));
    }
    return worst;
}

} // namespace twinsite::multipath
