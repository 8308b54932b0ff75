#include <twinsite/site/survey.hpp>

#include <algorithm>
#include <array>
#include <cctype>

namespace twinsite::site {

namespace {

constexpr std::string_view promotion_score_prefix = "master-";

bool is_id_character(char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-' || c == '.';
}

/// Whether ATTRIBUTE of ELEMENT holds the ID of a resource.
bool names_a_resource(std::string_view element, std::string_view attribute) {
    constexpr auto elements = std::to_array<std::string_view>(
        {"primitive", "group", "clone", "master", "resource_ref", "obj_ref", "lrm_resource"});
    constexpr auto references =
        std::to_array<std::string_view>({"rsc", "with-rsc", "first", "then"});
    return attribute == "id" ? std::ranges::count(elements, element) > 0
                             : std::ranges::count(references, attribute) > 0;
}

} // namespace

void ResourceAliases::add(const std::string& actual, const std::string& usual) {
    if (!actual.empty() && !usual_.contains(actual) && actual_.emplace(usual, actual).second) {
        usual_.emplace(actual, usual);
    }
}

void ResourceAliases::add_substitute(const std::string& actual, const std::string& usual) {
    actual_.emplace(usual, actual);
}

void ResourceAliases::avoid_collision(const std::string& id) {
    if (actual_.contains(id)) {
        add(id, "other." + id);
    }
}

std::string ResourceAliases::usual_id(const std::string& id) const {
    const auto found = usual_.find(id);
    return found == usual_.end() ? id : found->second;
}

void ResourceAliases::to_usual(Xml& cib) const {
    for (auto& [name, value] : cib.attributes) {
        if (names_a_resource(cib.name, name)) {
            value = usual_id(value);
        }
    }
    for (Xml& child : cib.children) {
        to_usual(child);
    }
}

void ResourceAliases::to_usual(ClusterState& state) const {
    decltype(state.resources) renamed;
    for (auto& [id, resource] : state.resources) {
        resource.id = usual_id(id);
        renamed.emplace(usual_id(id), std::move(resource));
    }
    // A target that listens on its node's own address is reachable wherever it runs.
    for (const auto& [usual, actual] : actual_) {
        if (const auto original = renamed.find(usual_id(actual)); original != renamed.end()) {
            renamed.try_emplace(
                usual,
                ResourceState{.id = usual, .running = original->second.running, .pending = {}});
        }
    }
    state.resources = std::move(renamed);
    for (NodeState& node : state.nodes) {
        decltype(node.attributes) attributes;
        for (auto& [name, value] : node.attributes) {
            attributes.emplace(name.starts_with(promotion_score_prefix)
                                   ? std::string(promotion_score_prefix) +
                                         usual_id(name.substr(promotion_score_prefix.size()))
                                   : name,
                               std::move(value));
        }
        node.attributes = std::move(attributes);
    }
}

void ResourceAliases::to_usual(std::vector<Movement>& movements) const {
    for (Movement& movement : movements) {
        if (movement.kind != MovementKind::fence) {
            movement.resource = usual_id(movement.resource);
        }
    }
}

std::string ResourceAliases::to_actual(std::string_view text) const {
    std::string result;
    while (!text.empty()) {
        auto length = static_cast<std::size_t>(std::ranges::find_if_not(text, is_id_character) -
                                               text.begin());
        while (length > 1 && text[length - 1] == '.') { // the end of a sentence
            --length;
        }
        const std::string_view word = text.substr(0, std::max<std::size_t>(length, 1));
        const auto found = actual_.find(word);
        result += found == actual_.end() ? word : std::string_view(found->second);
        text.remove_prefix(word.size());
    }
    return result;
}

} // namespace twinsite::site
