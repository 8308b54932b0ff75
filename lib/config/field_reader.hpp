// Reads one object of the topology file: the FILE of <twinsite/site/topology_fields.hpp> that fills
// the members.
#pragma once

#include "lib/config/object_reader.hpp"
#include "lib/config/rules.hpp"

#include <twinsite/site/topology_fields.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace twinsite::config {

class FieldReader {
public:
    FieldReader(const Json& json, std::string path, Findings& findings)
        : object_(json, std::move(path), findings)
        , findings_(findings) {}

    /// KEY may be there, and nobody looks at it.
    void allow(std::string_view key) { static_cast<void>(object_.any(key)); }

    /// What the rows say of PART, and what must hold between them.
    template <typename Part>
    void read(Part& part) {
        describe(*this, part);
        check_rules(object_, part, findings_);
        object_.finish();
    }

    // A member keeps its value when the file does not say another.
    void value(std::string_view key, std::string& text, const site::Field& field);
    void value(std::string_view key, std::int64_t& number, const site::Field& field);
    void value(std::string_view key, bool& yes, const site::Field& field);
    void value(std::string_view key, std::vector<std::string>& texts, const site::Field& field);
    void value(std::string_view key, site::Sites sites, const site::Field& field);
    void value(std::string_view key, site::Roles roles, const site::Field& field);
    void value(std::string_view key, site::Disks disks, const site::Field& field);
    void value(std::string_view key, site::Paths paths, const site::Field& field);
    void value(std::string_view key, site::VmDisks disks, const site::Field& field);
    void value(std::string_view key, site::WhenToReturn when, const site::Field& field);

    template <typename Part>
    void object(std::string_view key, Part&& part, const site::Field& field) {
        if (const Json* json = object_.value(key, JsonKind::object, field.required)) {
            FieldReader(*json, object_.at(key), findings_).read(part);
        }
    }
    template <typename Item>
    void named(std::string_view key, std::vector<Item>& items, const site::Field& field) {
        const Json* object = object_.value(key, JsonKind::object, field.required);
        if (object == nullptr) {
            return;
        }
        items.reserve(object->items.size());
        for (const Json& json : object->items) {
            if (findings_.full()) {
                return;
            }
            const std::string path = below(object_.at(key), json.name);
            require(findings_, path, json.name.empty() ? "\"\"" : json.name, site::Form::name);
            Item& item = items.emplace_back();
            item.name = json.name;
            prepare(item);
            FieldReader(json, path, findings_).read(item);
        }
    }
    template <typename Item>
    void list(std::string_view key, std::vector<Item>& items, const site::Field& field) {
        const Json* list = object_.value(key, JsonKind::array, field.required);
        for (std::size_t i = 0; list != nullptr && i < list->items.size(); ++i) {
            FieldReader(list->items[i], below(object_.at(key), i), findings_)
                .read(items.emplace_back());
        }
    }
    void list(std::string_view key, site::PowerOf of, const site::Field& field);

private:
    ObjectReader object_;
    Findings& findings_;

    /// Defaults that follow from an item's name.
    static void prepare(site::Vm& vm);
    /// No version yet: the cluster's is filled in once the whole file is read.
    static void prepare(site::Lun& lun) { lun.mirror.drbd.clear(); }
    template <typename Other>
    static void prepare(Other& /*item*/) {}
};

} // namespace twinsite::config
