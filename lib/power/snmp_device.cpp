#include <twinsite/base/text.hpp>
#include <twinsite/power/device.hpp>
#include <twinsite/power/snmp.hpp>
#include <twinsite/power/snmp_model.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <set>
#include <utility>

namespace twinsite::power {

namespace {

/// Of families whose outlets have objects of their own: how many are looked for at once.
constexpr std::uint32_t scalar_batch = 24;
constexpr std::uint32_t most_scalars = 128;
/// From how many outlets on it pays to ask first which columns the device has.
constexpr std::size_t many = 4;

class SnmpDevice final : public PowerDevice {
public:
    SnmpDevice(SnmpModel model, std::unique_ptr<SnmpClient> client)
        : model_(std::move(model))
        , client_(std::move(client)) {}

    [[nodiscard]] std::optional<std::string> canonical(std::string_view text) const override {
        return canonical_identifier(model_, text);
    }

    Result<std::vector<Outlet>> list(const Deadline& deadline) override {
        TRY(load_rows(true, deadline));
        std::vector<Outlet> outlets;
        for (const OutletRow& row : *rows_) {
            outlets.push_back(row.outlet);
        }
        return outlets;
    }

    Result<std::vector<OutletReading>> read(std::span<const std::string> identifiers,
                                            const Deadline& deadline) override {
        TRY(find_rows(deadline));
        TRY(forget_absent_checks(identifiers.size(), deadline));
        std::vector<Oid> objects;
        for (const Guard& guard : model_.guards) {
            objects.push_back(guard.object);
        }
        for (const std::string& identifier : identifiers) {
            if (const auto row = row_of(identifier)) {
                for (const auto& wanted :
                     {state_objects(model_, *row), identity_objects(model_, *row)}) {
                    objects.insert(objects.end(), wanted.begin(), wanted.end());
                }
            }
        }
        const auto answers = TRY(client_->get(objects, deadline));
        std::span<const VarBind> rest(answers);
        TRY(check_guards(model_, rest.first(model_.guards.size())));
        rest = rest.subspan(model_.guards.size());
        std::vector<OutletReading> readings;
        const std::size_t each = model_.checks.size() + 1;
        bool moved = false;
        for (const std::string& identifier : identifiers) {
            const auto row = row_of(identifier);
            if (!row) {
                readings.push_back({OutletState::unknown, why_no_row(identifier)});
                moved = true; // or it was not there yet
                continue;
            }
            const std::size_t names = identity_objects(model_, *row).size();
            const bool same = names == 0 || is_still(identifier, rest.subspan(each, names));
            readings.push_back(
                same ? listen(rest.first(each))
                     : OutletReading{OutletState::unknown, "the device has changed its table"});
            moved = moved || !same;
            rest = rest.subspan(each + names);
        }
        if (moved) {
            rows_.reset(); // to be looked for anew
        }
        return readings;
    }

    Status command(const std::string& identifier, OutletCommand command,
                   const Deadline& deadline) override {
        const auto found = model_.commands.find(command);
        if (found == model_.commands.end()) {
            return fail(
                ErrorKind::invalid_config,
                fmt::format("this PDU family has no verifiable {} command: remove method=cycle",
                            to_string(command)));
        }
        return send(identifier, found->second, deadline);
    }

    Status command_together(std::span<const std::string> identifiers, OutletCommand command,
                            const Deadline& deadline) override {
        const auto found = model_.commands.find(command);
        if (found == model_.commands.end() || model_.unlock) {
            return PowerDevice::command_together(identifiers, command, deadline);
        }
        TRY(find_rows(deadline));
        std::vector<VarBind> bindings;
        for (const std::string& identifier : identifiers) {
            const auto row = row_of(identifier);
            if (!row) {
                return fail(ErrorKind::not_found, why_no_row(identifier));
            }
            const SnmpCommand& how = found->second;
            bindings.push_back({how.object.at(*row), how.value, how.number});
        }
        return client_->set(bindings, deadline);
    }

    Result<WriteProof> prove_write(const std::string& identifier,
                                   const Deadline& deadline) override {
        if (!model_.no_operation) {
            return WriteProof::impossible;
        }
        return send(identifier, *model_.no_operation, deadline).map([] {
            return WriteProof::proven;
        });
    }

private:
    /// The rows of a table that shrinks move up: another outlet's "off" must not count.
    [[nodiscard]] bool is_still(const std::string& identifier,
                                std::span<const VarBind> names) const {
        const auto outlets = outlets_of(model_, names);
        return outlets.size() == 1 && outlets.front().outlet.identifier == identifier;
    }

