#include "agents/iscsi-target/grant_access.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/target/lio_access.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::iscsi_target {

namespace {

Status check_grant_parameters(const ocf::Values& values) {
    const auto refuse = [](const char* why) { return fail(ErrorKind::invalid_config, why); };
    if (values.is_set("external_luns") &&
        !(values.is_set("grant_lun") && values.is_set("allowed_initiators"))) {
        return refuse("external_luns requires grant_lun and allowed_initiators");
    }
    if ((values.is_set("clients") || values.is_set("reservation_luns")) &&
        !(values.is_set("grant_lun") && values.boolean("grant_enforce"))) {
        return refuse("clients and reservation_luns require grant_lun and grant_enforce=true");
    }
    if (!values.is_set("grant_lun")) {
        return {};
    }
    if (values.text("implementation") != "lio") {
        return refuse("grant_lun requires implementation=lio");
    }
    if (values.is_set("initiator_credentials_file") && !values.is_set("incoming_username")) {
        return refuse("with grant_lun, initiator_credentials_file requires incoming_username");
    }
    if (!values.text("grant_key_file").starts_with('/')) {
        return refuse("parameter grant_key_file must be an absolute path");
    }
    return {};
}

Status add_client(grant::Policy& policy, const target::Specification& wanted,
                  const target::Client& client) {
    if (client.name.starts_with(grant::name_prefix) ||
        std::ranges::any_of(wanted.initiators, [&](const target::Initiator& listed) {
            return to_lower(listed.name) == client.name;
        })) {
        return fail(
            ErrorKind::invalid_config,
            fmt::format("parameter clients: {} is reserved or in allowed_initiators", client.name));
    }
    for (const std::uint64_t lun : client.luns) {
        if (!policy.luns.contains(lun)) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("parameter clients: {} is grant_lun or is not in luns", lun));
        }
        policy.exported.insert(lun);
    }
    return {};
}

} // namespace

Result<GrantSettings> grant_settings_of(const ocf::Values& values,
                                        const target::Specification& wanted) {
    TRY(check_grant_parameters(values));
    if (!values.is_set("grant_lun")) {
        return GrantSettings{};
    }
    GrantSettings settings{.key_file = values.text("grant_key_file"),
                           .port = static_cast<std::uint16_t>(values.integer("grant_port")),
                           .policy = {.enforced = values.boolean("grant_enforce")}};
    for (const target::Lun& lun : wanted.luns) {
        if (lun.number != static_cast<std::uint64_t>(values.integer("grant_lun"))) {
            settings.policy.luns.insert(lun.number);
        } else if (!lun.read_only) {
            settings.device = lun.path;
        }
    }
    if (!settings.enabled()) {
        return fail(ErrorKind::invalid_config,
                    "parameter grant_lun must be a writable LUN in luns");
    }
    for (const std::string& word : split(values.text("external_luns"))) {
        const auto number = parse_integer(word, 0, INT32_MAX);
        if (!number || !settings.policy.luns.contains(static_cast<std::uint64_t>(*number))) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("parameter external_luns: {} is grant_lun or is not in luns",
                                    printable(word)));
        }
        settings.policy.external.insert(static_cast<std::uint64_t>(*number));
    }
    for (const target::Client& client : wanted.clients) {
        TRY(add_client(settings.policy, wanted, client));
    }
    return settings;
}

Status read_client_passwords(std::vector<target::Client>& clients) {
    Status first;
    for (target::Client& client : clients) {
        const auto password = read_secret_file(client.password_file);
        const Status usable = password.and_then([&](const std::string& text) {
            return target::check_credentials({client.incoming.user, text});
        });
        if (usable) {
            client.incoming.password = *password;
        } else if (first) {
            first =
                fail(ErrorKind::conflict, usable.error().in("password of " + client.name).message);
        }
    }
    return first;
}

std::string reader_of(const GrantSettings& settings, const std::string& iqn) {
    const auto key = grant::read_key(settings.key_file);
    return key ? grant::reader_name(*key, iqn) : "";
}

target::AccessList access_list(const target::Specification& wanted, const grant::Policy& policy,
                               const grant::Record& record, const std::string& reader) {
    using target::Permission;
    target::AccessList access;
    for (const target::Lun& lun : wanted.luns) {
        const auto admit = [&](const std::string& initiator, bool writes) {
            Permission& permission = access[to_lower(initiator)][lun.number];
            permission = writes && !lun.read_only ? Permission::write : permission;
        };
        if (!policy.luns.contains(lun.number)) {
            continue; // the grant volume lists the names that may write
        }
        if (!reader.empty()) {
            admit(reader, false);
        }
        for (const grant::Grant& held : record.grants) {
            if (held.claim.lun == lun.number) {
                admit(held.initiator, held.claim.access != grant::Access::read);
            }
        }
        for (const target::Client& client : wanted.clients) {
            if (std::ranges::count(client.luns, lun.number) > 0) {
                admit(client.name, true);
            }
        }
        if (!policy.enforced || policy.external.contains(lun.number)) {
            for (const target::Initiator& listed : wanted.initiators) {
                admit(listed.name, true);
            }
        }
    }
    return access;
}

Status LioGate::enforce(const grant::Record& record) {
    if (!wanted_.access) {
        return {}; // not enforced, and open to every initiator
    }
    static_cast<void>(read_client_passwords(wanted_.clients)); // the monitor reports it
    wanted_.access =
        access_list(wanted_, settings_.policy, record, reader_of(settings_, wanted_.iqn));
    return target::enforce_access(tree_, wanted_, clock_);
}

Result<bool> LioGate::logged_in(const std::string& initiator) {
    return target::has_session(tree_, wanted_, initiator);
}

} // namespace twinsite::iscsi_target
