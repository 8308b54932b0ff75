#include "lib/grant/rules.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/grant/domain.hpp>
#include <twinsite/initiator/connection.hpp>
#include <twinsite/xml/document.hpp>
#include <twinsite/xml/firmware_disk.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::grant {

namespace {

struct IscsiSource {
    xml::Element element;
    Access access = Access::exclusive;
};

/// A Holding with the <source> of each of its grants.
struct Attachment {
    Holding holding{};
    std::vector<xml::Element> sources{};
};

xml::Element domain_in(const xml::Document& document) {
    const xml::Element root = xml::root_of(document);
    return root.is("domstatus") ? root.child("domain") : root;
}

std::string initiator_of(const xml::Element& source) {
    return to_lower(source.child("initiator").child("iqn").attribute("name"));
}

Access access_of(const xml::Element& device) {
    if (device.child("readonly") || device.child("transient") ||
        device.attribute("device") == "cdrom") {
        return Access::read;
    }
    return device.child("shareable") ? Access::shared : Access::exclusive;
}

/// ROOT is a domain or one device: a disk, a SCSI host device or the firmware variables.
std::vector<IscsiSource> iscsi_sources(const xml::Element& root) {
    std::vector<xml::Element> devices = root.child("devices").children();
    devices.insert(devices.end(),
                   {root, root.child("os").child("nvram"), xml::firmware_disk(root)});
    std::vector<IscsiSource> sources;
    for (const xml::Element& device : devices) {
        Access access = access_of(device);
        for (xml::Element layer = device; layer; layer = layer.child("backingStore")) {
            if (layer.child("source").attribute("protocol") == "iscsi") {
                sources.push_back({layer.child("source"), access});
            }
            access = Access::read;
        }
    }
    return sources;
}

Result<std::uint64_t> source_number(std::string_view text) {
    return static_cast<std::uint64_t>(TRY(parse_integer(trim(text), 0, INT64_MAX)));
}

Result<Claim> claim_of(const IscsiSource& source, std::string_view lun) {
    Claim claim{.lun = TRY(source_number(lun)), .access = source.access};
    for (const xml::Element& slice : source.element.child("slices").children("slice")) {
        if (slice.attribute("type") == "storage") {
            claim.offset = TRY(source_number(slice.attribute("offset")));
            claim.size = TRY(source_number(slice.attribute("size")));
        }
    }
    return claim;
}

/// One per target, even if disks use different portals: a second acquire would revoke the first.
Result<std::vector<Attachment>> attachments_of(const xml::Element& root, const std::string& owner,
                                               const Targets& targets, bool unlisted_too) {
    std::map<std::string, Attachment> by_target;
    for (const IscsiSource& source : iscsi_sources(root)) {
        const std::string name = source.element.attribute("name");
        const std::string iqn = name.substr(0, name.find('/'));
        std::string login = initiator_of(source.element);
        const auto target = targets.find(iqn);
        if (target == targets.end() && !(unlisted_too && login.starts_with(name_prefix))) {
            continue;
        }
        const auto claim = claim_of(source, name == iqn ? "0" : name.substr(iqn.size() + 1));
        if (!claim) {
            return fail(claim.error().in("disk " + printable(name)));
        }
        if (login.empty()) {
            login = to_lower(initiator::qemu_default_name(root.child("uuid").text(), owner));
        }
        Attachment& attachment = by_target[iqn];
        if (attachment.sources.empty()) {
            attachment.holding.endpoint = {source.element.child("host").attribute("name"), iqn,
                                           target == targets.end() ? default_port : target->second};
        }
        attachment.holding.grants.push_back({owner, *claim, std::move(login)});
        attachment.sources.push_back(source.element);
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
    for (const IscsiSource& source : iscsi_sources(domain_in(document))) {
        if (initiator_of(source.element).starts_with(name_prefix)) {
            source.element.child("initiator").remove();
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
