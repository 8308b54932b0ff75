// Whatever a topology can say it can also take back: every field is set and applied, taken out and
// applied again. What it says is written as it was read, and an import finds it in the cluster. A
// field that is added to <twinsite/site/topology_fields.hpp> is tried without being named here.
#include "tests/support/topologies.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/change.hpp>
#include <twinsite/site/import.hpp>
#include <twinsite/site/render.hpp>
#include <twinsite/site/topology_fields.hpp>

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <regex>
#include <set>

namespace twinsite::site {
namespace {

using Json = nlohmann::json;

/// Nothing but the nodes.
Xml fresh_cluster(const Xml& rendered) {
    Xml cib{"cib", rendered.attributes, {}};
    Xml& configuration = cib.add({"configuration", {}, {}});
    for (const char* part : {"crm_config", "nodes", "resources", "constraints"}) {
        configuration.add({part, {}, {}});
    }
    for (const Xml& node : rendered.child("configuration")->child("nodes")->children) {
        configuration.child("nodes")->add(
            {"node",
             {{"id", std::string(node.get("id"))}, {"uname", std::string(node.get("uname"))}},
             {}});
    }
    return cib;
}

/// In which order things were added does not matter to a cluster, but inside a group.
void sort_by_id(Xml& element) {
    for (Xml& child : element.children) {
        sort_by_id(child);
    }
    std::erase_if(element.children, [](const Xml& child) { // an empty section says nothing
        return !child.has("id") && child.children.empty();
    });
    if (element.name != "group") {
        std::sort(element.children.begin(), element.children.end(), [](const Xml& a, const Xml& b) {
            return std::pair(a.name, a.get("id")) < std::pair(b.name, b.get("id"));
        });
    }
}

/// Names of parameters and other pairs, anywhere below ELEMENT.
void note_pairs(const Xml& element, std::set<std::string>& names) {
    for (const Xml& child : element.children) {
        if (child.name == "nvpair") {
            names.emplace(child.get("name"));
        }
        note_pairs(child, names);
    }
}

/// What the rows say that they become.
struct Becomes {
    std::set<std::string> pairs;   ///< in the CIB
    std::set<std::string> options; ///< in DRBD's and Corosync's files

    void value(const char* /*key*/, const auto& /*member*/, const Field& field) {
        for (std::string& name : split(field.cib)) {
            pairs.insert(std::move(name));
        }
        if (!field.option.empty()) {
            options.emplace(field.option);
        }
    }
    void object(const char* /*key*/, auto&& part, const Field& /*field*/) { describe(*this, part); }
    template <typename Item>
    void named(const char* /*key*/, std::vector<Item>& /*items*/, const Field& /*field*/) {
        Item item;
        describe(*this, item);
    }
    template <typename Item>
    void list(const char* key, std::vector<Item>& items, const Field& field) {
        named(key, items, field);
    }
    void list(const char* /*key*/, PowerOf /*of*/, const Field& /*field*/) {
        Bmc bmc;
        Outlet outlet;
        describe(*this, bmc);
        describe(*this, outlet);
    }
};

class EveryField : public ::testing::Test {
protected:
    Json schema = Json::parse(config::topology_schema());
    Json example = Json::parse(twinsite::testing::example_text(), nullptr, true, true);
    std::size_t fields = 0;
    std::map<std::string, std::vector<Json>> values_by_rule;
    /// Many values render alike. The result of a merge or an import depends only on that.
    std::set<std::string> merged;
    std::set<std::string> imported_before;
    std::set<std::string> pairs; ///< in any CIB
    std::string files;           ///< of DRBD and Corosync, all of them
    /// One of them fits every string there is.
    const std::vector<std::string> strings{
        "/dev/other", "22:00-05:00", "rz1-b",     "rz2-b", "rot",
        "rz2",        "pdu-rz1",     "192.0.2.7", "word",  "iqn.2020-01.x:y"};

    static std::optional<Topology> read(const Json& json) {
        auto loaded = config::parse_topology(json.dump());
        return loaded ? std::move(loaded->topology) : std::nullopt;
    }

    const Json& resolved(const Json& rule) const {
        const auto reference = rule.find("$ref");
        return reference == rule.end()
                   ? rule
                   : schema.at(Json::json_pointer(reference->get<std::string>().substr(1)));
    }

    /// Values that RULE allows; which of them the rest of the file allows is tried.
    const std::vector<Json>& values(const Json& unresolved) {
        const Json& rule = resolved(unresolved);
        const auto [known, is_new] = values_by_rule.try_emplace(rule.dump());
        if (is_new) {
            known->second = make_values(rule);
        }
        return known->second;
    }

