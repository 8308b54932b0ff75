// The agent on node a of a cluster whose CIB and scheduler a test controls.
#pragma once

#include "tests/unit/vm_agent/agent_fixture.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/site/migration_hold.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <ctime>

namespace twinsite::vm {

class PacemakerFixture : public AgentFixture {
protected:
    static constexpr const char* migration =
        "<rsc_action action='migrate' resource='vm_rot' source='a' dest='b'/>";

    PacemakerFixture() {
        agent_program = "vm-agent";
        environment["PCMK_service"] = "pacemaker-execd";
        set("CRM_meta_on_node", "a");
        set("CRM_meta_migrate_target", "b");
        give(std::chrono::minutes(30));
        host.programs = [this](std::vector<std::string> words) {
            words.erase(words.begin(), words.begin() + (words[0] == "env" ? 2 : 0));
            static_cast<void>(host.find(rot)); // lets the events happen that are due
            commands.push_back(join(words, " "));
            return answer(words);
        };
        host.run_guest(rot);
        for (const char* name : {"a", "b", "c"}) {
            cib.ensure("status").add({"node_state", {{"uname", name}, {"in_ccm", "true"}}, {}});
        }
        set_attribute("a", "site", "one");
        set_attribute("b", "site", "two");
        record("a", "vm_rot", "migrate_to", "-1", "193");
    }

    site::Xml& node(std::string_view name) {
        cib.set("num_updates", std::to_string(++updates));
        return *std::ranges::find(cib.ensure("status").children, name,
                                  [](const site::Xml& each) { return each.get("uname"); });
    }

    void set_attribute(const char* on, const std::string& name, const std::string& value) {
        site::Xml& pairs = node(on).ensure("transient_attributes").ensure("instance_attributes");
        std::erase_if(pairs.children, [&](const auto& each) { return each.get("name") == name; });
        pairs.add({"nvpair", {{"name", name}, {"value", value}}, {}});
    }

    /// Replaces the history of RESOURCE on that node.
    void record(const char* on, const char* resource, const char* operation, const char* status,
                const char* code) {
        site::Xml& all = node(on).ensure("lrm").ensure("lrm_resources");
        std::erase_if(all.children, [&](const auto& each) { return each.get("id") == resource; });
        all.add({"lrm_resource",
                 {{"id", resource}},
                 {{"lrm_rsc_op",
                   {{"operation", operation},
                    {"interval", "0"},
                    {"op-status", status},
                    {"rc-code", code}},
                   {}}}});
    }

    /// The CIB changes so that the transition is aborted, and the scheduler wants ACTIONS.
    void replan(const std::string& actions) {
        set_attribute("c", "changed", std::to_string(updates));
        replanned = actions;
    }

    [[nodiscard]] std::optional<site::MigrationHold> hold() const {
        return site::migration_hold(cib, "vm_rot", std::time(nullptr));
    }
    [[nodiscard]] bool is_blocked() const {
        return !site::leases_in(cib, "vm_rot", site::block_token("vm_rot")).empty();
    }
    [[nodiscard]] bool ran(const std::string& words) const {
        return std::ranges::any_of(commands, [&](const std::string& each) {
            return each.find(words) != std::string::npos;
        });
    }

    site::Xml cib = *cluster::parse_cib(
        "<cib epoch='1' have-quorum='1'><configuration><resources>"
        "<primitive id='fence_c' class='stonith'/><primitive id='vm_rot'><operations>"
        "<op id='rot-to' name='migrate_to'/></operations></primitive>"
        "</resources><constraints/></configuration></cib>");
    std::string planned = migration;
    std::string replanned;
    std::vector<std::string> commands;
    std::map<std::string, std::string> handover;
    bool cib_answers = true;
    int monitor_code = 0;
    int updates = 0;

private:
    static void merge(site::Xml& into, const site::Xml& patch) {
        for (const site::Xml& part : patch.children) {
            const auto same = std::ranges::find_if(into.children, [&](const site::Xml& each) {
                return each.name == part.name && each.get("id") == part.get("id");
            });
            if (same == into.children.end()) {
                into.add(part);
            } else {
                merge(*same, part);
            }
        }
    }

    process::Output cibadmin(const std::vector<std::string>& words) {
        if (words[1] == "--query" && words.back().find("@type='vip'") != std::string::npos) {
            return {105, "", ""};
        }
        if (words[1] == "--query") {
            return {0, site::to_text(cib), ""};
        }
        const site::Xml before = cib;
        if (words[1] == "--modify" && words[2] == "--scope") {
            merge(cib.ensure("configuration"), *cluster::parse_xml(host.last_input));
        }
        for (const char* name : {"a", "b"}) {
            if (words[1] == "--modify" && words[3].ends_with("lrm_resource[@id='vm_rot']") &&
                words[3].find(fmt::format("[@uname='{}']", name)) != std::string::npos) {
                node(name).ensure("lrm").ensure("lrm_resources").children = {
                    *cluster::parse_xml(host.last_input)};
            }
        }
        site::remove_leased(cib, [&](const site::Lease& lease) {
            return words.back().find(lease.xpath()) != std::string::npos;
        });
        if (cib != before) {
            cib.set("epoch", std::to_string(++updates));
        }
        return {};
    }

    process::Output attrd(const std::vector<std::string>& words) {
        const auto value = [](const std::string& word) { return word.substr(word.find('=') + 1); };
        if (words[2] == "--name=twinsite-migration-vm_rot") {
            handover[value(words[3])] = words[4] == "--delete" ? "" : value(words[4]);
        }
        process::Output output;
        for (const auto& [holder, target] : handover) {
            output.out += fmt::format("host=\"{}\" value=\"{}\"\n", holder, target);
        }
        return output;
    }

    process::Output answer(const std::vector<std::string>& words) {
        if (words[0] == "cibadmin") {
            return cib_answers ? cibadmin(words) : process::Output{102, "", "not connected"};
        }
        if (words[0] == "attrd_updater") {
            return attrd(words);
        }
        if (words[0] == "crm_simulate") {
            const bool changed = host.last_input.find("changed") != std::string::npos;
            // As in Pacemaker, a failure is over only if the history has a later start.
            if (host.last_input.find("asyncmon") != std::string::npos &&
                host.last_input.find("operation=\"start\"") == std::string::npos) {
                return {0,
                        "<result><actions><rsc_action action='recover' resource='vm_rot'/>"
                        "</actions><status code='0'/></result>",
                        ""};
            }
            return {0,
                    fmt::format("<result><actions>{}</actions><status code='0'/></result>",
                                changed ? replanned : planned),
                    ""};
        }
        if (words[0] == "crm_resource" && words[1] == "--refresh") {
            node(words.back()).ensure("lrm").children.clear();
        }
        return {words.back() == "monitor" ? monitor_code : 0, "a b c", ""};
    }
};

} // namespace twinsite::vm
