#include <twinsite/base/text.hpp>
#include <twinsite/target/aptpl.hpp>
#include <twinsite/target/specification.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace twinsite::target {

namespace {

bool is_reservation_key(std::string_view text) {
    std::uint64_t key = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), key);
    return error == std::errc() && end == text.data() + text.size() && !text.starts_with('0');
}

/// LIO silently ignores a record that matches no LUN, so every field is checked.
Result<Registration> registration_of(Switches fields, std::string_view iqn, std::uint64_t lun) {
    const bool holder = fields["res_holder"] == "1";
    bool valid = (holder || fields["res_holder"] == "0") && fields.contains("res_type") == holder &&
                 check_initiator_name(fields["initiator_node"]) &&
                 is_reservation_key(fields["sa_res_key"]) &&
                 parse_integer(fields["res_all_tg_pt"], 0, 1) && fields["target_node"] == iqn &&
                 fields["tpgt"] == "1" && fields["target_lun"] == std::to_string(lun) &&
                 fields["mapped_lun"] == fields["target_lun"];
    if (valid && holder) {
        // LIO writes "08", but would read it as an octal number.
        std::string& type = fields["res_type"];
        type.erase(0, type.find_first_not_of('0'));
        valid = type.size() == 1 && type.find_first_of("135678") == 0;
    }
    if (!valid) {
        return fail(ErrorKind::protocol, "it has an invalid record");
    }
    Registration registration{fields["initiator_node"]};
    for (const auto& [name, value] : fields) {
        registration.record += fmt::format("{}={},", name, value);
    }
    return registration;
}

} // namespace

Result<std::vector<Registration>> parse_aptpl(std::string_view text, std::string_view iqn,
                                              std::uint64_t lun) {
    const auto end = text.find('\0');
    // Two concurrent updates can leave the tail of the longer one. More null bytes are erased data.
    if (end == std::string_view::npos || end == 0 || std::ranges::count(text, '\0') > 2) {
        return fail(ErrorKind::protocol, text.empty() ? "it is empty" : "it is incomplete");
    }
    text = text.substr(0, end);
    std::vector<Registration> all;
    if (std::string(trim(text)) + '\0' == empty_aptpl_file()) {
        return all;
    }
    Switches fields;
    bool inside = false;
    int holders = 0;
    for (const std::string_view line : lines(text)) {
        const auto equals = line.find('=');
        if (!inside && line == fmt::format("PR_REG_START: {}", all.size())) {
            inside = true;
        } else if (inside && line == fmt::format("PR_REG_END: {}", all.size())) {
            inside = false;
            holders += fields["res_holder"] == "1" ? 1 : 0;
            all.push_back(TRY(registration_of(std::exchange(fields, {}), iqn, lun)));
        } else if (!inside || equals == std::string_view::npos ||
                   std::ranges::any_of(line, [](char c) { return c <= ' ' || c == ','; }) ||
                   !fields.emplace(line.substr(0, equals), line.substr(equals + 1)).second) {
            return fail(ErrorKind::protocol, "it has an invalid line");
        }
    }
    if (inside || holders > 1) {
        return fail(ErrorKind::protocol, inside ? "it is incomplete" : "it has several holders");
    }
    return all;
}

} // namespace twinsite::target
