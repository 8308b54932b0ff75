// Which family a device is of: what it calls itself says where to look, its tables decide.
#include <twinsite/base/text.hpp>
#include <twinsite/power/device.hpp>
#include <twinsite/power/snmp_model.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::power {

namespace {

/// SNMPv2-MIB::sysObjectID.0
const Oid system_object({1, 3, 6, 1, 2, 1, 1, 2, 0});

/// The device's sysObjectID, or what it says instead.
Result<SnmpValue> system_identifier(SnmpClient& client, const Deadline& deadline) {
    return client.get({&system_object, 1}, deadline).map([](const auto& answer) {
        const SnmpValue& value = answer.front().value;
        const auto* text = std::get_if<std::string>(&value); // some send it as a text
        const auto identifier = text == nullptr ? Result<Oid>(Oid{}) : Oid::parse(trim(*text));
        return identifier && !identifier->empty() ? SnmpValue(*identifier) : value;
    });
}

/// What the device shows of one family's tables.
struct Look {
    const Model* model;
    bool has_outlets;
    Status guards;

    [[nodiscard]] bool fits() const { return has_outlets && guards; }
};

Result<std::vector<Look>> look_for(SnmpClient& client, std::span<const Model* const> models,
                                   const Deadline& deadline) {
    // What follows a column is its first row, and what follows a scalar's name is its value.
    std::vector<Oid> wanted;
    for (const Model* model : models) {
        wanted.push_back(model->snmp->status.column());
        for (const Guard& guard : model->snmp->guards) {
            wanted.push_back(guard.object.first(guard.object.size() - 1));
        }
    }
    const auto answers = TRY(client.next(wanted, deadline));
    std::vector<Look> looks;
    std::span<const VarBind> rest(answers);
    for (const Model* model : models) {
        // Whatever the first outlet's state is: one odd outlet must not take the device away.
        const bool has_outlets = rest.front().oid.starts_with(model->snmp->status.column()) &&
                                 !std::holds_alternative<Missing>(rest.front().value);
        const auto guards = rest.subspan(1, model->snmp->guards.size());
        looks.push_back({model, has_outlets, check_guards(*model->snmp, guards)});
        rest = rest.subspan(1 + guards.size());
    }
    return looks;
}

std::string names_of(std::span<const Look> looks) {
    std::vector<std::string> names;
    for (const Look& look : looks) {
        names.push_back(look.model->name);
    }
    return join(names, ", ");
}

/// LOOKS at the families that the sysObjectID SYSTEM is of: none of them fits.
tl::unexpected<Error> no_family(const SnmpValue& system, std::span<const Look> looks) {
    if (looks.empty()) {
        return fail(
            ErrorKind::not_found,
            fmt::format("the device's sysObjectID is {}, which matches no model: set the parameter "
                        "model, or add a model file (see docs/agents/fence_netpdu.md)",
                        to_text(system)));
    }
    std::string why = fmt::format("it reports no outlets of {}: check that it is a switched PDU",
                                  looks.size() == 1 ? "that family" : "those families");
    for (const Look& look : looks) {
        why = look.has_outlets ? look.guards.error().message : why;
    }
    return fail(ErrorKind::not_found, fmt::format("the device's sysObjectID {} matches {}, but {}",
                                                  to_text(system), names_of(looks), why));
}

std::vector<const Model*> speaking_snmp(std::span<const Model> models) {
    std::vector<const Model*> some;
    for (const Model& model : models) {
        if (model.snmp) {
            some.push_back(&model);
        }
    }
    return some;
}

} // namespace

Result<Model> detect_model(SnmpClient& client, const std::filesystem::path& folder,
                           const Deadline& deadline, std::vector<std::string>& rejected) {
    const auto system = TRY(system_identifier(client, deadline));
    const auto vendors = TRY(load_models(folder, enterprise_of(system)));
    rejected = vendors.rejected;
    const auto* identifier = std::get_if<Oid>(&system);
    const auto looks = TRY(look_for(client,
                                    identifier == nullptr ? std::vector<const Model*>{}
                                                          : candidates(vendors.models, *identifier),
                                    deadline));
    const auto fits = [](const Look& look) { return look.fits(); };
    if (const auto found = std::find_if(looks.begin(), looks.end(), fits); found != looks.end()) {
        return *found->model;
    }
    // New products, and agents that call themselves by another's name: a table of a vendor's is
    // nobody else's.
    const auto all = TRY(load_models(folder));
    rejected = all.rejected;
    auto others = TRY(look_for(client, speaking_snmp(all.models), deadline));
    std::erase_if(others, [](const Look& look) { return !look.fits(); });
    if (others.size() == 1) {
        return *others.front().model;
    }
    if (others.empty()) {
        return no_family(system, looks);
    }
    return fail(ErrorKind::not_found,
                fmt::format("the device's sysObjectID is {}, which matches no model, but it has "
                            "the tables of {}: set the parameter model to one of them",
                            to_text(system), names_of(others)));
}

} // namespace twinsite::power
