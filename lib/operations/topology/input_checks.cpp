#include <twinsite/base/file.hpp>
#include <twinsite/base/input_text.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/value_rules.hpp>
#include <twinsite/operations/environment.hpp>
#include <twinsite/operations/input_checks.hpp>
#include <twinsite/power/model_names.hpp>

#include <fmt/format.h>

#include <set>

namespace twinsite::operations {

namespace {

enum class SecretUse { other, snmp_password, bmc, chap };

/// "" if there is nothing to report. Never contains the secret.
std::string secret_problem(const std::string& file, SecretUse use) {
    const auto secret = read_secret_file(file);
    if (!secret) {
        return secret.error().kind == ErrorKind::invalid_config ? secret.error().message : "";
    }
    if (trim(*secret) != *secret || secret->starts_with("\u00a0") || secret->ends_with("\u00a0")) {
        return "the secret begins or ends with whitespace";
    }
    if (use == SecretUse::bmc &&
        read_private_file(file).value_or("").starts_with(byte_order_mark)) {
        return "the file begins with a byte order mark, which the BMC's fence agent sends as part "
               "of the password";
    }
    if (use == SecretUse::snmp_password && secret->size() < value_rules::shortest_snmp_password) {
        return fmt::format("an SNMPv3 password needs at least {} characters",
                           value_rules::shortest_snmp_password);
    }
    const Status usable = use == SecretUse::chap ? value_rules::chap_password(*secret) : Status{};
    return usable ? "" : usable.error().message;
}

void collect_model_directories(const site::Xml& element, std::set<std::string>& directories) {
    if (element.name == "nvpair" && element.get("name") == "model_dir") {
        directories.emplace(element.get("value"));
    }
    for (const site::Xml& child : element.children) {
        collect_model_directories(child, directories);
    }
}

} // namespace

std::vector<site::Finding> check_pdu_models(const site::Topology& topology) {
    std::vector<site::Finding> findings;
    for (const site::Pdu& pdu : topology.pdus) {
        if (const auto known = power::check_model_name(pdu.model); !known) {
            findings.push_back(
                {"value-rejected", site::Severity::error, "/pdus/" + pdu.name + "/model",
                 known.error().message,
                 "Specify the device family, not the product number, or omit \"model\" to detect "
                 "it. Install a custom model file on this host too."});
        }
    }
    return findings;
}

std::vector<site::Finding> check_pdu_models(Environment& env, site::Topology topology) {
    std::set<std::string> directories;
    if (!check_pdu_models(topology).empty()) { // otherwise the cluster need not be asked
        collect_model_directories(env.cluster.read().value_or(site::Xml()), directories);
    }
    for (const std::string& directory : directories) {
        std::erase_if(topology.pdus,
                      [&](const site::Pdu& pdu) { return power::has_model(directory, pdu.model); });
    }
    return check_pdu_models(topology);
}

std::vector<site::Finding> check_secret_contents(const site::Topology& topology) {
    std::set<std::pair<std::string, SecretUse>> secrets;
    for (const site::Pdu& pdu : topology.pdus) {
        const site::Snmp& snmp = pdu.snmp;
        const SecretUse use =
            snmp.version == "3" && !snmp.auth.empty() ? SecretUse::snmp_password : SecretUse::other;
        secrets.emplace(snmp.secret_file, use);
        secrets.emplace(snmp.priv_secret_file, use);
    }
    for (const site::Node& node : topology.nodes) {
        secrets.emplace(node.bmc ? node.bmc->secret_file : "", SecretUse::bmc);
    }
    for (const site::Lun& lun : topology.luns) {
        secrets.emplace(lun.target.chap_secret_file, SecretUse::chap);
        for (const site::Client& client : lun.target.clients) {
            secrets.emplace(client.chap_secret_file, SecretUse::chap);
        }
        secrets.emplace(lun.mirror.secret_file, SecretUse::other);
    }
    std::vector<site::Finding> findings;
    for (const auto& [file, use] : secrets) {
        if (file.empty() || (!findings.empty() && findings.back().where == file)) {
            continue;
        }
        if (std::string problem = secret_problem(file, use); !problem.empty()) {
            findings.push_back({"secret-malformed", site::Severity::warning, file,
                                std::move(problem),
                                "Save only the secret in the first line, as UTF-8 without a byte "
                                "order mark, on every node."});
        }
    }
    return findings;
}

Status check_devices_and_secrets(Environment& env, const site::Topology& topology) {
    const auto errors = check_pdu_models(env, topology);
    env.reporter.findings(errors);
    env.reporter.findings(check_secret_contents(topology));
    return errors.empty()
               ? Status()
               : fail(ErrorKind::invalid_config, "the topology has errors; nothing was changed");
}

} // namespace twinsite::operations
