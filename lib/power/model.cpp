// JSON into a model. What a file may say is in fencing/netpdu/model.schema.json too.
#include "json_reader.hpp"

#include <twinsite/base/format_version.hpp>
#include <twinsite/base/input_text.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/power/model.hpp>

#include <fmt/format.h>

namespace twinsite::power {

namespace {

OidPattern pattern_of(const JsonView& view) {
    return view.take(OidPattern::parse(view.text()));
}

OutletState state_of(const JsonView& view) {
    const std::string text = view.text();
    if (text == "off_for_now") {
        return OutletState::off_for_now;
    }
    for (const OutletState state : {OutletState::on, OutletState::off, OutletState::pending,
                                    OutletState::unknown, OutletState::error}) {
        if (text == to_string(state)) {
            return state;
        }
    }
    view.refuse("must be on, off, off_for_now, pending, unknown or error");
}

/// What a part of a row with columns is read from.
void read_place(const JsonView& view, IdentifierPart& part) {
    if (view.has("column")) {
        part.column = pattern_of(view.at("column"));
    }
    if (view.has("index")) {
        view.require(!part.column, "a part must have either a column or an index");
        part.index = static_cast<std::size_t>(view.at("index").number(0, 9));
    }
    if (view.has("texts")) {
        view.require(part.column.has_value(), "texts requires a column");
        view.at("texts").each_element([&](const JsonView& text) {
            text.require(text.text().find("{n}") != std::string::npos, "must contain {n}");
            part.texts.push_back(text.text());
        });
    }
}

IdentifierPart part_of(const JsonView& view) {
    view.only({"part", "column", "texts", "index", "default", "counts_from", "optional"});
    IdentifierPart part{.name = view.at("part").text()};
    read_place(view, part);
    if (view.has("default")) {
        part.default_value = static_cast<std::uint32_t>(view.at("default").number(0, 65535));
    }
    if (view.has("counts_from")) {
        part.counts_from = static_cast<std::uint32_t>(view.at("counts_from").number(0, 1));
    }
    part.optional = view.flag_or("optional", false);
    view.require(!part.optional || (part.default_value && !part.column),
                 "an optional part needs a default, and no column");
    return part;
}

CheckMeaning meaning_of(const JsonView& view) {
    const std::string text = view.text();
    if (text == "ok" || text == "locked") {
        return {.locked = text == "locked"};
    }
    if (text == "locked_on") {
        return {.state = OutletState::on, .locked = true};
    }
    if (text == "becomes_on" || text == "becomes_off") {
        return {.becomes = text == "becomes_on" ? OutletState::on : OutletState::off};
    }
    return {.state = state_of(view)};
}

Check check_of(const JsonView& view) {
    view.only({"name", "oid", "bit", "values", "optional"});
    Check check{.name = view.at("name").text(),
                .object = pattern_of(view.at("oid")),
                .values = {},
                .optional = view.flag_or("optional", false)};
    if (view.has("bit")) {
        check.bit = static_cast<unsigned>(view.at("bit").number(0, 63));
    }
    view.at("values").each_member([&](const std::string& value, const JsonView& meaning) {
        check.values[value] = meaning_of(meaning);
    });
    return check;
}

Guard guard_of(const JsonView& view) {
    view.only({"name", "oid", "contains", "lacks"});
    view.require(view.has("contains") != view.has("lacks"), "must specify contains or lacks");
    const bool wanted = view.has("contains");
    return {.name = view.at("name").text(),
            .object = view.at("oid").take(Oid::parse(view.at("oid").text())),
            .text = view.at(wanted ? "contains" : "lacks").text(),
            .wanted = wanted};
}

SnmpCommand command_of(const JsonView& view) {
    view.only({"oid", "value", "type"});
    const JsonView value = view.at("value");
    if (value.raw().is_string()) {
        return {pattern_of(view.at("oid")), value.text()};
    }
    const std::string type = view.text_or("type", "integer");
    view.require(type == "integer" || type == "gauge", "type must be integer or gauge");
    return {pattern_of(view.at("oid")), value.number(INT32_MIN, INT32_MAX),
            type == "gauge" ? SnmpNumber::gauge : SnmpNumber::integer};
}

void read_commands(const JsonView& view, SnmpModel& model) {
    view.only({"on", "off", "cycle", "unlock", "no_operation"});
    model.commands.emplace(OutletCommand::on, command_of(view.at("on")));
    model.commands.emplace(OutletCommand::off, command_of(view.at("off")));
    if (view.has("cycle")) {
        model.commands.emplace(OutletCommand::cycle, command_of(view.at("cycle")));
    }
    if (view.has("unlock")) {
        model.unlock = command_of(view.at("unlock"));
    }
    if (view.has("no_operation")) {
        model.no_operation = command_of(view.at("no_operation"));
    }
}

void read_identifier(const JsonView& view, SnmpModel& model) {
    view.each_element([&](const JsonView& part) { model.identifier.push_back(part_of(part)); });
    view.require(!model.identifier.empty(), "does not refer to a part");
    const bool columns = model.rows_from_columns();
    for (const IdentifierPart& part : model.identifier) {
        view.require((part.column || part.index) == columns,
                     "either all parts or no parts must have a column");
        view.require(!part.optional || &part == &model.identifier.front(),
                     "only the first part can be optional");
    }
}

SnmpModel snmp_of(const JsonView& view) {
    view.only({"sys_object_id", "guards", "identifier", "name", "status", "checks", "commands"});
    SnmpModel model;
    view.at("sys_object_id").each_element([&](const JsonView& oid) {
        model.system_identifiers.push_back(oid.take(Oid::parse(oid.text())));
    });
    if (view.has("guards")) {
        view.at("guards").each_element(
            [&](const JsonView& guard) { model.guards.push_back(guard_of(guard)); });
    }
    read_identifier(view.at("identifier"), model);
    if (view.has("name")) {
        model.name = pattern_of(view.at("name"));
    }
    const JsonView status = view.at("status");
    status.only({"oid", "values", "locked"});
    if (status.has("locked")) {
        status.at("locked").each_element(
            [&](const JsonView& value) { model.locked_values.insert(value.text()); });
    }
    model.status = pattern_of(status.at("oid"));
    status.at("values").each_member([&](const std::string& value, const JsonView& state) {
        model.status_values[value] = state_of(state);
    });
    if (view.has("checks")) {
        view.at("checks").each_element(
            [&](const JsonView& check) { model.checks.push_back(check_of(check)); });
    }
    read_commands(view.at("commands"), model);
    return model;
}

http::Request request_of(const JsonView& view) {
    return {.method = view.text_or("method", "GET"),
            .path = view.text_or("path", ""),
            .body = view.text_or("body", "")};
}

HttpCheck http_check_of(const JsonView& view) {
    view.only({"name", "pointer", "values", "optional"});
    HttpCheck check{.name = view.at("name").text(),
                    .pointer = view.at("pointer").text(),
                    .values = {},
                    .optional = view.flag_or("optional", false)};
    view.at("values").each_member([&](const std::string& value, const JsonView& state) {
        check.values[value] = state.text() == "ok" ? std::nullopt : std::optional(state_of(state));
    });
    return check;
}

void read_http_commands(const JsonView& view, HttpModel& model) {
    view.only({"on", "off", "cycle", "no_operation"});
    view.require(view.has("on") && view.has("off"), "must have on and off");
    for (const OutletCommand command :
         {OutletCommand::on, OutletCommand::off, OutletCommand::cycle}) {
        const std::string name(to_string(command));
        if (view.has(name.c_str())) {
            const JsonView how = view.at(name.c_str());
            how.only({"method", "path", "path_pointer", "body"});
            model.commands[command] = {request_of(how), how.text_or("path_pointer", "")};
        }
    }
    if (view.has("no_operation")) {
        const JsonView how = view.at("no_operation");
        how.only({"method", "path", "body"});
        model.no_operation = {request_of(how), {}};
    }
}

HttpModel http_of(const JsonView& view) {
    view.only({"list", "follow", "unit", "outlets", "key_prefix", "identifier", "counts_from",
               "name", "status", "checks", "commands"});
    HttpModel model;
    model.list = request_of(view.at("list"));
    model.unit = view.text_or("unit", "");
    model.outlets = view.text_or("outlets", "");
    model.key_prefix = view.text_or("key_prefix", "");
    model.identifier = view.text_or("identifier", "");
    model.name = view.text_or("name", "");
    if (view.has("counts_from")) {
        model.counts_from = static_cast<unsigned>(view.at("counts_from").number(0, 1));
    }
    if (view.has("follow")) {
        view.at("follow").each_element(
            [&](const JsonView& step) { model.follow.push_back(step.text()); });
    }
    const JsonView status = view.at("status");
    status.only({"pointer", "values"});
    model.status = status.at("pointer").text();
    status.at("values").each_member([&](const std::string& value, const JsonView& state) {
        model.status_values[value] = state_of(state);
    });
    if (view.has("checks")) {
        view.at("checks").each_element(
            [&](const JsonView& check) { model.checks.push_back(http_check_of(check)); });
    }
    read_http_commands(view.at("commands"), model);
    return model;
}

Model model_of(const JsonView& view) {
    view.only({"$schema", "version", "name", "title", "vendor", "devices", "verified_against",
               "source", "notes", "snmp", "http"});
    Model model{.name = view.at("name").text(),
                .family = {},
                .title = view.at("title").text(),
                .vendor = view.text_or("vendor", ""),
                .devices = view.text_or("devices", ""),
                .verified_against = view.at("verified_against").text(),
                .source = view.at("source").text(),
                .snmp = {},
                .http = {}};
    view.at("verified_against")
        .require(model.verified_against == "mib" || model.verified_against == "recording" ||
                     model.verified_against == "device",
                 "must be mib, recording or device");
    view.require(view.has("snmp") != view.has("http"), "must have either snmp or http");
    if (view.has("http")) {
        model.http = http_of(view.at("http"));
    } else {
        model.snmp = snmp_of(view.at("snmp"));
    }
    return model;
}

/// Every "{product}" in VALUE's texts.
void insert_product(nlohmann::json& value, const std::string& product) {
    constexpr std::string_view mark = "{product}";
    if (value.is_string()) {
        auto& text = value.get_ref<std::string&>();
        for (std::size_t at = text.find(mark); at != std::string::npos; at = text.find(mark, at)) {
            text.replace(at, mark.size(), product);
        }
    } else if (value.is_structured()) {
        for (auto& member : value) {
            insert_product(member, product);
        }
    }
}

std::vector<Model> models_of(nlohmann::json document) {
    const JsonView whole(document, "");
    if (!whole.has("products")) {
        return {model_of(whole)};
    }
    // Each product gets its own copy of the file.
    constexpr std::size_t largest_expansion = 4UL * 1024 * 1024;
    constexpr std::size_t longest_product = 128;
    whole.at("products")
        .require(whole.at("products").raw().size() * document.dump().size() <= largest_expansion,
                 "the number of products times the file's size exceeds 4 MiB; split the file");
    std::vector<Model> models;
    whole.at("products").each_member([&](const std::string& name, const JsonView& product) {
        const std::string number = product.at("product").text();
        product.require(number.find('{') == std::string::npos, "product must be numeric");
        product.require(number.size() <= longest_product, "product is too long");
        nlohmann::json one = document;
        one.erase("products");
        one.merge_patch(product.raw());
        one.erase("product");
        one["name"] = name;
        insert_product(one, number);
        models.push_back(model_of(JsonView(one, "/products/" + name)));
    });
    return models;
}

} // namespace

Result<std::vector<Model>> parse_models(std::string_view json) {
    json = TRY(utf8_text(json));
    TRY(check_json_nesting(json));
    try {
        auto document = nlohmann::json::parse(json, nullptr, true, true);
        if (auto supported = check_json_version(document, "the model"); !supported) {
            supported.error().kind = ErrorKind::invalid_config;
            return fail(supported.error());
        }
        return models_of(std::move(document));
    } catch (const JsonError& reason) {
        return fail(ErrorKind::invalid_config, reason.message);
    } catch (const nlohmann::json::exception& error) {
        return fail(ErrorKind::invalid_config, printable(error.what(), 200));
    }
}

} // namespace twinsite::power
