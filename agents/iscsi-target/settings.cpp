#include "agents/iscsi-target/settings.hpp"

#include "agents/iscsi-target/grant_access.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/target/specification.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::iscsi_target {

namespace {

using target::Specification;

Status mark_luns(Specification& specification, const std::string& text,
                 void (*mark)(target::Lun&)) {
    for (const std::string& word : split(text)) {
        const auto number =
            TRY(parse_integer(word, 0, static_cast<std::int64_t>(target::highest_lun)));
        const auto lun =
            std::find_if(specification.luns.begin(), specification.luns.end(), [&](const auto& l) {
                return l.number == static_cast<std::uint64_t>(number);
            });
        if (lun == specification.luns.end()) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("LUN {} is not listed in luns", number));
        }
        mark(*lun);
    }
    return {};
}

Status check_pairs(const ocf::Values& values) {
    for (const char* way : {"incoming", "outgoing"}) {
        const std::string user = fmt::format("{}_username", way);
        const std::string file = fmt::format("{}_password_file", way);
        if (values.is_set(user) != values.is_set(file)) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("{} and {} must be set together", user, file));
        }
    }
    if (values.is_set("outgoing_username") && !values.is_set("incoming_username")) {
        return fail(ErrorKind::invalid_config, "outgoing_username requires incoming_username: "
                                               "mutual CHAP needs credentials for both sides");
    }
    return {};
}

const std::vector<std::string> known_attributes{
    "block_size",          "emulate_fua_write",
    "emulate_pr",          "emulate_tas",
    "emulate_tpws",        "enforce_pr_isids",
    "is_nonrot",           "max_unmap_block_desc_count",
    "max_unmap_lba_count", "max_write_same_len",
    "optimal_sectors",     "queue_depth",
    "unmap_granularity",   "unmap_granularity_alignment",
    "unmap_zeroes_data"};

const std::vector<std::string> known_session_parameters{"DataDigest",
                                                        "DefaultTime2Retain",
                                                        "DefaultTime2Wait",
                                                        "ErrorRecoveryLevel",
                                                        "FirstBurstLength",
                                                        "HeaderDigest",
                                                        "ImmediateData",
                                                        "InitialR2T",
                                                        "MaxBurstLength",
                                                        "MaxConnections",
                                                        "MaxOutstandingR2T",
                                                        "MaxRecvDataSegmentLength",
                                                        "MaxXmitDataSegmentLength"};

void add_emulations(Specification& specification, const ocf::Values& values) {
    for (const char* name : {"emulate_tpu", "emulate_3pc", "emulate_caw", "emulate_write_cache"}) {
        if (values.is_set(name)) {
            specification.lun_attributes.emplace(name, values.boolean(name) ? "1" : "0");
        }
    }
}

/// VALUE stored in PLACE, or its error with the parameter's name in front.
template <typename T>
Status take(std::string_view parameter, Result<T> value, T& place) {
    if (!value) {
        return fail(value.error().in(fmt::format("parameter {}", parameter)));
    }
    place = std::move(*value);
    return {};
}

Status take(std::string_view parameter, const Status& status) {
    return status ? status : fail(status.error().in(fmt::format("parameter {}", parameter)));
}

Status check_users(const ocf::Values& values) {
    for (const char* parameter : {"incoming_username", "outgoing_username"}) {
        if (values.is_set(parameter)) {
            if (auto checked = target::check_user(values.text(parameter)); !checked) {
                return take(parameter, checked);
            }
        }
    }
    return {};
}

/// What is wrong with a file of this node is no fault of the parameters.
Error of_file(Error error, std::string_view file) {
    if (error.kind == ErrorKind::invalid_config) {
        error.kind = ErrorKind::conflict;
    }
    return error.in(file);
}

Status read_password(const ocf::Values& values, std::string_view way,
                     target::Credentials& credentials) {
    credentials.user = values.text(fmt::format("{}_username", way));
    if (credentials.user.empty()) {
        return {};
    }
    const std::string file = fmt::format("{}_password_file", way);
    auto password = read_secret_file(values.text(file));
    if (!password) {
        return fail(of_file(password.error(), file));
    }
    credentials.password = std::move(*password);
    const auto checked = target::check_credentials(credentials);
    return checked ? checked : fail(of_file(checked.error(), file));
}

Status read_initiator_credentials(const std::string& file,
                                  std::vector<target::Initiator>& initiators) {
    const auto text = read_private_file(file);
    if (!text) {
        return fail(of_file(text.error(), "initiator_credentials_file"));
    }
    const auto parsed = target::parse_initiator_credentials(*text, initiators);
    return parsed ? parsed : fail(of_file(parsed.error(), file));
}

