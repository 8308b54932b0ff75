#include "lib/config/json.hpp"

#include <twinsite/config/stated_keys.hpp>

namespace twinsite::config {

Result<std::set<std::string>> stated_keys(std::string_view text,
                                          const std::set<std::string>& names) {
    const Json root = TRY(parse_json(text));
    std::set<std::string> paths;
    std::vector<std::pair<const Json*, std::string>> pending{{&root, ""}};
    while (!pending.empty()) {
        const auto [object, path] = std::move(pending.back());
        pending.pop_back();
        for (const Json& member : object->items) {
            if (names.contains(member.name)) {
                paths.insert(path + "/" + member.name);
            }
            if (member.kind == JsonKind::object) {
                pending.emplace_back(&member, path + "/" + member.name);
            }
        }
    }
    return paths;
}

} // namespace twinsite::config
