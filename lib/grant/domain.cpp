#include "lib/grant/rules.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/domain/references.hpp>
#include <twinsite/grant/domain.hpp>
#include <twinsite/initiator/connection.hpp>
#include <twinsite/xml/document.hpp>
#include <twinsite/xml/firmware_disk.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::grant {

namespace {

using IscsiSource = domain::Reference<xml::Element>;

/// A Holding with the <source> of each of its grants.
struct Attachment {
    Holding holding{};
    std::vector<xml::Element> sources{};
};

xml::Element domain_in(const xml::Document& document) {
    const xml::Element root = xml::root_of(document);
    return root.is("domstatus") ? root.child("domain") : root;
}

/// ROOT is a domain or one device.
std::vector<IscsiSource> iscsi_sources(const xml::Element& root) {
    auto sources = domain::references_of(root, xml::firmware_disk(root));
    std::erase_if(sources,
                  [](const IscsiSource& each) { return !each.source.is_iscsi() || each.is_copy; });
    return sources;
}

Result<Claim> claim_of(const IscsiSource& disk) {
    const std::int64_t lun = TRY(disk.source.lun());
    const domain::Slice slice = TRY(disk.source.slice());
    return Claim{static_cast<std::uint64_t>(lun),
                 disk.access == domain::Access::read     ? Access::read
                 : disk.access == domain::Access::shared ? Access::shared
                                                         : Access::exclusive,
                 static_cast<std::uint64_t>(slice.offset), static_cast<std::uint64_t>(slice.bytes)};
}

/// One per target, even if disks use different portals: a second acquire would revoke the first.
Result<std::vector<Attachment>> attachments_of(const xml::Element& root, const std::string& owner,
                                               const Targets& targets, bool unlisted_too) {
    std::map<std::string, Attachment> by_target;
    for (const IscsiSource& disk : iscsi_sources(root)) {
        const std::string iqn = disk.source.iqn();
        std::string login = to_lower(disk.source.initiator);
        const auto target = targets.find(iqn);
        if (target == targets.end() && !(unlisted_too && login.starts_with(name_prefix))) {
            continue;
        }
        const auto claim = claim_of(disk);
        if (!claim) {
            return fail(claim.error().in("disk " + printable(disk.source.name)));
        }
        if (login.empty()) {
            login = to_lower(initiator::qemu_default_name(root.child("uuid").text(), owner));
        }
        Attachment& attachment = by_target[iqn];
        if (attachment.sources.empty()) {
            attachment.holding.endpoint = {disk.source.server().name, iqn,
                                           target == targets.end() ? default_port : target->second};
        }
        attachment.holding.grants.push_back({owner, *claim, std::move(login)});
        attachment.sources.push_back(disk.element);
    }
    std::vector<Attachment> all;
    all.reserve(by_target.size());
    for (auto& entry : by_target) {
        all.push_back(std::move(entry.second));
    }
    return all;
}

Result<std::string> with_new_names(Client& client, const xml::Element& root, Request request,
                                   const Targets& targets, const TimeLimit& limit) {
    auto attachments = TRY(attachments_of(root, request.owner, targets, false));
    for (Attachment& attachment : attachments) {
        const Endpoint& endpoint = attachment.holding.endpoint;
        request.grants = attachment.holding.grants;
        const auto reply = ask_with_retries(client, endpoint, request, limit.clock, limit.deadline);
        if (!reply) {
            return fail(reply.error().kind, fmt::format("{}{} ({})", refusal_prefix,
                                                        reply.error().message, endpoint.iqn));
        }
        for (std::size_t i = 0; i < attachment.sources.size(); ++i) {
            xml::Element& source = attachment.sources[i];
            source.child("initiator").remove();
            source.add("<initiator/>")
                .add("<iqn/>")
                .set_attribute("name", reply->grants.at(i).initiator);
        }
    }
    return root.dump();
}

Verdict verdict_on_disk(const Grant& mine, const Reply& listed) {
    if (std::ranges::any_of(listed.grants, [&](const Grant& held) {
            return held.owner == mine.owner && same_login(held, mine);
        })) {
        return {};
    }
    const std::string none = with_recovery_hint(
        listed.damage.empty() ? fmt::format("the guest has no grant for LUN {}", mine.claim.lun)
                              : listed.damage);
    if (!listed.enforced) {
        return {Standing::unregistered, none};
    }
    const auto rival = std::ranges::find_if(
        listed.grants, [&](const Grant& held) { return competes(held, mine); });
    if (rival == listed.grants.end()) {
        return {Standing::missing, none, !listed.damage.empty()};
    }
    return {Standing::revoked,
            fmt::format("the guest has lost its grant for LUN {} to {}", mine.claim.lun,
                        rival->owner == mine.owner ? "another instance" : rival->owner)};
}

} // namespace

