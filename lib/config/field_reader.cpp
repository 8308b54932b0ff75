#include "lib/config/field_reader.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::config {

void FieldReader::value(std::string_view key, std::string& text, const site::Field& field) {
    if (!field.words.empty()) {
        text = object_.any(key) == nullptr
                   ? text
                   : object_.one_of(key, field.words, text.empty() ? field.words.front() : text);
    } else if (field.form == site::Form::outlet) {
        text = object_.string_or_number(key);
        object_.need(key, text);
    } else if (field.required) {
        text = object_.required_string(key);
    } else {
        text = object_.string(key, text);
    }
    require(findings_, object_.at(key), text, field.form);
}

void FieldReader::value(std::string_view key, std::int64_t& number, const site::Field& field) {
    number = field.required ? object_.required_integer(key, field.low, field.high)
                            : object_.integer(key, field.low, field.high, number);
}

void FieldReader::value(std::string_view key, bool& yes, const site::Field& field) {
    if (field.words.empty()) {
        yes = object_.boolean(key, yes);
    } else {
        yes = object_.one_of(key, field.words, field.words.at(yes ? 0 : 1)) == field.words.front();
    }
}

void FieldReader::value(std::string_view key, std::vector<std::string>& texts,
                        const site::Field& field) {
    if (object_.value(key, JsonKind::array, field.required) == nullptr) {
        return;
    }
    texts = object_.strings(key);
    for (std::size_t i = 0; i < texts.size(); ++i) {
        require(findings_, below(object_.at(key), i), texts[i], field.form);
    }
}

void FieldReader::value(std::string_view key, site::Sites sites, const site::Field& field) {
    const Json* object = object_.value(key, JsonKind::object, field.required);
    if (object == nullptr) {
        return;
    }
    for (const Json& json : object->items) {
        const std::string path = below(object_.at(key), json.name);
        require(findings_, path, json.name.empty() ? "\"\"" : json.name, site::Form::name);
        ObjectReader(json, path, findings_).finish();
        sites.names.push_back(json.name);
    }
    if (sites.names.size() != 2) {
        findings_.add("schema-invalid", object_.at(key),
                      fmt::format("two sites are needed, not {}", sites.names.size()),
                      "Define exactly two sites; configure a third vote under \"witness\".");
    }
}

void FieldReader::value(std::string_view key, site::Roles roles, const site::Field& /*field*/) {
    const auto words = object_.strings(key);
    for (std::size_t i = 0; i < words.size(); ++i) {
        if (words[i] == "storage") {
            roles.node.storage = true;
        } else if (words[i] == "compute") {
            roles.node.compute = true;
        } else {
            findings_.add("schema-invalid", below(object_.at(key), i),
                          fmt::format("\"{}\" is not a valid role", words[i]),
                          "Use \"storage\", \"compute\" or both.");
        }
    }
    if (!object_.has(key)) {
        findings_.add_missing(object_.path(), key,
                              "Add \"roles\": [\"storage\", \"compute\"] or one of them.");
    }
}

void FieldReader::list(std::string_view key, site::PowerOf of, const site::Field& field) {
    const Json* list = object_.value(key, JsonKind::array, field.required);
    for (std::size_t i = 0; list != nullptr && i < list->items.size(); ++i) {
        const Json& json = list->items[i];
        const std::string path = below(object_.at(key), i);
        const bool is_bmc = std::any_of(json.items.begin(), json.items.end(),
                                        [](const Json& each) { return each.name == "bmc"; });
        if (!is_bmc) {
            FieldReader(json, path, findings_).read(of.node.power.emplace_back());
            continue;
        }
        if (i > 0) {
            findings_.add("schema-invalid", path,
                          "a node has one BMC, which is tried before its outlets",
                          "List a single BMC, as the first entry.");
        }
        FieldReader(json, path, findings_).read(of.node.bmc.emplace());
    }
}

void FieldReader::value(std::string_view key, site::Disks disks, const site::Field& field) {
    const Json* nodes = object_.value(key, JsonKind::object, field.required);
    if (nodes == nullptr) {
        return;
    }
    for (const Json& disk : nodes->items) {
        const std::string where = below(object_.at(key), disk.name);
        if (disk.kind != JsonKind::string) {
            findings_.add("schema-invalid", where,
                          fmt::format("a device path is needed here, not {}", describe(disk.kind)),
                          "Specify the path of the backing device.");
            continue;
        }
        require(findings_, where, disk.text.empty() ? "-" : disk.text, site::Form::path);
        disks.replicas.push_back({disk.name, disk.text});
    }
    if (nodes->items.size() < 2 || nodes->items.size() > 3) {
        findings_.add("schema-invalid", object_.at(key),
                      fmt::format("a mirror has two or three nodes, not {}", nodes->items.size()),
                      "Specify one storage node in each site.");
    }
}

void FieldReader::value(std::string_view key, site::Paths paths, const site::Field& field) {
    const Json* list = object_.value(key, JsonKind::array, field.required);
    if (list == nullptr) {
        return;
    }
    if (std::ssize(list->items) < field.low || std::ssize(list->items) > field.high) {
        const bool fabrics = key == "portals";
        findings_.add("schema-invalid", object_.at(key),
                      fmt::format("a {} has {} to {} {}, not {}", fabrics ? "target" : "mirror",
                                  field.low, field.high, fabrics ? "fabrics" : "paths",
                                  list->items.size()),
                      fmt::format("Specify one entry per network, or omit \"{}\".", key));
        return;
    }
    for (std::size_t i = 0; i < list->items.size(); ++i) {
        const Json& json = list->items[i];
        FieldReader addresses(json, below(object_.at(key), i), findings_);
        site::MirrorPath& path = paths.all.emplace_back();
        for (const Json& each : json.items) {
            addresses.value(each.name, path[each.name], {.required = true, .form = site::Form::ip});
        }
    }
}

void FieldReader::value(std::string_view key, site::VmDisks disks, const site::Field& field) {
    std::vector<std::string> named;
    value(key, named, field);
    std::vector<std::string>& luns = disks.vm.luns;
    for (std::string& disk : named) {
        const std::string lun = disk.substr(0, disk.find('/'));
        if (std::find(luns.begin(), luns.end(), lun) == luns.end()) {
            luns.push_back(lun);
        }
        if (disk != lun) {
            disks.vm.volumes.push_back(std::move(disk));
        }
    }
}

void FieldReader::value(std::string_view key, site::WhenToReturn when,
                        const site::Field& /*field*/) {
    const Json* json = object_.any(key);
    if (json == nullptr) {
        return;
    }
    if (json->kind == JsonKind::object) {
        ObjectReader window(*json, object_.at(key), findings_);
        when.policy.failback = site::Failback::window;
        when.policy.window = window.required_string("window");
        require(findings_, window.at("window"), when.policy.window, site::Form::window);
        window.finish();
    } else if (object_.one_of(key, {"automatic", "manual"}, "automatic") == "manual") {
        when.policy.failback = site::Failback::manual;
    }
}

void FieldReader::prepare(site::Vm& vm) {
    vm.config = fmt::format("/etc/twinsite/vm/{}.xml", vm.name);
}

} // namespace twinsite::config
