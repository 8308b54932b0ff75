#include "tests/support/topologies.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/config/topology_file.hpp>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <stdexcept>

namespace twinsite::testing {

namespace {

std::string text_of(const char* path) {
    auto text = read_file(path);
    if (!text) {
        throw std::runtime_error(text.error().message);
    }
    return *std::move(text);
}

void replace_once(std::string& text, std::string_view what, std::string_view with) {
    const auto at = text.find(what);
    if (at == std::string::npos) {
        throw std::runtime_error("the example does not contain " + std::string(what));
    }
    text.replace(at, what.size(), with);
}

std::string with_witness(std::string text, std::string_view policy, std::string_view witness) {
    replace_once(text, "\"keep-home\"", fmt::format("\"{}\"", policy));
    replace_once(text, "\"sites\":", fmt::format("\"witness\": {{ {} }}, \"sites\":", witness));
    for (const char* node : {"rz1-a", "rz1-b", "rz2-a", "rz2-b"}) {
        const std::string head = "\"" + std::string(node) + "\": {\n";
        replace_once(text, head, head + "      \"watchdog\": \"/dev/watchdog\",\n");
    }
    return text;
}

} // namespace

std::string example_text() {
    return text_of(TWINSITE_TOPOLOGIES "/two-sites.json");
}

std::string example_with(std::string_view what, std::string_view with) {
    std::string text = example_text();
    replace_once(text, what, with);
    return text;
}

std::string with_majority(std::string text) {
    return with_witness(std::move(text), "majority", R"("address": "192.0.2.9")");
}

std::string with_arbitration(std::string text) {
    return with_witness(std::move(text), "arbitrated", R"("etcd": ["https://192.0.2.9:2379"])");
}
std::string on_drbd_9(std::string text) {
    replace_once(text, R"("sites":)", R"("drbd": "9", "sites":)");
    return text;
}

std::string with_third_copy(std::string text) {
    replace_once(text, R"("rz2", "roles": ["compute"])",
                 R"("rz2", "roles": ["storage", "compute"])");
    replace_once(text, R"("rz2-a": "/dev/ubda")", R"("rz2-a": "/dev/ubda", "rz2-b": "/dev/ubda")");
    return on_drbd_9(std::move(text));
}

std::string with_tiebreaker(std::string text, std::string_view node) {
    replace_once(text, R"("port": 7789)", fmt::format(R"("port": 7789, "tiebreaker": "{}")", node));
    return on_drbd_9(std::move(text));
}

site::Topology topology_from(std::string_view text) {
    const auto loaded = config::parse_topology(text);
    EXPECT_TRUE(loaded) << loaded.error().message;
    if (!loaded || !loaded->topology) {
        for (const auto& finding : loaded ? loaded->findings : std::vector<site::Finding>{}) {
            ADD_FAILURE() << finding.where << ": " << finding.problem;
        }
        return {};
    }
    return *loaded->topology;
}

site::Topology example_topology() {
    return topology_from(example_text());
}

site::Topology lab_topology(const std::string& name) {
    return topology_from(text_of((TWINSITE_LAB_CONFIG "/" + name).c_str()));
}

site::Topology converged_topology() {
    return lab_topology("converged.json");
}

} // namespace twinsite::testing