    std::vector<Json> make_values(const Json& rule) {
        if (rule.contains("enum")) {
            return {rule["enum"].rbegin(), rule["enum"].rend()};
        }
        std::vector<Json> all;
        for (const Json& one : rule.value("oneOf", Json::array())) {
            for (const Json& value : values(one)) {
                all.push_back(value);
            }
        }
        const std::string type = rule.value("type", "");
        if (type == "boolean") {
            return {true, false};
        }
        if (type == "integer") {
            const auto low = rule.value("minimum", std::int64_t{0});
            return {low + 7, low + 1, low};
        }
        if (type == "array") {
            for (const Json& item : values(rule["items"])) {
                all.push_back(Json::array({item}));
            }
        } else if (type == "object") {
            const Json properties = rule.value("properties", Json::object());
            const Json required = rule.value("required", Json::array());
            for (std::size_t nth = 0; nth < strings.size(); ++nth) {
                Json object = Json::object();
                for (const auto& [name, property] : properties.items()) {
                    const auto& some = values(property);
                    object[name] = some.at(nth % some.size());
                }
                all.push_back(object);
                std::erase_if(object.get_ref<Json::object_t&>(), [&](const auto& each) {
                    return std::find(required.begin(), required.end(), each.first) ==
                           required.end();
                });
                all.push_back(object);
            }
            if (!rule.contains("required")) { // then one property alone is enough
                for (const auto& [name, property] : properties.items()) {
                    for (const Json& value : values(property)) {
                        all.push_back({{name, value}});
                    }
                }
            }
        } else if (type == "string") {
            const std::regex form(rule.value("pattern", ""));
            std::copy_if(strings.begin(), strings.end(), std::back_inserter(all),
                         [&](const std::string& text) { return std::regex_search(text, form); });
            if (all.empty()) { // what has this form stays as the example has it
                all.assign(strings.begin(), strings.end());
            }
        }
        return all;
    }

    /// FROM, then TO applied to a cluster, is the cluster that only ever saw TO.
    void expect_no_trace(const Topology& from, const Topology& to) {
        if (!merged.insert(to_text(render_cib(from)) + to_text(render_cib(to))).second) {
            return;
        }
        const Xml fresh = fresh_cluster(render_cib(to));
        auto direct = merge_cib(fresh, render_cib(to));
        const auto before = merge_cib(fresh, render_cib(from));
        ASSERT_TRUE(direct && before);
        auto after = merge_cib(*before, render_cib(to));
        ASSERT_TRUE(after) << after.error().message;
        sort_by_id(*direct);
        sort_by_id(*after);
        EXPECT_EQ(to_text(*after), to_text(*direct));
    }

    static void expect_written(Topology set) {
        const std::string text = config::to_text(set);
        const auto again = read(Json::parse(text));
        ASSERT_TRUE(again) << text;
        if (!set.wire.encryption) {
            set.wire.key_file = Wire{}.key_file; // not written: nobody uses it
        }
        EXPECT_TRUE(*again == set) << text;
    }

    static ImportSources engine_files(const Topology& topology) {
        ImportSources all;
        all.corosync = {"corosync.conf", render_corosync(topology)};
        for (const Lun& lun : topology.luns) {
            all.drbd.push_back({lun.name, render_drbd_resource(topology, lun, "/drbd-handler")});
        }
        return all;
    }

    /// Whatever SET becomes in a cluster is imported: it becomes the same again.
    void expect_imported(const Topology& set) {
        const Xml cib = render_cib(set);
        const ImportSources sources = engine_files(set);
        std::string input = to_text(cib) + sources.corosync.text;
        for (const auto& file : sources.drbd) {
            input += file.text;
        }
        if (!imported_before.insert(std::move(input)).second) {
            return;
        }
        const auto imported = import_cib(cib, sources);
        ASSERT_TRUE(imported) << imported.error().message;
        EXPECT_EQ(to_text(render_cib(imported->topology)), to_text(cib));
        const ImportSources again = engine_files(imported->topology);
        EXPECT_EQ(again.corosync.text, sources.corosync.text);
        ASSERT_EQ(again.drbd.size(), sources.drbd.size());
        note_pairs(cib, pairs);
        files += sources.corosync.text;
        for (std::size_t i = 0; i < sources.drbd.size(); ++i) {
            EXPECT_EQ(again.drbd[i].text, sources.drbd[i].text);
            files += sources.drbd[i].text;
        }
    }

    void try_field(const Json::json_pointer& at, const std::string& name, const Json& rule) {
        SCOPED_TRACE(at.to_string() + "/" + name);
        Json without = example;
        without[at].erase(name);
        const auto taken_out = read(without);
        const auto bare = taken_out ? taken_out : read(example);
        ++fields;
        bool tried = false;
        for (const Json& value : values(rule)) {
            Json with = taken_out ? without : example;
            with[at][name] = value;
            if (const auto set = read(with)) {
                expect_no_trace(*set, *bare);
                expect_written(*set);
                expect_imported(*set);
                tried = true;
            }
        }
        EXPECT_TRUE(tried || !taken_out) << "no value was tried: give values() one for this field";
    }

