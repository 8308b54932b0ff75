// The manual pages as man(1) shows them: well-formed, and naming all that the programs know.
#include "tests/support/ocf_agent_run.hpp"
#include "tests/support/topologies.hpp"
#include "tests/support/twinsite_run.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/process/command.hpp>

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <regex>
#include <set>
#include <string>
#include <vector>

namespace twinsite::testing {
namespace {

process::Output run(std::vector<std::string> argv) {
    const auto output = process::SystemCommandRunner().run(
        {std::move(argv), {}, {{"LC_ALL", "C"}, {"MANWIDTH", "80"}}},
        Deadline::after(SystemClock(), Milliseconds(60'000)));
    return output ? *output : process::Output{-1, {}, output.error().message};
}

std::string path_of(const std::string& page) {
    return std::string(TWINSITE_MANUAL) + "/" + page;
}

/// PAGE's source without fonts and escaped minus signs.
std::string text_of(const std::string& page) {
    const std::string source = read_file(path_of(page)).value_or("");
    return std::regex_replace(std::regex_replace(source, std::regex(R"(\\f[BIR])"), ""),
                              std::regex(R"(\\-)"), "-");
}

/// What the first group of PATTERN finds in TEXT.
std::set<std::string> found(const std::string& text, const char* pattern) {
    const std::regex expression(pattern);
    std::set<std::string> all;
    for (std::sregex_iterator at(text.begin(), text.end(), expression), end; at != end; ++at) {
        all.insert((*at)[1]);
    }
    return all;
}

void expect_words(const std::string& page, const std::set<std::string>& words) {
    EXPECT_FALSE(words.empty());
    const auto present = found(text_of(page), "([$/A-Za-z0-9_-]+)");
    for (const std::string& word : words) {
        EXPECT_TRUE(present.contains(word)) << word << " is missing in " << page;
    }
}

class Page : public ::testing::TestWithParam<const char*> {};

TEST_P(Page, is_well_formed_and_fits_a_terminal) {
    const std::string page = path_of(GetParam());
    ASSERT_TRUE(read_file(page));
    const auto lint = run({"mandoc", "-T", "lint", "-W", "warning", page});
    const auto groff = run({"man", "--warnings", "-l", page});
    if (lint.exit_code == -1 || groff.exit_code == -1) {
        GTEST_SKIP() << lint.err << groff.err;
    }
    EXPECT_EQ(lint.out + lint.err + groff.err, "");
    for (const std::string_view line : lines(groff.out)) {
        EXPECT_LE(line.size(), 80U) << line;
    }
    EXPECT_EQ(std::regex_replace(groff.out, std::regex("USER@\\]"), "").find('@'),
              std::string::npos)
        << "a value was not filled in";
}

INSTANTIATE_TEST_SUITE_P(
    Manual, Page,
    ::testing::Values("drbd-handler.8", "fence_arbiter.8", "fence_netpdu.8", "twinsite-arbiter.8",
                      "twinsite-lab.8", "ocf_twinsite_iscsi-target.7", "ocf_twinsite_mirror.7",
                      "ocf_twinsite_vip.7", "ocf_twinsite_vm.7", "ocf_twinsite_iscsi-initiator.7",
                      "ocf_twinsite_nfs-mount.7", "ocf_twinsite_nfs-server.7",
                      "twinsite-multipath.8", "twinsite-topology.5", "twinsite.8", "twinsited.8"),
    [](const auto& page) {
        return std::regex_replace(std::string(page.param), std::regex("\\W"), "_");
    });

TEST(Manual, names_every_command_and_option_of_twinsite) {
    const std::string help = run_twinsite({"--help"}).out;
    const auto commands = found(help, "\n  ([a-z][a-z-]*) ");
    std::set<std::string> words = found(help, "(--[a-z-]+)");
    for (const std::string& command : commands) {
        const std::string its = run_twinsite({command, "--help"}).out;
        words.merge(found(its, "(--[a-z-]+)"));
        for (const std::string& below : found(its, "\n  ([a-z][a-z-]*) ")) {
            words.insert(below);
            words.merge(found(run_twinsite({command, below, "--help"}).out, "(--[a-z-]+)"));
        }
    }
    words.insert(commands.begin(), commands.end());
    EXPECT_GT(commands.size(), 10U);
    expect_words("twinsite.8", words);
}

TEST(Manual, names_every_parameter_of_the_agents) {
    for (const std::string agent :
         {"iscsi-initiator", "iscsi-target", "mirror", "nfs-mount", "nfs-server", "vip", "vm"}) {
        expect_words("ocf_twinsite_" + agent + ".7",
                     found(run_agent(agent, "meta-data").out, "<parameter name=\"([^\"]+)"));
    }
    const std::string fencing =
        run({agent_program("fence_netpdu").string(), "--action=metadata"}).out;
    expect_words("fence_netpdu.8", found(fencing, "<(?:parameter|action) name=\"([^\"]+)"));
}

/// The places in a topology that SCHEMA allows, as errors name them: /nodes/NODE/power/N/pdu.
void add_places(const nlohmann::json& schema, const std::string& place,
                std::set<std::string>& places) {
    const auto below = [&](const char* key) {
        const auto at = schema.find(key);
        return at != schema.end() && at->is_object() ? *at : nlohmann::json();
    };
    if (const auto properties = below("properties"); !properties.is_null()) {
        for (const auto& [key, value] : properties.items()) {
            add_places(value, place + "/" + key, places);
        }
    } else if (const auto named = below("additionalProperties"); !named.is_null()) {
        std::string name = place.substr(place.rfind('/'), place.size() - place.rfind('/') - 1);
        std::transform(name.begin(), name.end(), name.begin(), ::toupper);
        add_places(named, place + (place == "/anti_affinity" ? "/RULE" : name), places);
    } else if (const auto items = below("items"); items.contains("properties")) {
        add_places(items, place + "/N", places);
    } else if (schema.contains("oneOf")) {
        for (const auto& form : schema["oneOf"]) {
            add_places(form, place, places);
        }
    } else {
        places.insert(place);
    }
}

TEST(Manual, names_every_key_of_the_topology) {
    std::set<std::string> places;
    add_places(nlohmann::json::parse(read_file(TWINSITE_SCHEMA).value()), "", places);
    expect_words("twinsite-topology.5", places);
}

TEST(Manual, shows_a_topology_that_is_one) {
    const std::string page = text_of("twinsite-topology.5");
    const auto from = page.find("\n{\n");
    const auto to = page.find("\n}\n");
    ASSERT_LT(from, to);
    EXPECT_EQ(topology_from(page.substr(from, to + 2 - from)).sites.size(), 2U);
}

} // namespace
} // namespace twinsite::testing
