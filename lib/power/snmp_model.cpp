#include <twinsite/base/text.hpp>
#include <twinsite/power/snmp_model.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>

namespace twinsite::power {

namespace {

using Numbers = std::vector<std::uint32_t>;

/// One number per part of the identifier, in the family's own counting.
std::string shortest(const SnmpModel& model, const Numbers& numbers) {
    std::size_t first = 0;
    while (first + 1 < numbers.size() && model.identifier[first].default_value == numbers[first]) {
        ++first;
    }
    return Oid(Numbers(numbers.begin() + static_cast<std::ptrdiff_t>(first), numbers.end())).text();
}

/// No index is near it: what is made of a larger number could be another outlet's.
constexpr std::uint32_t largest_number = INT32_MAX;

std::optional<Numbers> numbers_of(const SnmpModel& model, std::string_view text) {
    const auto given = Oid::parse(text);
    if (!given || text.starts_with('.') || given->size() > model.identifier.size() ||
        std::any_of(given->numbers().begin(), given->numbers().end(),
                    [](std::uint32_t number) { return number > largest_number; })) {
        return std::nullopt;
    }
    Numbers numbers;
    const std::size_t missing = model.identifier.size() - given->size();
    for (std::size_t i = 0; i < missing; ++i) {
        if (!model.identifier[i].default_value) {
            return std::nullopt;
        }
        numbers.push_back(*model.identifier[i].default_value);
    }
    numbers.insert(numbers.end(), given->numbers().begin(), given->numbers().end());
    return numbers;
}

using Columns = std::map<Oid, const SnmpValue*>;

/// The number at "{n}" in TEXT, where the rest is as PATTERN says: "#" is any number.
std::optional<std::int64_t> number_in(std::string_view text, std::string_view pattern) {
    constexpr std::string_view mark = "{n}";
    std::optional<std::int64_t> number;
    while (!pattern.empty()) {
        const bool marked = pattern.starts_with(mark);
        if (marked || pattern.front() == '#') {
            const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
            const auto value = parse_integer(digits, 0, largest_number);
            if (!value) {
                return std::nullopt;
            }
            number = marked ? *value : number;
            text.remove_prefix(digits.size());
            pattern.remove_prefix(marked ? mark.size() : 1);
        } else if (!text.empty() && text.front() == pattern.front()) {
            text.remove_prefix(1);
            pattern.remove_prefix(1);
        } else {
            return std::nullopt;
        }
    }
    return text.empty() ? number : std::nullopt;
}

std::optional<std::int64_t> number_of_text(const IdentifierPart& part, const SnmpValue& value) {
    const auto* text = std::get_if<std::string>(&value);
    for (const std::string& pattern : part.texts) {
        if (const auto number =
                text == nullptr ? std::nullopt : number_in(plain_text(*text), pattern)) {
            return number;
        }
    }
    return part.default_value; // a text without this number
}

std::optional<std::uint32_t> part_value(const IdentifierPart& part, const Columns& values,
                                        const Oid& row) {
    if (part.index) {
        return *part.index < row.size() ? std::optional(row.numbers()[*part.index]) : std::nullopt;
    }
    const auto found = values.find(part.column->at(row));
    if (found == values.end()) {
        return std::nullopt;
    }
    const auto* plain = std::get_if<std::int64_t>(found->second);
    const auto number = !part.texts.empty() ? number_of_text(part, *found->second)
                        : plain != nullptr  ? std::optional(*plain)
                                            : std::nullopt;
    if (!number || *number < 0 || *number > largest_number) {
        return std::nullopt;
    }
    return static_cast<std::uint32_t>(*number);
}

/// The outlet's numbers out of the row's own.
std::optional<Numbers> identify_by_index(const SnmpModel& model, const Oid& row) {
    Numbers numbers = row.numbers();
    if (numbers.size() + 1 == model.identifier.size() && model.identifier.front().optional) {
        numbers.insert(numbers.begin(), *model.identifier.front().default_value);
    }
    if (numbers.size() != model.identifier.size()) {
        return std::nullopt;
    }
    for (std::size_t i = 0; i < numbers.size(); ++i) {
        if (numbers[i] > largest_number) {
            return std::nullopt;
        }
        numbers[i] += 1 - model.identifier[i].counts_from;
    }
    return numbers;
}

std::optional<Numbers> identify(const SnmpModel& model, const Columns& values, const Oid& row) {
    if (!model.rows_from_columns()) {
        return identify_by_index(model, row);
    }
    Numbers numbers;
    for (const IdentifierPart& part : model.identifier) {
        const auto number = part_value(part, values, row);
        if (!number) {
            return std::nullopt;
        }
        numbers.push_back(*number);
    }
    return numbers;
}

std::string name_at(const SnmpModel& model, const Columns& values, const Oid& row) {
    if (!model.name) {
        return {};
    }
    const auto found = values.find(model.name->at(row));
    const auto* text = found == values.end() ? nullptr : std::get_if<std::string>(found->second);
    return text == nullptr ? std::string{} : std::string(plain_text(*text));
}

/// A value as it is written in a model's tables of values.
std::optional<std::string> key_of(const SnmpValue& value) {
    if (const auto* number = std::get_if<std::int64_t>(&value)) {
        return fmt::format("{}", *number);
    }
    if (const auto* text = std::get_if<std::string>(&value)) {
        return std::string(plain_text(*text));
    }
    return std::nullopt;
}

OutletReading decode_status(const SnmpModel& model, const SnmpValue& value) {
    if (std::holds_alternative<Missing>(value)) {
        return {OutletState::unknown, "the device has no such outlet"};
    }
    const auto key = key_of(value);
    const auto found = key ? model.status_values.find(*key) : model.status_values.end();
    if (found == model.status_values.end()) {
        return {OutletState::unknown,
                fmt::format("the device reports {}, which is not a known state", to_text(value))};
    }
    const bool plain = found->second == OutletState::on || found->second == OutletState::off;
    const std::string says = fmt::format("the device reports state {}", *key);
    return {.state = found->second,
            .detail = plain ? "" : says,
            .locked = model.locked_values.contains(*key) ? says : ""};
}

/// A bit of a MIB's BITS as a model writes it: the first is the highest one of the first byte.
std::optional<std::string> bit_of(const SnmpValue& value, unsigned bit) {
    const auto* bytes = std::get_if<std::string>(&value);
    if (bytes == nullptr) {
        return std::nullopt;
    }
    const std::size_t at = bit / 8;
    const unsigned byte = at < bytes->size() ? static_cast<unsigned char>((*bytes)[at]) : 0U;
    return (byte & (0x80U >> (bit % 8))) != 0 ? "1" : "0";
}

/// What an outlet is that is STATUS, while the device is about to make it BECOMES.
std::optional<OutletState> on_its_way(OutletState status, OutletState becomes) {
    if (status == OutletState::off && becomes == OutletState::on) {
        return OutletState::off_for_now;
    }
    return status == OutletState::on && becomes == OutletState::off
               ? std::optional(OutletState::pending)
               : std::nullopt;
}

/// What CHECK says of an outlet that is STATUS by all others, or a state of "off" for nothing: that
/// overrules no other.
OutletReading decode_check(const Check& check, const SnmpValue& value, OutletState status) {
    const OutletReading nothing{OutletState::off};
    const bool no_bits = check.bit && value == SnmpValue(std::string{});
    if (std::holds_alternative<Missing>(value) || no_bits) {
        return check.optional
                   ? nothing
                   : OutletReading{OutletState::unknown,
                                   fmt::format("the device does not report its {}", check.name)};
    }
    const auto key = check.bit ? bit_of(value, *check.bit) : key_of(value);
    auto found = key ? check.values.find(*key) : check.values.end();
    if (found == check.values.end()) {
        found = key ? check.values.find("*") : check.values.end();
    }
    if (found == check.values.end()) {
        return {OutletState::unknown,
                fmt::format("its {} is {}, which is unknown", check.name, to_text(value))};
    }
    const std::string says = fmt::format("its {} is {}", check.name, printable(*key));
    const CheckMeaning& meaning = found->second;
    const auto state = meaning.becomes ? on_its_way(status, *meaning.becomes) : meaning.state;
    return {.state = state.value_or(OutletState::off),
            .detail = state ? says : "",
            .locked = meaning.locked ? says : ""};
}

/// Of several things said about one outlet the worst counts: "off" only when nothing speaks against
/// it.
int severity(OutletState state) {
    switch (state) {
    case OutletState::off:
        return 0;
    case OutletState::off_for_now:
        return 1;
    case OutletState::on:
        return 2;
    case OutletState::pending:
        return 3;
    case OutletState::unknown:
        return 4;
    case OutletState::error:
        return 5;
    }
    return 5;
}

/// What two objects say together. That something is about to change is no word on what is now.
OutletState joined(OutletState one, OutletState other) {
    const OutletState less = severity(one) < severity(other) ? one : other;
    const OutletState more = less == one ? other : one;
    return less == OutletState::off_for_now && more == OutletState::on ? OutletState::pending
                                                                       : more;
}

} // namespace

std::optional<std::string> canonical_identifier(const SnmpModel& model, std::string_view text) {
    const auto numbers = numbers_of(model, text);
    return numbers ? std::optional(shortest(model, *numbers)) : std::nullopt;
}

std::optional<Oid> row_of_identifier(const SnmpModel& model, std::string_view identifier) {
    auto numbers = numbers_of(model, identifier);
    if (!numbers || model.rows_are_read()) {
        return std::nullopt;
    }
    for (std::size_t i = 0; i < numbers->size(); ++i) {
        const std::uint32_t less = 1 - model.identifier[i].counts_from;
        if ((*numbers)[i] < less) {
            return std::nullopt;
        }
        (*numbers)[i] -= less;
    }
    return Oid(std::move(*numbers));
}

namespace {

/// Where the rows are counted.
const OidPattern& key_column(const SnmpModel& model) {
    return model.rows_from_columns() ? *model.identifier.back().column : model.status;
}

} // namespace

std::vector<Oid> identity_objects(const SnmpModel& model, const Oid& row) {
    std::vector<Oid> objects;
    for (const IdentifierPart& part : model.identifier) {
        const Oid object = part.column ? part.column->at(row) : Oid{};
        if (part.column && std::find(objects.begin(), objects.end(), object) == objects.end()) {
            objects.push_back(object);
        }
    }
    return objects;
}

std::vector<Oid> list_columns(const SnmpModel& model, bool named) {
    std::vector<Oid> columns;
    if (model.rows_from_columns()) {
        columns = identity_objects(model, {});
    } else {
        columns.push_back(model.status.column());
    }
    if (named && model.name) {
        columns.push_back(model.name->column());
    }
    return columns;
}

std::vector<OutletRow> outlets_of(const SnmpModel& model, std::span<const VarBind> bindings) {
    Columns values;
    for (const VarBind& binding : bindings) {
        values[binding.oid] = &binding.value;
    }
    std::map<Numbers, OutletRow> sorted;
    for (const VarBind& binding : bindings) {
        const auto row = key_column(model).row_of(binding.oid);
        const auto numbers = row ? identify(model, values, *row) : std::nullopt;
        if (!numbers) {
            continue;
        }
        const OutletRow found{{shortest(model, *numbers), name_at(model, values, *row)}, *row};
        const auto [place, inserted] = sorted.emplace(*numbers, found);
        place->second.ambiguous = !inserted;
    }
    std::vector<OutletRow> rows;
    rows.reserve(sorted.size());
    for (auto& [numbers, row] : sorted) {
        rows.push_back(std::move(row));
    }
    return rows;
}

Status check_guards(const SnmpModel& model, std::span<const VarBind> answers) {
    for (std::size_t i = 0; i < model.guards.size(); ++i) {
        const Guard& guard = model.guards[i];
        const auto* text = i < answers.size() && answers[i].oid == guard.object
                               ? std::get_if<std::string>(&answers[i].value)
                               : nullptr;
        if (text == nullptr) {
            return fail(
                ErrorKind::invalid_config,
                fmt::format(
                    "the device does not report its {}, which is needed to interpret its tables",
                    guard.name));
        }
        if ((text->find(guard.text) != std::string::npos) != guard.wanted) {
            return fail(
                ErrorKind::invalid_config,
                fmt::format("its {} is {}: the device belongs to another family; set model to auto",
                            guard.name, to_text(answers[i].value)));
        }
    }
    return {};
}

std::vector<Oid> state_objects(const SnmpModel& model, const Oid& row) {
    std::vector<Oid> objects{model.status.at(row)};
    for (const Check& check : model.checks) {
        objects.push_back(check.object.at(row));
    }
    return objects;
}

std::string enterprise_of(const SnmpValue& system) {
    // iso.org.dod.internet.private.enterprises and a vendor's number
    constexpr std::size_t enterprise_length = 7;
    const auto* identifier = std::get_if<Oid>(&system);
    if (identifier == nullptr || identifier->size() < enterprise_length) {
        return {};
    }
    const auto numbers = std::span(identifier->numbers()).first(enterprise_length);
    return fmt::format("{}", fmt::join(numbers, "."));
}

std::vector<const Model*> candidates(std::span<const Model> models, const Oid& system_identifier) {
    std::multimap<std::size_t, const Model*, std::greater<>> sorted;
    for (const Model& model : models) {
        std::size_t longest = 0;
        for (const Oid& prefix : model.snmp ? model.snmp->system_identifiers : std::vector<Oid>{}) {
            if (system_identifier.starts_with(prefix)) {
                longest = std::max(longest, prefix.size());
            }
        }
        if (longest > 0) {
            sorted.emplace(longest, &model);
        }
    }
    std::vector<const Model*> found;
    for (const auto& [length, model] : sorted) {
        found.push_back(model);
    }
    return found;
}

// What a device's answers say of an outlet.

OutletReading decode(const SnmpModel& model, std::span<const VarBind> answers) {
    if (answers.size() != model.checks.size() + 1) {
        return {OutletState::unknown, "the device's response is incomplete"};
    }
    OutletReading worst = decode_status(model, answers[0].value);
    for (std::size_t i = 0; i < model.checks.size(); ++i) {
        const OutletReading said = decode_check(model.checks[i], answers[i + 1].value, worst.state);
        if (const OutletState both = joined(worst.state, said.state); both != worst.state) {
            worst.state = both;
            worst.detail = said.detail;
        }
        if (worst.locked.empty()) {
            worst.locked = said.locked;
        }
    }
    return worst;
}

} // namespace twinsite::power