    /// What spoke against "off" once and is silent now has not changed its mind: the device may be
    /// making its tables anew.
    OutletReading listen(std::span<const VarBind> answers) {
        OutletReading reading = decode(model_, answers);
        for (std::size_t i = 1; i < answers.size(); ++i) {
            if (!std::holds_alternative<Missing>(answers[i].value)) {
                told_.insert(answers[i].oid);
            } else if (reading.state == OutletState::off && told_.contains(answers[i].oid)) {
                reading.state = OutletState::unknown;
                reading.detail =
                    fmt::format("the device no longer reports its {}", model_.checks[i - 1].name);
            }
        }
        return reading;
    }

    /// NAMED: with the outlets' names, which only a list needs.
    Status load_rows(bool named, const Deadline& deadline) {
        if (rows_ && (named_ || !named)) {
            return {};
        }
        const auto bindings =
            TRY(model_.status.scalars()
                    ? read_scalars(deadline)
                    : read_columns(*client_, list_columns(model_, named), deadline));
        auto outlets = outlets_of(model_, bindings);
        if (outlets.empty()) {
            return fail(ErrorKind::protocol,
                        "the device reports no outlets: it is not a switched PDU of this family");
        }
        rows_ = std::move(outlets);
        named_ = named;
        return {};
    }

    /// Outlets with an object of their own, and their names. Asked for as what follows their place:
    /// version 1 refuses a question about one that does not exist.
    Result<std::vector<VarBind>> read_scalars(const Deadline& deadline) {
        std::vector<VarBind> found;
        std::vector<Oid> names;
        for (std::uint32_t first = 1; first < most_scalars; first += scalar_batch) {
            std::vector<Oid> places;
            for (std::uint32_t outlet = first; outlet < first + scalar_batch; ++outlet) {
                places.push_back(model_.status.at(Oid({outlet})));
                places.back() = places.back().first(model_.status.column().size() + 1);
            }
            auto answers = client_->next(places, deadline);
            if (!answers) {
                return answers;
            }
            const std::size_t before = found.size();
            for (std::uint32_t i = 0; i < scalar_batch; ++i) {
                const Oid row({first + i});
                if ((*answers)[i].oid == model_.status.at(row)) {
                    found.push_back((*answers)[i]);
                    if (model_.name) {
                        names.push_back(model_.name->at(row));
                    }
                }
            }
            if (found.size() == before) {
                break;
            }
        }
        auto named = client_->get(names, deadline);
        if (!named) {
            return named;
        }
        found.insert(found.end(), named->begin(), named->end());
        return found;
    }

    /// What row_of() needs to know.
    Status find_rows(const Deadline& deadline) {
        return model_.rows_are_read() ? load_rows(false, deadline) : Status{};
    }

    /// After find_rows(). nullopt: the device has no such outlet, or several.
    [[nodiscard]] std::optional<Oid> row_of(const std::string& identifier) const {
        if (!model_.rows_are_read()) {
            return row_of_identifier(model_, identifier);
        }
        const OutletRow* row = listed(identifier);
        return row == nullptr || row->ambiguous ? std::nullopt : std::optional(row->row);
    }

    [[nodiscard]] const OutletRow* listed(const std::string& identifier) const {
        if (!rows_) {
            return nullptr;
        }
        const auto found = std::find_if(rows_->begin(), rows_->end(), [&](const OutletRow& row) {
            return row.outlet.identifier == identifier;
        });
        return found == rows_->end() ? nullptr : &*found;
    }

    [[nodiscard]] std::string why_no_row(const std::string& identifier) const {
        return listed(identifier) == nullptr
                   ? "the device has no such outlet"
                   : "two rows of the device's table have this outlet number";
    }

    /// SNMP version 1 costs a question for each absent object: a column that the device lacks is
    /// asked for once, not for every outlet.
    Status forget_absent_checks(std::size_t outlets, const Deadline& deadline) {
        if (outlets < many || std::exchange(checks_known_, true)) {
            return {};
        }
        std::vector<Oid> columns;
        for (const Check& check : model_.checks) {
            if (check.optional) {
                columns.push_back(check.object.column());
            }
        }
        const auto answers = TRY(client_->next(columns, deadline));
        std::size_t at = 0;
        std::erase_if(model_.checks, [&](const Check& check) {
            if (!check.optional) {
                return false;
            }
            const VarBind& first = answers[at++];
            return std::holds_alternative<Missing>(first.value) ||
                   !first.oid.starts_with(check.object.column());
        });
        return {};
    }

    Status send(const std::string& identifier, const SnmpCommand& command,
                const Deadline& deadline) {
        TRY(find_rows(deadline));
        const auto row = row_of(identifier);
        if (!row) {
            return fail(ErrorKind::not_found, why_no_row(identifier));
        }
        if (model_.unlock) {
            TRY(write(*model_.unlock, *row, deadline));
        }
        return write(command, *row, deadline);
    }