    void walk(const Json::json_pointer& at, const Json& unresolved) {
        const Json& rule = resolved(unresolved);
        if (!example.contains(at)) {
            example[at] = Json::object();
        }
        const Json properties = rule.value("properties", Json::object());
        for (const auto& [name, property] : properties.items()) {
            if (name == "$schema" || name == "volumes") { // what stands instead is tried by itself
                continue;
            }
            if (name == "tiebreaker" || name == "paths") { // need DRBD 9: drbd_9_test.cpp
                continue;
            }
            if (name == "grant_volume" || name == "external_volumes" || name == "clients" ||
                name == "reservation_volumes" || name == "portals") { // tried with named volumes
                continue;
            }
            try_field(at, name, property);
            const Json& inner = resolved(property);
            if (inner.value("type", "") == "object" && example[at].contains(name)) {
                walk(at / name, property);
            }
        }
        const auto any = rule.find("additionalProperties");
        if (any != rule.end() && any->is_object() && !example[at].empty()) {
            const std::string first = example[at].begin().key();
            if (resolved(*any).value("type", "") == "object") {
                walk(at / first, *any);
            }
        }
    }
};

TEST_F(EveryField, of_a_third_node_is_written_imported_and_taken_back) {
    for (const std::string& text : {testing::with_tiebreaker(testing::example_text()),
                                    testing::with_third_copy(testing::example_text())}) {
        Topology three = read(Json::parse(text, nullptr, true, true)).value();
        for (Lun& lun : three.luns) {
            lun.mirror.resync_mib = 1; // an import finds only each mirror's share of a higher rate
        }
        expect_no_trace(three, read(example).value());
        expect_written(three);
        expect_imported(three);
    }
}

TEST_F(EveryField, that_is_taken_out_of_the_file_is_taken_out_of_the_cluster) {
    // What needs another field to be there.
    example["luns"]["red"]["mirror"]["protocol"] = "A";
    example["witness"] = {{"address", "192.0.2.9"}, {"etcd", Json::array({"https://192.0.2.9"})}};
    example["migration"] = Json::object();
    example["corosync"] = Json::object();
    ASSERT_TRUE(read(example));
    walk(Json::json_pointer(), schema);
    EXPECT_GT(fields, 60U);
    Json& blue = example["luns"]["blue"];
    for (const auto& [name, number] : {std::pair{"data", 2}, {"log", 3}}) {
        const std::string disk = std::string("/dev/vg0/") + name;
        blue["volumes"][name] = {{"number", number},
                                 {"nodes", {{"rz1-a", disk}, {"rz2-a", disk}}},
                                 {"device", "/dev/drbd" + std::to_string(number)}};
    }
    blue.erase("size_mib");
    blue["target"].erase("lun");
    blue["mirror"].erase("nodes");
    blue["mirror"].erase("device");
    ASSERT_TRUE(read(example));
    walk(Json::json_pointer("/luns/blue/volumes/data"),
         schema.at(Json::json_pointer("/properties/luns/additionalProperties/properties/volumes"
                                      "/additionalProperties")));
    const Json::json_pointer target("/luns/blue/target");
    try_field(target, "grant_volume", R"({"enum": ["log"]})"_json);
    blue["target"].update(R"({"grant_volume": "log", "initiators": ["iqn.2020-01.x:y"]})"_json);
    try_field(target, "grant_enforce", {{"type", "boolean"}});
    try_field(target, "external_volumes", R"({"enum": [["data"]]})"_json);
    try_field(target, "grant_port", R"({"enum": [3300]})"_json);
    try_field(target, "reservation_volumes", R"({"enum": [["data"]]})"_json);
    blue["volumes"]["raw"] = R"({"number": 4, "device": "/dev/drbd4",
        "nodes": {"rz1-a": "/dev/vg0/raw", "rz2-a": "/dev/vg0/raw"}})"_json;
    example["vms"]["blau"]["luns"][0] = example["vms"]["cyan"]["luns"][0] = "blue/data";
    try_field(target, "clients", R"({"enum": [[{"initiator": "iqn.2020-01.x:server",
        "volumes": ["raw"], "chap_user": "server", "chap_secret_file": "/etc/chap"}]]})"_json);
    const Topology floating = read(example).value();
    blue.erase("address");
    blue["target"]["portals"] = R"([{"rz1-a": "192.0.2.1", "rz2-a": "198.51.100.1"},
        {"rz1-a": "2001:db8:1::1", "rz2-a": "2001:db8:2::1"}])"_json;
    const Topology multipath = read(example).value();
    expect_no_trace(multipath, floating);
    expect_no_trace(floating, multipath);
    expect_written(multipath);
    expect_imported(multipath);

    // The example's first node holds mirrors, which a remote one cannot.
    const Topology with_remote_nodes =
        read(Json::parse(config::to_text(testing::lab_topology("remote.json")))).value();
    expect_written(with_remote_nodes);
    expect_imported(with_remote_nodes);

    Becomes table;
    Topology topology;
    describe(table, topology);
    for (const std::string& name : table.pairs) {
        EXPECT_TRUE(pairs.contains(name)) << name << " is in the table, and never in a CIB";
    }
    for (const std::string& option : table.options) {
        EXPECT_TRUE(files.find(" " + option + " ") != std::string::npos ||
                    files.find(" " + option + ": ") != std::string::npos)
            << option << " is in the table, and never in a file";
    }
}

} // namespace
} // namespace twinsite::site
