// A topology as the JSON that it is read from.
#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/topology_fields.hpp>

#include <nlohmann/json.hpp>

namespace twinsite::config {

namespace {

using Document = nlohmann::ordered_json;

/// The FILE of <twinsite/site/topology_fields.hpp> that writes one object.
class FieldWriter {
public:
    Document json = Document::object();

    void value(const char* key, const std::string& text, const site::Field& field) {
        if (field.omit_first_word && text == field.words.front()) {
            return;
        }
        if (!text.empty() || field.always_written) {
            json[key] = text;
        } else if (field.required) {
            lacks_something_ = true;
        }
    }
    void value(const char* key, std::int64_t number, const site::Field& field) {
        if (number != field.default_value || field.always_written) {
            json[key] = number;
        }
    }
    void value(const char* key, bool yes, const site::Field& field) {
        if (yes == (field.default_value != 0) && !field.always_written) {
            return;
        }
        if (field.words.empty()) {
            json[key] = yes;
        } else {
            json[key] = field.words.at(yes ? 0 : 1);
        }
    }
    void value(const char* key, const std::vector<std::string>& texts, const site::Field& field) {
        if (!texts.empty() || field.required) {
            json[key] = texts;
        }
    }
    void value(const char* key, site::Sites sites, const site::Field& /*field*/) {
        json[key] = Document::object();
        for (const std::string& site : sites.names) {
            json[key][site] = Document::object();
        }
    }
    void value(const char* key, site::Roles roles, const site::Field& /*field*/) {
        json[key] = Document::array();
        if (roles.node.storage) {
            json[key].push_back("storage");
        }
        if (roles.node.compute) {
            json[key].push_back("compute");
        }
    }
    void value(const char* key, site::Disks disks, const site::Field& /*field*/) {
        for (const site::Replica& replica : disks.replicas) {
            json[key][replica.node] = replica.disk;
        }
    }
    void value(const char* key, site::Paths paths, const site::Field& /*field*/) {
        if (!paths.all.empty()) {
            json[key] = paths.all;
        }
    }
    void value(const char* key, site::VmDisks disks, const site::Field& /*field*/) {
        json[key] = disks.vm.disks();
    }
    void value(const char* key, site::WhenToReturn when, const site::Field& /*field*/) {
        if (when.policy.failback == site::Failback::window) {
            json[key] = {{"window", when.policy.window}};
        } else {
            json[key] = to_string(when.policy.failback);
        }
    }

    /// One that may be missing is left out when it says nothing, or lacks what it cannot do
    /// without.
    template <typename Part>
    void object(const char* key, Part&& part, const site::Field& field) {
        FieldWriter inside;
        describe(inside, part);
        if (field.required || (!inside.json.empty() && !inside.lacks_something_)) {
            json[key] = std::move(inside.json);
        }
    }
    template <typename Item>
    void named(const char* key, std::vector<Item>& items, const site::Field& field) {
        if (items.empty() && !field.always_written) {
            return;
        }
        json[key] = Document::object();
        for (Item& item : items) {
            FieldWriter inside;
            describe(inside, item);
            json[key][item.name] = std::move(inside.json);
        }
    }
    template <typename Item>
    void list(const char* key, std::vector<Item>& items, const site::Field& /*field*/) {
        for (Item& item : items) {
            FieldWriter inside;
            describe(inside, item);
            json[key].push_back(std::move(inside.json));
        }
    }
    void list(const char* key, site::PowerOf of, const site::Field& field) {
        std::vector<site::Bmc> first;
        if (of.node.bmc) {
            first.push_back(*of.node.bmc);
        }
        list(key, first, field);
        list(key, of.node.power, field);
    }

private:
    bool lacks_something_ = false;
};

std::string dumped(const Document& json) {
    return json.dump(-1, ' ', false, Document::error_handler_t::replace);
}

/// One of the things that the file has by name.
template <typename Item>
std::string text_of(Item item) {
    FieldWriter file;
    describe(file, item);
    return dumped(file.json);
}

} // namespace

std::string to_text(const site::Lun& lun) {
    return text_of(lun);
}

std::string to_text(const site::Volume& volume) {
    return text_of(volume);
}

std::string to_text(const site::Node& node) {
    return text_of(node);
}

std::string to_text(const site::Vm& vm) {
    return text_of(vm);
}

std::string to_text(const site::Topology& topology) {
    site::Topology said = topology; // the rows are the reader's too, so they want to write in it
    if (!said.wire.encryption) {
        said.wire.key_file.clear(); // nobody uses it
    }
    FieldWriter file;
    describe(file, said);
    return dumped(file.json);
}

} // namespace twinsite::config
