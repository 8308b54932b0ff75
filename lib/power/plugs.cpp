#include <twinsite/base/text.hpp>
#include <twinsite/power/outlet.hpp>
#include <twinsite/power/switching.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::power {

namespace {

void add_once(std::vector<std::string>& identifiers, std::string identifier) {
    if (std::find(identifiers.begin(), identifiers.end(), identifier) == identifiers.end()) {
        identifiers.push_back(std::move(identifier));
    }
}

/// nullopt: no outlet has that name. A name is what the device says, else what list prints.
Result<std::optional<std::string>> by_name(std::span<const Outlet> outlets, std::string_view name) {
    std::vector<std::string> found;
    const auto collect = [&](const auto& name_of) {
        for (const Outlet& outlet : outlets) {
            if (name_of(outlet) == name) {
                found.push_back(outlet.identifier);
            }
        }
        return !found.empty();
    };
    if (!collect([](const Outlet& outlet) { return outlet.name; })) {
        collect(list_name);
    }
    if (found.size() > 1) {
        return fail(ErrorKind::conflict,
                    fmt::format("outlets {} are all named \"{}\": specify them by number",
                                join(found, ", "), printable(name)));
    }
    return found.empty() ? std::optional<std::string>{} : std::optional(found.front());
}

/// As by_name(), but an identifier comes first: families that have no numbers list theirs.
Result<std::optional<std::string>> listed(std::span<const Outlet> outlets, std::string_view text) {
    for (const Outlet& outlet : outlets) {
        if (outlet.identifier == text) {
            return std::optional(outlet.identifier);
        }
    }
    return by_name(outlets, text);
}

/// The outlets that several units call by the same name: "1.A1" and "2.A1" for "A1".
std::vector<std::string> of_units(std::span<const Outlet> outlets, std::string_view plug) {
    std::vector<std::string> found;
    for (const Outlet& outlet : outlets) {
        if (outlet.identifier.ends_with(fmt::format(".{}", plug))) {
            found.push_back(outlet.identifier);
        }
    }
    return found;
}

/// What the numbers in WORDS are; nothing when one is a name: only the device knows those, and a
/// slow one takes seconds to tell them.
std::optional<std::vector<std::string>> numbered(const PowerDevice& device,
                                                 std::span<const std::string> words) {
    std::vector<std::string> identifiers;
    for (const std::string& word : words) {
        auto identifier = device.canonical(trim(word));
        if (!identifier) {
            return std::nullopt;
        }
        add_once(identifiers, std::move(*identifier));
    }
    return identifiers.empty() ? std::nullopt : std::optional(std::move(identifiers));
}

Result<std::string> single(const PowerDevice& device, std::span<const Outlet> outlets,
                           std::string_view plug) {
    if (auto identifier = device.canonical(plug)) {
        return *identifier;
    }
    const auto named = TRY(listed(outlets, plug));
    if (!named) {
        const auto units = of_units(outlets, plug);
        if (!units.empty()) {
            return fail(ErrorKind::conflict, fmt::format("outlet \"{}\" is ambiguous: specify {}",
                                                         printable(plug), join(units, " or ")));
        }
        return fail(ErrorKind::not_found,
                    fmt::format("the device has no outlet \"{}\"", printable(plug)));
    }
    return *named;
}

} // namespace

Result<std::vector<std::string>> resolve_plugs(PowerDevice& device, std::string_view plugs,
                                               std::string_view separators,
                                               const Deadline& deadline) {
    if (trim(plugs).empty()) {
        return fail(ErrorKind::invalid_config, "no outlet is specified: set plug");
    }
    if (auto identifier = device.canonical(plugs)) {
        return std::vector{*identifier};
    }
    const auto words = split(plugs, separators);
    if (auto identifiers = numbered(device, words)) {
        return std::move(*identifiers);
    }
    const auto outlets = TRY(device.list(deadline));
    const auto whole = TRY(listed(outlets, plugs));
    if (whole) {
        return std::vector{*whole};
    }
    std::vector<std::string> identifiers;
    for (const std::string& word : words) {
        auto identifier = TRY(single(device, outlets, trim(word)));
        add_once(identifiers, std::move(identifier));
    }
    if (identifiers.empty()) {
        return fail(ErrorKind::invalid_config, "no outlet is specified: set plug");
    }
    return identifiers;
}

} // namespace twinsite::power