Result<Targets> parse_targets(std::string_view text) {
    Targets targets;
    for (const std::string& word : split(text)) {
        const std::string iqn = word.substr(0, word.find('='));
        const auto port = iqn == word ? Result<std::int64_t>(default_port)
                                      : parse_integer(word.substr(iqn.size() + 1), 1, UINT16_MAX);
        const bool named =
            iqn.starts_with("iqn.") || iqn.starts_with("eui.") || iqn.starts_with("naa.");
        if (!port || !named || iqn.find_first_of("/,") != std::string::npos) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("\"{}\" is neither IQN nor IQN=PORT", printable(word)));
        }
        targets[iqn] = static_cast<std::uint16_t>(*port);
    }
    return targets;
}

Result<std::vector<Holding>> holdings_of(std::string_view xml, const Targets& targets) {
    const auto document = TRY(xml::parse(xml));
    const xml::Element domain = domain_in(document);
    const auto attachments =
        TRY(attachments_of(domain, domain.child("name").text(), targets, true));
    std::vector<Holding> holdings(attachments.size());
    std::ranges::transform(attachments, holdings.begin(), &Attachment::holding);
    return holdings;
}

Result<std::string> acquire_for_domain(Client& client, std::string_view xml, const Targets& targets,
                                       Clock& clock, const Deadline& deadline) {
    const auto document = TRY(xml::parse(xml));
    const xml::Element domain = domain_in(document);
    return with_new_names(client, domain, {Verb::acquire, domain.child("name").text()}, targets,
                          {clock, deadline});
}

Result<std::string> acquire_for_device(Client& client, std::string_view xml,
                                       const std::string& domain, const Targets& targets,
                                       const TimeLimit& limit) {
    const auto document = TRY(xml::parse(xml));
    return with_new_names(client, xml::root_of(document), {Verb::extend, domain}, targets, limit);
}

Result<std::string> without_issued_names(std::string_view xml) {
    if (xml.find(name_prefix) == std::string_view::npos) {
        return std::string(xml);
    }
    const auto document = TRY(xml::parse(xml));
    for (const IscsiSource& disk : iscsi_sources(domain_in(document))) {
        if (to_lower(disk.source.initiator).starts_with(name_prefix)) {
            disk.element.child("initiator").remove();
        }
    }
    return xml::root_of(document).dump() + "\n";
}

Verdict verdict_on(const Holding& holding, const Reply& listed) {
    Verdict worst;
    for (const Grant& mine : holding.grants) {
        if (Verdict each = verdict_on_disk(mine, listed); each.standing > worst.standing) {
            worst = std::move(each);
            worst.reason += fmt::format(" ({})", holding.endpoint.iqn);
        }
    }
    return worst;
}

Result<Verdict> worse_of(const Result<Verdict>& a, const Result<Verdict>& b) {
    const auto rank = [](const Result<Verdict>& each) {
        return std::pair(each ? each->standing : Standing::unregistered, !each);
    };
    return rank(b) > rank(a) ? b : a;
}

Result<Verdict> check_domain(Client& client, std::string_view live_xml, const Targets& targets,
                             Clock& clock, const Deadline& deadline) {
    const auto holdings = TRY(holdings_of(live_xml, targets));
    Result<Verdict> worst;
    auto remaining = std::ssize(holdings);
    for (const Holding& holding : holdings) {
        const auto listed =
            client.ask(holding.endpoint, {Verb::list, holding.grants.front().owner, holding.grants},
                       deadline.within(clock, deadline.left(clock) / remaining--));
        worst = worse_of(
            worst, listed.map([&](const Reply& reply) { return verdict_on(holding, reply); }));
    }
    return worst;
}

} // namespace twinsite::grant
