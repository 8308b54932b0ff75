#include "lib/site/importing/working.hpp"

#include <twinsite/base/text.hpp>

#include <cstdint>
#include <set>
#include <string_view>

namespace twinsite::site::importing {

namespace {

enum class Was { unknown, stopped, started, promoted };

/// What a finished operation says of its resource: agents answer 0 for started, 8 for promoted.
Was after(const Xml& operation) {
    const std::string_view name = operation.get("operation");
    const std::string_view answer = operation.get("rc-code");
    const bool well = answer == "0";
    if (name == "monitor") {
        return answer == "8" ? Was::promoted : well ? Was::started : Was::stopped;
    }
    if (name == "promote") {
        return well ? Was::promoted : Was::unknown;
    }
    if (name == "start" || name == "migrate_from" || name == "demote") {
        return well ? Was::started : Was::unknown;
    }
    return name == "stop" || name == "migrate_to" ? Was::stopped : Was::unknown;
}

/// The last operation that says something counts.
Was state_of(const Xml& resource) {
    Was state = Was::unknown;
    std::int64_t last = -1;
    for (const Xml& operation : resource.children) {
        const std::int64_t call =
            parse_integer(operation.get("call-id"), 0, 0x7fffffff).value_or(-1);
        if (const Was here = after(operation); call > last && here != Was::unknown) {
            last = call;
            state = here;
        }
    }
    return state;
}

struct Places {
    std::set<std::string, std::less<>> started;
    std::set<std::string, std::less<>> promoted;
};

} // namespace

std::map<std::string, std::string> last_places(const Xml& cib) {
    std::map<std::string, Places> all;
    static const Xml none;
    const Xml* status = cib.child("status");
    for (const Xml& node : (status == nullptr ? none : *status).children) {
        const Xml* executor = node.child("lrm");
        const Xml* resources = executor == nullptr ? nullptr : executor->child("lrm_resources");
        if (resources == nullptr || node.get("crmd") == "offline") {
            continue;
        }
        for (const Xml& resource : resources->children) {
            const std::string_view id = resource.get("id"); // "p_r0:1" of a clone
            Places& places = all[std::string(id.substr(0, id.find(':')))];
            const Was state = state_of(resource);
            if (state == Was::started || state == Was::promoted) {
                places.started.emplace(node.get("uname"));
            }
            if (state == Was::promoted) {
                places.promoted.emplace(node.get("uname"));
            }
        }
    }
    std::map<std::string, std::string> one_place;
    for (const auto& [id, places] : all) {
        const auto& nodes = places.promoted.empty() ? places.started : places.promoted;
        if (nodes.size() == 1) {
            one_place.emplace(id, *nodes.begin());
        }
    }
    return one_place;
}

} // namespace twinsite::site::importing
