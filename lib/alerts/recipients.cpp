#include <twinsite/alerts/recipients.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/xml/document.hpp>

#include <fmt/format.h>

namespace twinsite::alerts {

namespace {

/// The recipient's values override the alert's.
std::map<std::string, std::string>
merged_pairs(const xml::Element& alert, const xml::Element& recipient, std::string_view kind) {
    std::map<std::string, std::string> pairs;
    for (const xml::Element& owner : {recipient, alert}) {
        for (const xml::Element& set : owner.children(kind)) {
            for (const xml::Element& pair : set.children("nvpair")) {
                pairs.emplace(pair.attribute("name"), pair.attribute("value"));
            }
        }
    }
    pairs.erase("");
    return pairs;
}

} // namespace

std::string describe_instance(std::string_view state, std::string_view vm, std::string_view node) {
    if (state == "stray") {
        return fmt::format("{} is running on {}, where Pacemaker does not expect it", vm, node);
    }
    if (state == "revoked") {
        return fmt::format("{} is still running on {}, but another instance has its disks", vm,
                           node);
    }
    if (state == "missing") {
        return fmt::format("{} is running on {} without a grant for its disks", vm, node);
    }
    if (state == "ended") {
        return fmt::format("{} was terminated on {}, because another instance has its disks", vm,
                           node);
    }
    return {};
}

Result<std::vector<Recipient>> parse_recipients(std::string_view text) {
    const auto document = TRY(xml::parse(text));
    std::vector<Recipient> recipients;
    for (const xml::Element& alert : xml::root_of(document).children("alert")) {
        const std::string path = alert.attribute("path");
        if (!path.ends_with("/twinsite/alert") && !path.ends_with("/twinsite-alert")) {
            continue;
        }
        for (const xml::Element& each : alert.children("recipient")) {
            if (parse_boolean(merged_pairs(alert, each, "meta_attributes")["enabled"])
                    .value_or(true)) {
                Recipient recipient{alert.attribute("id"), path, each.attribute("value"),
                                    merged_pairs(alert, each, "instance_attributes")};
                recipient.environment["CRM_alert_recipient"] = recipient.value;
                recipients.push_back(std::move(recipient));
            }
        }
    }
    return recipients;
}

} // namespace twinsite::alerts
