// Encodings and limits of the files that twinsite reads.
#include "tests/support/scratch_directory.hpp"
#include "tests/support/topologies.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/input_text.hpp>
#include <twinsite/base/json_input.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/operations/cluster_requests.hpp>
#include <twinsite/operations/import.hpp>
#include <twinsite/operations/input_checks.hpp>
#include <twinsite/operations/inspection.hpp>
#include <twinsite/operations/provision.hpp>
#include <twinsite/power/model.hpp>
#include <twinsite/power/model_names.hpp>
#include <twinsite/site/corosync_text.hpp>
#include <twinsite/site/import.hpp>
#include <twinsite/site/render.hpp>
#include <twinsite/xml/document.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

namespace twinsite {
namespace {

using ::testing::HasSubstr;

/// COUNT copies of PIECE, in which @ stands for the number of the copy.
std::string numbered(std::string_view piece, int count) {
    const auto mark = piece.find('@');
    std::string text;
    for (int i = 0; i < count; ++i) {
        text += piece.substr(0, mark);
        if (mark != std::string_view::npos) {
            text.append(std::to_string(i)).append(piece.substr(mark + 1));
        }
    }
    return text;
}

std::string error_in(const auto& result) {
    return result ? "" : result.error().message;
}

TEST(InputLimits, of_the_topology) {
    const auto error = [](const std::string& text) {
        return error_in(config::parse_topology(text));
    };
    EXPECT_THAT(error("[" + numbered("0,", 1000001)), HasSubstr("more than 1000000 values"));
    EXPECT_THAT(error("{\"" + std::string(257, 'k') + "\":0}"), HasSubstr("longer than 256"));
    const auto object = [](const char* key, int count) {
        return fmt::format(R"({{"{}": {{{} "x": {{}}}}}})", key,
                           numbered(R"("n@": {},)", count - 1));
    };
    EXPECT_THAT(error(object("vms", 100001)), HasSubstr("more than 100000 entries"));
    EXPECT_EQ(error(object("nodes", 1024)), "");
    EXPECT_EQ(error(object("nodes", 1025)), "\"nodes\" has 1025 entries; the limit is 1024");
    EXPECT_EQ(config::parse_topology(object("vms", 6000)).value().findings.back().problem,
              "only the first 10000 errors are reported");
}

TEST(InputLimits, of_corosync_conf) {
    const auto problem = [](const std::string& text) {
        return site::parse_corosync_text(text).problem;
    };
    EXPECT_EQ(problem(numbered("a {\n", 16) + numbered("}\n", 16)), "");
    EXPECT_THAT(problem(numbered("a {\nk: v\n", 30000)), HasSubstr("deeper than 16"));
    EXPECT_THAT(problem(std::string(256, 'a') + " {\n}"), HasSubstr("longer than 255"));
    EXPECT_THAT(problem(std::string(default_file_limit + 1, '\n')), HasSubstr("larger than"));
    EXPECT_THAT(problem("nodelist {\n" + numbered("node {\n}\n", 1025)), HasSubstr("1024 nodes"));
}

TEST(InputLimits, of_drbd_files) {
    const site::Xml cib = site::render_cib(testing::example_topology());
    const auto error = [&](const std::string& text) {
        site::ImportSources sources;
        sources.drbd = {{"a.res", text}};
        return error_in(site::import_cib(cib, sources));
    };
    EXPECT_THAT(error("resource\u00a0r {}"), HasSubstr("a.res:1: the line has a non-breaking"));
    EXPECT_THAT(error(numbered("a {", 17)), HasSubstr("nested too deeply"));
    EXPECT_THAT(error(numbered("resource r@ {}", 4097)), HasSubstr("4096 resources"));
    EXPECT_THAT(error("resource r {" + numbered("volume @ {}", 4097) + "}"),
                HasSubstr("4096 statements"));
    EXPECT_THAT(error("resource r {" + numbered("on h@ {}", 65) + "}"), HasSubstr("64 hosts"));
    EXPECT_THAT(error("common { net {" + numbered("o@ 1;", 257) + "}}"),
                HasSubstr("256 common options"));
}

TEST(InputLimits, of_drbd_includes) {
    testing::FakeEnvironment fake(testing::example_text());
    const auto error = [&](const std::string& file) {
        return error_in(operations::import_topology(fake.env, {.drbd = {file}}));
    };
    std::string file = fake.directory.write("0.res", "");
    for (int depth = 1; depth <= 17; ++depth) {
        EXPECT_EQ(error(file), "");
        file = fake.directory.write(fmt::format("{}.res", depth),
                                    fmt::format("include \"{}\";", file));
    }
    EXPECT_THAT(error(file), HasSubstr("16 levels"));
    EXPECT_THAT(error(fake.directory.write("cr.res", "# a\rresource r {}\r")),
                HasSubstr("CR only"));
}

TEST(InputLimits, of_xml) {
    EXPECT_EQ(error_in(xml::parse("<a" + numbered(" a@='\">'", 1024) + "/>")), "");
    EXPECT_THAT(error_in(xml::parse("<a" + numbered(" a@='\">'", 1025) + "/>")),
                HasSubstr("1024 attributes"));
    EXPECT_THAT(error_in(xml::parse(numbered("<a>", 300) + numbered("</a>", 300))),
                HasSubstr("256"));
    EXPECT_THAT(error_in(xml::parse({"<\0a\0/\0>\0", 8})), HasSubstr("UTF-16"));
}

TEST(InputLimits, of_pdu_models) {
    const std::string product = R"("p": {"product": "1"}})";
    EXPECT_THAT(
        error_in(power::parse_models(R"({"products": {)" + product + R"(, "notes":)" +
                                     std::string(200000, '[') + std::string(200000, ']') + "}")),
        HasSubstr("deeper than 32"));
    EXPECT_THAT(error_in(power::parse_models(R"({"products": {)" + numbered(R"("p@": {},)", 2000) +
                                             product + "}")),
                HasSubstr("4 MiB"));
    const std::string open(32, '[');
    EXPECT_TRUE(check_json_nesting(open + R"("\"[" /*/ [ */ // [)"));
    EXPECT_FALSE(check_json_nesting(open + "// \"]\n /* ] */["));
}

TEST(InputLimits, of_json_from_programs_and_other_nodes) {
    const auto nested = [](std::size_t depth) {
        return std::string(depth, '[') + std::string(depth, ']');
    };
    EXPECT_TRUE(try_parse_json<nlohmann::json>(nested(32)).is_array());
    EXPECT_TRUE(try_parse_json<nlohmann::json>(nested(33)).is_discarded());
    EXPECT_THAT(error_in(deploy::parse_answer(R"({"report": {"x": )" + nested(200000) + "}}")),
                HasSubstr("deeper than 32"));
    EXPECT_THAT(error_in(deploy::parse_errand(R"({"protocol": )" + nested(200000) + "}", "1")),
                HasSubstr("deeper than 32"));
    EXPECT_THAT(error_in(deploy::parse_answer(std::string(json_size_limit, ' ') + "{}")),
                HasSubstr("larger than 16 MiB"));
}

TEST(PduModelName, is_checked_by_apply_and_deploy) {
    site::Topology topology = testing::example_topology();
    topology.pdus.front().model = "AP8959";
    for (const auto& operation :
         {operations::make_operation("apply", operations::ApplyRequest{}),
          operations::make_operation("deploy", operations::DeployRequest{})}) {
        testing::FakeEnvironment fake(config::to_text(topology));
        fake.cluster.running = true;
        EXPECT_THAT(fake.execute(operation).error.value_or(Error()).message,
                    HasSubstr("the topology has errors"));
        EXPECT_THAT(fake.reporter.text, HasSubstr("AP8959"));
    }
}

TEST(PduModelName, is_looked_up_in_the_model_dir_of_the_fence_devices) {
    site::Topology topology = testing::example_topology();
    topology.pdus.front().model = "mine";
    testing::FakeEnvironment fake(config::to_text(topology));
    const std::filesystem::path directory = fake.directory.path();
    auto model = nlohmann::json::parse(read_file(TWINSITE_MODELS "/sentry4.json").value());
    model["name"] = "mine";
    ASSERT_TRUE(replace_file(directory / "mine.json", model.dump()));
    EXPECT_FALSE(operations::check_devices_and_secrets(fake.env, topology));
    fake.cluster.cib.ensure("configuration")
        .ensure("resources")
        .child_with_id("fence_rz1-a")
        ->ensure("instance_attributes")
        .add({"nvpair", {{"id", "own"}, {"name", "model_dir"}, {"value", directory}}, {}});
    EXPECT_TRUE(operations::check_devices_and_secrets(fake.env, topology));
    topology.pdus.front().model = "other";
    EXPECT_FALSE(operations::check_devices_and_secrets(fake.env, topology));
}

TEST(PduModelName, is_accepted_if_the_agent_can_load_it) {
    const auto shipped = power::load_models(TWINSITE_MODELS).value();
    for (const power::Model& model : shipped.models) {
        EXPECT_TRUE(power::check_model_name(model.name)) << model.name;
    }
    EXPECT_THAT(error_in(power::load_model(TWINSITE_MODELS, "Sentry4")),
                HasSubstr("did you mean \"sentry4\""));
    auto topology = testing::example_topology();
    for (const char* name : {"AP8959", "gude"}) {
        topology.pdus[1].model = name;
        EXPECT_EQ(operations::check_pdu_models(topology).at(0).where, "/pdus/pdu-rz2/model");
    }
}

TEST(KeptFua, is_reported_while_its_file_exists) {
    testing::FakeEnvironment fake(testing::example_text());
    const auto is_reported = [&] {
        const auto findings = operations::check_topology(fake.env, {}).value().findings;
        return std::ranges::count(findings, "fua-kept", &site::Finding::code) == 1;
    };
    EXPECT_FALSE(is_reported());
    std::filesystem::create_directories(fake.env.path("/etc/twinsite"));
    ASSERT_TRUE(replace_file(fake.env.path("/etc/twinsite/keep-fua"), ""));
    EXPECT_TRUE(is_reported());
}

TEST(SecretFile, is_read_as_editors_save_it) {
    const testing::ScratchDirectory scratch;
    const auto read = [&](std::string_view text) {
        return read_secret_file(scratch.write("secret", text, 0600));
    };
    EXPECT_EQ(read("\ufeffsample\r\n").value(), "sample");
    EXPECT_EQ(read("sample \n").value(), "sample ");
    EXPECT_THAT(error_in(read("\xff\xfes")), HasSubstr("/secret: the file is encoded in UTF-16"));
    EXPECT_THAT(error_in(read("\nsample")), HasSubstr("the first line"));
}

TEST(SecretFile, is_checked_for_its_use) {
    const testing::ScratchDirectory scratch;
    const std::string file = scratch.path() / "secret";
    auto topology = testing::example_topology();
    const auto problem = [&](std::string_view text) {
        static_cast<void>(scratch.write("secret", text, 0600));
        const auto findings = operations::check_secret_contents(topology);
        return findings.empty() ? "" : findings[0].problem;
    };
    topology.pdus.resize(1);
    topology.pdus[0].snmp.secret_file = file;
    EXPECT_EQ(problem("\ufefftwo words\r\n"), "");
    EXPECT_EQ(problem("password \n"), "the secret begins or ends with whitespace");
    EXPECT_THAT(problem("short"), HasSubstr("at least 8"));
    topology.nodes[0].bmc.emplace().secret_file = file;
    EXPECT_THAT(problem("\ufeffpassword"), HasSubstr("byte order mark"));
    topology.luns[0].target.chap_secret_file = file;
    EXPECT_THAT(problem("two words"), HasSubstr("CHAP"));
    EXPECT_EQ(operations::check_secret_contents(topology).at(0).code, "secret-malformed");
}

} // namespace
} // namespace twinsite
