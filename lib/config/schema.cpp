// The topology file for editors: a JSON schema.
#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/topology_fields.hpp>

#include <nlohmann/json.hpp>

namespace twinsite::config {

namespace {

using Document = nlohmann::ordered_json;

/// What forms.cpp asks for, as far as one expression can say it.
const Document& definitions() {
    static const Document all{
        {"name", {{"type", "string"}, {"pattern", "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$"}}},
        {"disk",
         {{"type", "string"},
          {"pattern", "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}(/[A-Za-z0-9][A-Za-z0-9._-]{0,62})?$"}}},
        {"path", {{"type", "string"}, {"pattern", R"(^/[^ \t"'\\;{}#]*$)"}}},
        {"iscsi_name",
         {{"type", "string"},
          {"pattern", R"(^(iqn|eui|naa)\.[A-Za-z0-9.:_-]+$)"},
          {"maxLength", 223}}},
        {"drbd_device", {{"type", "string"}, {"pattern", "^/dev/drbd[0-9]+$"}}},
        {"window",
         {{"type", "string"}, {"pattern", "^[0-2][0-9]:[0-5][0-9]-[0-2][0-9]:[0-5][0-9]$"}}},
    };
    return all;
}

Document defined(const char* name) {
    return {{"$ref", std::string("#/$defs/") + name}};
}

Document string_of(site::Form form) {
    switch (form) {
    case site::Form::name:
    case site::Form::reference:
        return defined("name");
    case site::Form::path:
        return defined("path");
    case site::Form::iscsi_name:
        return defined("iscsi_name");
    case site::Form::drbd_device:
        return defined("drbd_device");
    case site::Form::window:
        return defined("window");
    case site::Form::initiator_name:
        return {{"type", "string"}, {"pattern", R"(^(iqn|eui|naa)\.[^ /,]+$)"}, {"maxLength", 223}};
    case site::Form::time_of_day:
        return {{"type", "string"}, {"pattern", "^[0-2][0-9]:[0-5][0-9]$"}};
    case site::Form::outlet:
        return {{"oneOf", Document::array({{{"type", "string"}}, {{"type", "number"}}})}};
    case site::Form::argument:
    case site::Form::destination:
    case site::Form::text:
    case site::Form::pool:
    case site::Form::ip:
    case site::Form::host:
    case site::Form::word:
        break;
    }
    return {{"type", "string"}};
}

/// A numeric word may be written without quotes.
Document choice_of(const std::vector<std::string_view>& words) {
    Document choices = words;
    for (const std::string_view word : words) {
        if (!word.empty() && word.find_first_not_of("0123456789.") == std::string_view::npos) {
            choices.push_back(Document::parse(word));
        }
    }
    return {{"enum", std::move(choices)}};
}

/// An object whose keys are names, each for a RULE.
Document by_name(Document rule) {
    return {{"type", "object"},
            {"propertyNames", defined("name")},
            {"additionalProperties", std::move(rule)}};
}

/// The FILE of <twinsite/site/topology_fields.hpp> that draws up the rule for one object. The
/// members hold what they are initialised with: the defaults.
class FieldSchema {
public:
    [[nodiscard]] Document rule() const {
        Document all{{"type", "object"}, {"additionalProperties", false}};
        if (!required_.empty()) {
            all["required"] = required_;
        }
        all["properties"] = properties_;
        return all;
    }

    void value(const char* key, const std::string& text, const site::Field& field) {
        Document rule = field.words.empty() ? string_of(field.form) : choice_of(field.words);
        if (!text.empty()) {
            rule["default"] = text;
        }
        add(key, std::move(rule), field);
    }
    void value(const char* key, std::int64_t number, const site::Field& field) {
        Document rule{{"type", "integer"}, {"minimum", field.low}};
        if (field.high != site::Field{}.high) {
            rule["maximum"] = field.high;
        }
        if (!field.required && number >= field.low) {
            rule["default"] = number;
        }
        add(key, std::move(rule), field);
    }
    void value(const char* key, bool yes, const site::Field& field) {
        if (field.words.empty()) {
            add(key, {{"type", "boolean"}, {"default", yes}}, field);
        } else {
            add(key, {{"enum", field.words}, {"default", field.words.at(yes ? 0 : 1)}}, field);
        }
    }
    void value(const char* key, const std::vector<std::string>& /*texts*/, site::Field field) {
        // A list of references may be omitted, even if it must not be empty.
        field.required = field.required || (field.low > 0 && field.form != site::Form::reference);
        add(key, list_of(string_of(field.form), field), field);
    }
    void value(const char* key, site::Sites /*sites*/, const site::Field& field) {
        Document rule = by_name({{"type", "object"}, {"additionalProperties", false}});
        rule["minProperties"] = 2;
        rule["maxProperties"] = 2;
        add(key, std::move(rule), field);
    }
    void value(const char* key, site::Roles /*roles*/, const site::Field& field) {
        add(key, list_of({{"enum", {"storage", "compute"}}}, field), field);
    }
    void value(const char* key, site::Disks /*disks*/, const site::Field& field) {
        Document rule = by_name(defined("path"));
        rule["minProperties"] = 2;
        rule["maxProperties"] = 3;
        add(key, std::move(rule), field);
    }
    void value(const char* key, site::Paths /*paths*/, const site::Field& field) {
        add(key, list_of(by_name(string_of(site::Form::ip)), field), field);
    }
    void value(const char* key, site::VmDisks /*disks*/, const site::Field& field) {
        add(key, list_of(defined("disk"), field), field);
    }
    void value(const char* key, site::WhenToReturn /*when*/, const site::Field& field) {
        Document hours = defined("window");
        hours["description"] = "Only at this time of day, like \"22:00-05:00\"";
        const Document window{{"type", "object"},
                              {"additionalProperties", false},
                              {"required", {"window"}},
                              {"properties", {{"window", std::move(hours)}}}};
        add(key, {{"oneOf", {{{"enum", {"automatic", "manual"}}}, window}}}, field);
    }

    template <typename Part>
    void object(const char* key, Part&& part, const site::Field& field) {
        add(key, rule_for(part), field);
    }
    template <typename Item>
    void named(const char* key, std::vector<Item>& /*items*/, const site::Field& field) {
        Item item;
        add(key, by_name(rule_for(item)), field);
    }
    template <typename Item>
    void list(const char* key, std::vector<Item>& /*items*/, const site::Field& field) {
        Item item;
        add(key, list_of(rule_for(item), field), field);
    }
    void list(const char* key, site::PowerOf /*of*/, const site::Field& field) {
        site::Bmc bmc;
        site::Outlet outlet;
        Document either = Document::object();
        either["oneOf"] = Document::array({rule_for(bmc), rule_for(outlet)});
        add(key, list_of(std::move(either), field), field);
    }

private:
    Document properties_ = Document::object();
    Document required_ = Document::array();

    void add(const char* key, Document rule, const site::Field& field) {
        rule["description"] = field.help;
        properties_[key] = std::move(rule);
        if (field.required) {
            required_.push_back(key);
        }
    }
    static Document list_of(Document items, const site::Field& field) {
        Document rule{{"type", "array"}, {"items", std::move(items)}};
        if (field.low > 0) {
            rule["minItems"] = field.low;
        }
        if (field.high != site::Field{}.high) {
            rule["maxItems"] = field.high;
        }
        return rule;
    }
    template <typename Part>
    static Document rule_for(Part& part) {
        FieldSchema inside;
        describe(inside, part);
        return inside.rule();
    }
};

std::string in_one_line(const Document& json) {
    if (!json.is_structured()) {
        return json.dump();
    }
    std::string text;
    for (const auto& [key, value] : json.items()) {
        text += text.empty() ? "" : ", ";
        text += json.is_object() ? Document(key).dump() + ": " : "";
        text += in_one_line(value);
    }
    return json.is_object() ? "{ " + text + " }" : "[" + text + "]";
}

/// A rule that fits stands in one line: so each field has a line of its own.
std::string laid_out(const Document& json, std::size_t indent) {
    constexpr std::size_t width = 200;
    std::string line = in_one_line(json);
    if (!json.is_structured() || indent + line.size() <= width) {
        return line;
    }
    const bool object = json.is_object();
    std::string text = object ? "{\n" : "[\n";
    const std::string blanks(indent + 2, ' ');
    std::size_t left = json.size();
    for (const auto& [key, value] : json.items()) {
        text += blanks + (object ? Document(key).dump() + ": " : "") + laid_out(value, indent + 2);
        text += --left == 0 ? "\n" : ",\n";
    }
    return text + std::string(indent, ' ') + (object ? "}" : "]");
}

} // namespace

std::string topology_schema() {
    site::Topology topology;
    FieldSchema file;
    describe(file, topology);
    Document schema{{"$schema", "https://json-schema.org/draft/2020-12/schema"},
                    {"title", "twinsite topology"},
                    {"description",
                     "What belongs where in a two-site cluster. twinsite itself allows // and "
                     "/* */ comments."},
                    {"$defs", definitions()}};
    schema.update(file.rule());
    schema["properties"]["$schema"] = {{"type", "string"},
                                       {"description", "Path of the schema, for editors"}};
    schema["properties"]["version"] = {{"type", "integer"},
                                       {"minimum", 1},
                                       {"maximum", 1},
                                       {"description", "Version of the file format. Default: 1"}};
    Document& lun = schema["properties"]["luns"]["additionalProperties"];
    const auto with = [](const char* key) { return Document{{"required", {key}}}; };
    const Document with_portals{{"properties", {{"target", with("portals")}}}};
    lun["dependentSchemas"]["target"]["oneOf"] = Document::array({with("address"), with_portals});
    lun["dependentSchemas"]["address"]["anyOf"] =
        Document::array({with("target"), with("datastore")});
    lun["if"] = {{"not", {{"required", {"volumes"}}}}};
    lun["then"] = {{"properties", {{"mirror", {{"required", {"nodes", "device"}}}}}}};
    return laid_out(schema, 0) + "\n";
}

} // namespace twinsite::config
