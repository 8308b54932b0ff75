// The resources of a CIB, with what surrounds them.
#pragma once

#include <twinsite/site/cib_values.hpp>
#include <twinsite/site/xml.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace twinsite::site {

// What the attribute id-ref points to, and the name-value pairs of an element.

class References {
public:
    /// Without any: what refers to something else counts as it stands.
    References() = default;
    explicit References(const Xml& configuration);

    /// ELEMENT, or what its id-ref points to.
    [[nodiscard]] const Xml& of(const Xml& element) const;

    /// The pairs in all sets SET_NAME of ELEMENT, as Pacemaker weighs them: the set with the higher
    /// score first, then the first in the file. Sets under a rule do not count, but are seen.
    [[nodiscard]] Values values(const Xml& element, std::string_view set_name,
                                bool* under_a_rule = nullptr) const;

private:
    std::unordered_map<std::string_view, const Xml*> targets_;
};

/// The same for an element that refers to nothing else.
Values values_of(const Xml& element, std::string_view set_name);

struct Item {
    std::string id;
    std::string kind; ///< class:provider:type, class:type, or bundle
    std::string group;
    std::string clone; ///< also the old element <master>
    Values parameters;
    Values meta; ///< as the parameters: its own before the group's and the clone's
    Values utilization;
    std::vector<const Xml*> operations; ///< in the CIB: its own, then its template's
    bool under_a_rule = false;          ///< it has more values, which hold at times only
    bool placed = false;

    /// A look: what the value says is not in the topology yet.
    [[nodiscard]] std::string parameter(std::string_view name) const;
    /// The value goes into the topology, or the topology implies it.
    std::string take(std::string_view name);
    /// The parameters that nobody took.
    [[nodiscard]] std::vector<std::string> left() const;

    [[nodiscard]] bool is_vm() const;
    [[nodiscard]] bool is_mirror() const;
    /// Of a mirror: on two nodes at once.
    [[nodiscard]] bool is_promoted_twice() const;
    [[nodiscard]] bool is_target() const;
    /// The clone that keeps a target's fixed portals open. It is not a target of its own.
    [[nodiscard]] bool is_standby_target() const {
        return kind == "ocf:twinsite:iscsi-target" && parameter("alua_role") == "standby";
    }
    [[nodiscard]] bool is_initiator() const { return kind == "ocf:twinsite:iscsi-initiator"; }
    [[nodiscard]] bool is_logical_unit() const;
    [[nodiscard]] bool is_address() const;
    [[nodiscard]] bool is_fence_device() const { return kind.starts_with("stonith:"); }
    /// To the remote node that is called like it.
    [[nodiscard]] bool is_connection() const { return kind == "ocf:pacemaker:remote"; }
    /// Something that lies between a block device and those who use it.
    [[nodiscard]] bool is_file_system() const;
    [[nodiscard]] bool is_volume_group() const;

private:
    std::vector<std::string> taken_;
};

class Inventory {
public:
    /// Of a whole <configuration>, or of <resources> alone, without tags and references to others.
    explicit Inventory(const Xml& section);

    [[nodiscard]] const References& references() const { return references_; }
    std::vector<Item>& items() { return items_; }
    [[nodiscard]] const std::vector<Item>& items() const { return items_; }

    /// The resources that a constraint means by ID: the one of that name, or those that are made of
    /// the template or carry the tag. Empty when there are none.
    [[nodiscard]] std::vector<std::string> meant_by(std::string_view id) const;
    [[nodiscard]] bool knows(std::string_view id) const;
    /// The primitives and bundles in the resource ID, itself included; by their index.
    [[nodiscard]] const std::vector<std::size_t>& members(std::string_view id) const;
    /// Resources that are in no other.
    [[nodiscard]] const std::vector<std::string>& top_level() const { return top_level_; }

private:
    References references_;
    std::vector<Item> items_;
    std::vector<std::string> top_level_;
    std::unordered_map<std::string, std::vector<std::size_t>> members_;
    std::unordered_map<std::string_view, const Xml*> templates_;
    std::unordered_map<std::string, std::vector<std::string>> tagged_; ///< also by template

    void add(const Xml& element, std::vector<const Xml*>& around);
    void add_primitive(const Xml& element, const std::vector<const Xml*>& around);
    void add_bundle(const Xml& element);
    void add_tag(const Xml& tag);
};

} // namespace twinsite::site
