// A VM's tags are a meta attribute of its resource, so they change without touching any host.
#include "lib/operations/vms/resource.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/several_vms.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>
#include <set>

namespace twinsite::operations {

namespace {

using Tags = std::set<std::string>;

constexpr const char* tags_attribute = "twinsite-tags";
constexpr std::size_t longest_tag = 64;
constexpr std::size_t most_tags = 32;

/// Percent-encoded, because Pacemaker 2.1.5 cannot store every text.
std::string encoded_tags(const Tags& tags) {
    std::string value;
    for (const std::string& tag : tags) {
        value += value.empty() ? "" : ",";
        for (const char each : tag) {
            const auto byte = static_cast<unsigned char>(each);
            value +=
                byte > 0x7f || each == '%' ? fmt::format("%{:02X}", byte) : std::string(1, each);
        }
    }
    return value;
}

std::string decoded_tag(std::string tag) {
    for (auto at = tag.find('%'); at != std::string::npos; at = tag.find('%', at + 1)) {
        const std::string digits = tag.substr(at + 1, 2);
        unsigned char byte = 0;
        const char* end = digits.data() + digits.size();
        if (digits.size() == 2 && std::from_chars(digits.data(), end, byte, 16).ptr == end) {
            tag.replace(at, 3, 1, static_cast<char>(byte));
        }
    }
    return tag;
}

Tags tags_of(const site::Xml& primitive) {
    Tags tags;
    for (const site::Xml& set : primitive.children) {
        for (const site::Xml& pair : set.children) {
            if (set.name == "meta_attributes" && pair.get("name") == tags_attribute) {
                std::ranges::transform(split(pair.get("value"), ","),
                                       std::inserter(tags, tags.end()), decoded_tag);
            }
        }
    }
    return tags;
}

/// Pacemaker gives the value "#default" a meaning of its own.
Status check_tag(const std::string& tag) {
    if (tag.empty() || printable(tag, longest_tag) != tag || trim(tag) != tag ||
        tag.starts_with('#') || tag.find(',') != std::string::npos) {
        return bad_request(
            fmt::format("--add: \"{}\" is not a valid tag: it needs 1 to {} bytes of "
                        "text without commas, and must not start with # or a space",
                        printable(tag), longest_tag));
    }
    return {};
}

/// Returns the VMs whose tags have changed in CIB.
Result<std::vector<std::string>> edit_tags(site::Xml& cib, const TagVmsRequest& request) {
    std::vector<std::string> changed;
    for (const std::string& name : request.names) {
        site::Xml& primitive = *TRY(vm_primitive(cib, site::vm_id(name)));
        Tags tags = tags_of(primitive);
        std::erase_if(tags,
                      [&](const auto& tag) { return std::ranges::count(request.remove, tag); });
        tags.insert(request.add.begin(), request.add.end());
        if (tags.size() > most_tags) {
            return bad_request(fmt::format("{} would have more than {} tags", name, most_tags));
        }
        if (tags != tags_of(primitive)) {
            set_vm_meta(primitive, tags_attribute, encoded_tags(tags));
            changed.push_back(name);
        }
    }
    return changed;
}

} // namespace

Result<Plan> plan(Environment& env, const TagVmsRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    for (const std::string& name : request.names) {
        TRY(find_vm(topology, name).map([](const site::Vm* /*vm*/) {}));
    }
    for (const std::string& tag : request.add) {
        TRY(check_tag(tag));
    }
    site::Xml cib = TRY(env.cluster.read());
    const auto changed = TRY(edit_tags(cib, request));
    env.reporter.result("vms", changed);
    if (changed.empty()) {
        return Plan{{}, "The tags are already as requested."};
    }
    const auto edit = [request](site::Xml& current) {
        return edit_tags(current, request).map([](const auto& /*changed*/) {});
    };
    return Plan{{{.name = "change the tags of " + join(changed, ", "),
                  .run = [&env, edit] { return edit_cib(env, edit); }}}};
}

Result<Locks> locks(Environment& /*env*/, const TagVmsRequest& /*request*/) {
    return Locks{Locks::Mode::shared};
}

void add_tags(Json& vms, const site::Xml& cib) {
    std::map<std::string, Tags> all;
    const site::Xml* configuration = cib.child("configuration");
    if (const site::Xml* resources =
            configuration == nullptr ? nullptr : configuration->child("resources")) {
        for (const site::Xml& resource : resources->children) {
            all.emplace(resource.get("id"), tags_of(resource));
        }
    }
    for (Json& vm : vms) {
        vm["tags"] = all[site::vm_id(vm.at("name").get<std::string>())];
    }
}

} // namespace twinsite::operations
