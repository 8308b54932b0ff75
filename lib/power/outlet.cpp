#include <twinsite/base/text.hpp>
#include <twinsite/power/outlet.hpp>

#include <algorithm>

namespace twinsite::power {

std::string_view to_string(OutletState state) {
    switch (state) {
    case OutletState::on:
        return "on";
    case OutletState::off:
        return "off";
    case OutletState::off_for_now: // whoever wants it off waits, as for every other change
    case OutletState::pending:
        return "pending";
    case OutletState::unknown:
        return "unknown";
    case OutletState::error:
        return "error";
    }
    return "unknown";
}

std::string_view to_string(OutletCommand command) {
    switch (command) {
    case OutletCommand::on:
        return "on";
    case OutletCommand::off:
        return "off";
    case OutletCommand::cycle:
        return "cycle";
    }
    return "off";
}

namespace {

bool plain(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
           c == '-' || c == '_';
}

} // namespace

std::string list_name(const Outlet& outlet) {
    std::string name = outlet.name;
    std::replace_if(
        name.begin(), name.end(), [](char c) { return !plain(c); }, '_');
    const std::string lower = to_lower(name);
    const bool misread = name.empty() || lower == "on" || lower == "off" || lower == "unknown" ||
                         lower.find("invalid") != std::string::npos ||
                         lower.find("variable") != std::string::npos;
    return misread ? "outlet_" + outlet.identifier : name;
}

} // namespace twinsite::power