    Status write(const SnmpCommand& command, const Oid& row, const Deadline& deadline) {
        VarBind binding{command.object.at(row), command.value, command.number};
        auto sent = client_->set({&binding, 1}, deadline);
        if (sent || sent.error().kind != ErrorKind::conflict) {
            return sent;
        }
        // Firmware that has another type of number there than the MIB says takes only that one.
        const auto now = client_->get({&binding.oid, 1}, deadline);
        if (!now || !std::holds_alternative<std::int64_t>(now->front().value) ||
            now->front().number == binding.number) {
            return sent;
        }
        binding.number = now->front().number;
        return client_->set({&binding, 1}, deadline);
    }

    SnmpModel model_;
    std::unique_ptr<SnmpClient> client_;
    std::optional<std::vector<OutletRow>> rows_;
    bool named_ = false; ///< rows_ have their names
    bool checks_known_ = false;
    std::set<Oid> told_; ///< objects of checks that the device had
};

/// No PDU has more outlets than that; a device that keeps talking is broken or hostile.
constexpr std::size_t longest_column = 4096;
/// Objects in one question: 24 outlets, what lies before them, and the end of the table.
constexpr std::size_t batch = 26;

/// Where the walk of one column has come to.
class Column {
public:
    explicit Column(Oid base)
        : base_(std::move(base))
        , at_(base_) {}

    [[nodiscard]] bool over() const { return over_; }

    /// What to ask for next. Rows are mostly numbered without gaps: while the answer to the last
    /// row is the next one, that of the next one can be asked for in the same question.
    [[nodiscard]] std::vector<Oid> probes(std::size_t count) const {
        std::vector<Oid> all{at_};
        std::vector<std::uint32_t> numbers = at_.numbers();
        if (at_ == base_) {
            numbers.push_back(0); // the first row is 0 or 1
            all.emplace_back(numbers);
        }
        while (all.size() < count && numbers.back() < std::numeric_limits<std::uint32_t>::max()) {
            ++numbers.back();
            all.emplace_back(numbers);
        }
        return all;
    }

    /// ANSWERS to probes(). What lies behind a gap that no answer covers is asked for again.
    Status take(std::span<const Oid> probes, std::span<const VarBind> answers,
                std::map<Oid, VarBind>& rows) {
        for (std::size_t i = 0; i < probes.size() && probes[i] <= at_; ++i) {
            const VarBind& answer = answers[i];
            if (std::holds_alternative<Missing>(answer.value) || !answer.oid.starts_with(base_)) {
                over_ = true;
                return {};
            }
            if (answer.oid <= probes[i] || ++count_ > longest_column) {
                return fail(ErrorKind::protocol,
                            fmt::format("the table at {} is too long", base_.text()));
            }
            at_ = std::max(at_, answer.oid);
            rows.insert_or_assign(answer.oid, answer);
        }
        return {};
    }

private:
    Oid base_;
    Oid at_; ///< everything up to here is known
    std::size_t count_ = 0;
    bool over_ = false;
};

} // namespace

std::unique_ptr<PowerDevice> make_snmp_device(SnmpModel model, std::unique_ptr<SnmpClient> client) {
    return std::make_unique<SnmpDevice>(std::move(model), std::move(client));
}

// Reading a table with few questions, also from devices that know no GETBULK (SNMP version 1).

Result<std::vector<VarBind>> read_columns(SnmpClient& client, std::span<const Oid> columns,
                                          const Deadline& deadline) {
    std::vector<Column> open(columns.begin(), columns.end());
    std::map<Oid, VarBind> rows;
    while (!open.empty()) {
        std::vector<std::vector<Oid>> probes;
        std::vector<Oid> question;
        for (const Column& column : open) {
            probes.push_back(column.probes(std::max<std::size_t>(batch / open.size(), 1)));
            question.insert(question.end(), probes.back().begin(), probes.back().end());
        }
        const auto answers = TRY(client.next(question, deadline));
        std::span<const VarBind> rest(answers);
        for (std::size_t i = 0; i < open.size(); ++i) {
            TRY(open[i].take(probes[i], rest.first(probes[i].size()), rows));
            rest = rest.subspan(probes[i].size());
        }
        std::erase_if(open, [](const Column& column) { return column.over(); });
    }
    std::vector<VarBind> all;
    all.reserve(rows.size());
    for (auto& [oid, row] : rows) {
        all.push_back(std::move(row));
    }
    return all;
}

} // namespace twinsite::power
