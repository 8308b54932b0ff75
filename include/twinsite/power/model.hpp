// A family of PDUs as data: fencing/netpdu/models/*.json, read into these structs.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/power/http_model.hpp>
#include <twinsite/power/oid.hpp>
#include <twinsite/power/outlet.hpp>
#include <twinsite/power/snmp.hpp>

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::power {

/// Where one outlet's objects are: "1.3.6.1.4.1.1.{index}.0". {index} stands for the row's index,
/// {index+1} for its last number raised by one, {index+1,9+2} for the same up to 8 and raised by
/// two from 9 on; without any the index is the end.
class OidPattern {
public:
    static Result<OidPattern> parse(std::string_view text);

    [[nodiscard]] Oid at(const Oid& row) const;
    /// The row that OID belongs to, when it belongs to this pattern.
    [[nodiscard]] std::optional<Oid> row_of(const Oid& oid) const;
    /// The column to walk.
    [[nodiscard]] const Oid& column() const { return prefix_; }
    /// Each outlet has an object of its own instead of a row: there is no column to walk.
    [[nodiscard]] bool scalars() const { return !suffix_.empty(); }

private:
    struct Shift {
        std::uint32_t from; ///< the first index it is for
        std::int64_t by;
    };
    [[nodiscard]] std::int64_t shift_of(std::uint32_t index) const;

    Oid prefix_;
    Oid suffix_;
    std::vector<Shift> shifts_; ///< rising
};

/// One number of an outlet's identifier: from a column of its row, else from the row's index.
struct IdentifierPart {
    std::string name;
    std::optional<OidPattern> column{};
    /// Of a column with texts: which ones are outlets', and where the number is. "{n}" stands for
    /// it, "#" for any other.
    std::vector<std::string> texts{};
    std::optional<std::size_t> index{}; ///< where other parts have columns: which number of the row
    std::optional<std::uint32_t> default_value{}; ///< may be left out, in front
    std::uint32_t counts_from = 1;                ///< 0: index 0 is outlet 1
    bool optional = false; ///< some devices' index lacks it; only with a default value
};

/// What a value of a check says.
struct CheckMeaning {
    std::optional<OutletState> state{};   ///< nullopt: nothing against the status
    bool locked = false;                  ///< the outlet cannot be switched
    std::optional<OutletState> becomes{}; ///< on or off: what the device is about to make it
};

/// An object that can overrule the status: a pending command, a failed relay, a second opinion.
struct Check {
    std::string name; ///< for messages
    OidPattern object;
    /// A value that is not listed is unknown, unless "*" is.
    std::map<std::string, CheckMeaning, std::less<>> values;
    bool optional = false; ///< older devices lack the object
    /// The value is a set of bits (BITS of a MIB): the one that counts, "0" or "1".
    std::optional<unsigned> bit{};
};

/// An object of the whole device that tells it from another family with the same tables.
struct Guard {
    std::string name; ///< for messages
    Oid object;
    std::string text;
    bool wanted = true; ///< the object's value contains TEXT; false: it must not
};

struct SnmpCommand {
    OidPattern object;
    SnmpValue value;
    SnmpNumber number = SnmpNumber::integer;
};

struct SnmpModel {
    std::vector<Oid> system_identifiers; ///< prefixes of sysObjectID; the longest match wins
    std::vector<Guard> guards;
    std::vector<IdentifierPart> identifier;
    std::optional<OidPattern> name;
    OidPattern status;
    std::map<std::string, OutletState, std::less<>> status_values;
    std::set<std::string, std::less<>> locked_values; ///< of the status: cannot be switched
    std::vector<Check> checks;
    std::map<OutletCommand, SnmpCommand> commands;
    /// Has to be written before each command: the device takes none otherwise.
    std::optional<SnmpCommand> unlock;
    /// A write that switches nothing: proves write access.
    std::optional<SnmpCommand> no_operation;

    /// Rows are found by reading columns, not by computing them from the identifier.
    [[nodiscard]] bool rows_from_columns() const { return identifier.back().column.has_value(); }
    /// Rows can only be found by reading the table.
    [[nodiscard]] bool rows_are_read() const {
        return rows_from_columns() || identifier.front().optional;
    }
};

struct Model {
    std::string name;
    std::string family; ///< the file's name: that of the model, or of several products
    std::string title;
    std::string vendor;
    std::string devices;           ///< as people know them
    std::string verified_against;  ///< mib, recording or device
    std::string source;            ///< the MIB or manual the data is from
    std::optional<SnmpModel> snmp; ///< exactly one of these two
    std::optional<HttpModel> http;
};

/// JSON (comments allowed) into its model, or into one for each of its products: "{product}" stands
/// for their "product" then, and what else they say replaces what the file says. Errors
/// invalid_config with the JSON path.
Result<std::vector<Model>> parse_models(std::string_view json);

struct LoadedModels {
    std::vector<Model> models;
    std::vector<std::string> rejected; ///< files left out, each with its reason
};

/// All *.json of FOLDER, by name. One broken file must not take the others away on the night they
/// are needed. With MENTIONING only those whose text has it: reading all is half of a status's CPU.
/// Error not_installed: there is no model at all.
Result<LoadedModels> load_models(const std::filesystem::path& folder,
                                 std::string_view mentioning = {});
/// The model called NAME. Error invalid_config that suggests a similar name.
Result<Model> load_model(const std::filesystem::path& folder, std::string_view name);

} // namespace twinsite::power