Status add_clients(Specification& made, const ocf::Values& values) {
    TRY(take("clients", target::parse_clients(values.text("clients")), made.clients));
    const auto emulated = made.lun_attributes.find("emulate_pr");
    if (values.is_set("reservation_luns") && emulated != made.lun_attributes.end() &&
        emulated->second == "0") {
        return fail(ErrorKind::invalid_config,
                    "reservation_luns cannot be used with alua_role or emulate_pr=0");
    }
    return take("reservation_luns",
                mark_luns(made, values.text("reservation_luns"),
                          [](target::Lun& lun) { lun.registrations.emplace(); }));
}

Status add_alua(Specification& made, const ocf::Values& values) {
    const auto refuse = [](const char* why) { return fail(ErrorKind::invalid_config, why); };
    if (values.is_set("alua_role") != values.is_set("alua_portals")) {
        return refuse("alua_role and alua_portals must be set together");
    }
    if (!values.is_set("alua_role")) {
        return {};
    }
    if (values.text("implementation") != "lio") {
        return refuse("alua_role requires implementation=lio");
    }
    const std::vector<target::Portal> default_portals{{"0.0.0.0"}};
    if (values.is_set("alua_state") || made.portals != default_portals) {
        return refuse("alua_role cannot be used with alua_state or portals");
    }
    if (made.lun_attributes.emplace("emulate_pr", "0").first->second != "0") {
        return refuse("alua_role requires emulate_pr=0: the nodes do not share reservations");
    }
    std::vector<target::AluaNode> nodes;
    TRY(take("alua_portals", target::parse_alua_portals(values.text("alua_portals")), nodes));
    const auto id = values.is_set("alua_id")
                        ? values.integer("alua_id")
                        : std::stol(target::derived_serial(made.iqn, 0).substr(0, 4), nullptr, 16);
    made.alua = {.id = static_cast<unsigned>(id) % (target::highest_alua_id + 1)};
    return {};
}

} // namespace

Result<Specification> specification_of(const ocf::Values& values) {
    Specification made;
    made.iqn = values.text("iqn");
    Status status = take("iqn", target::check_iscsi_name(made.iqn));
    const auto then = [&](auto&& step) {
        if (status) {
            status = step();
        }
    };
    then([&] { return take("luns", target::parse_luns(values.text("luns")), made.luns); });
    then([&] {
        return take("read_only_luns", mark_luns(made, values.text("read_only_luns"),
                                                [](target::Lun& lun) { lun.read_only = true; }));
    });
    then([&] {
        return take("portals", target::parse_portals(values.text("portals")), made.portals);
    });
    then([&] {
        return take("allowed_initiators",
                    target::parse_initiators(values.text("allowed_initiators")), made.initiators);
    });
    then([&] { return check_pairs(values); });
    then([&] { return check_users(values); });
    then([&] {
        return take("lun_attributes",
                    target::parse_switches(values.text("lun_attributes"), known_attributes),
                    made.lun_attributes);
    });
    then([&] {
        return take(
            "session_parameters",
            target::parse_switches(values.text("session_parameters"), known_session_parameters),
            made.session_parameters);
    });
    add_emulations(made, values);
    made.alua_state = values.text("alua_state");
    made.iser = values.boolean("iser");
    then([&] {
        return target::complete_identities(made, values.text("scsi_sn"), values.text("vendor_id"),
                                           values.text("product_id"));
    });
    if (!status) {
        return fail(status.error());
    }
    TRY(add_alua(made, values));
    TRY(add_clients(made, values));
    const auto grants = TRY(grant_settings_of(values, made));
    if (grants.enabled() && (grants.policy.enforced || !made.initiators.empty())) {
        made.access.emplace();
    }
    return made;
}

Result<Specification> local_specification(const ocf::Request& request) {
    Specification made = TRY(specification_of(request.values));
    if (!made.alua) {
        return made;
    }
    const auto nodes = TRY(target::parse_alua_portals(request.values.text("alua_portals")));
    for (const unsigned index : {0U, 1U}) {
        if (to_lower(nodes[index].name) == to_lower(request.node())) {
            made.portals = nodes[index].portals;
            made.alua->local = index + 1;
            made.alua->peer_portals = nodes[1 - index].portals;
            return made;
        }
    }
    return fail(ErrorKind::not_found,
                fmt::format("node {} is not listed in alua_portals", request.node()));
}

Status read_secrets(Specification& specification, const ocf::Values& values) {
    Status status = read_password(values, "incoming", specification.incoming);
    if (auto outgoing = read_password(values, "outgoing", specification.outgoing); status) {
        status = outgoing;
    }
    specification.passwords_known = status.has_value();
    const std::string& file = values.text("initiator_credentials_file");
    if (file.empty()) {
        return status;
    }
    const auto own = read_initiator_credentials(file, specification.initiators);
    specification.initiator_credentials_known = own.has_value();
    return status ? own : status;
}

} // namespace twinsite::iscsi_target
