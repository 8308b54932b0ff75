#include "lib/vmware/spreadsheet.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/vmware/rvtools.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::vmware {

namespace {

using Cells = std::vector<std::string>;

std::string folded_word(std::string_view text) {
    return join(split(to_lower(text), " \t\n_-()\u00a0"), "");
}

/// Older versions write MB for MiB, and -DBColumnNames writes vInfoVMName for VM.
std::string column_key(std::string_view title) {
    std::string key = folded_word(title);
    key.erase(0, key.starts_with("vinfo") ? 5 : 0);
    for (const std::string_view suffix : {"mib", "mb", "name"}) {
        key.resize(key.size() - (key.ends_with(suffix) ? suffix.size() : 0));
    }
    return key;
}

struct VinfoSheet {
    CsvReader reader; ///< after the header
    Cells keys;
};

/// The header decides the separator. Titles or a "sep=" line may precede it.
Result<VinfoSheet> find_vinfo_header(std::string_view text) {
    constexpr std::size_t last_header_line = 100;
    const Cells required{"VM", "Powerstate", "CPUs", "Memory"};
    Cells fewest_missing = required;
    for (const char separator : {',', ';', '\t', '|'}) {
        for (CsvReader reader(text, separator);
             !reader.at_end() && reader.line() <= last_header_line;) {
            Cells keys = reader.next_row().value_or(Cells());
            std::ranges::transform(keys, keys.begin(), column_key);
            Cells missing = required;
            std::erase_if(missing, [&](const std::string& title) {
                return std::ranges::count(keys, column_key(title)) > 0;
            });
            if (missing.empty()) {
                return VinfoSheet{reader, std::move(keys)};
            }
            if (missing.size() < fewest_missing.size()) {
                fewest_missing = std::move(missing);
            }
        }
    }
    return fail(ErrorKind::invalid_config,
                fmt::format("missing columns: {}; save the vInfo sheet as CSV, with its header row",
                            join(fewest_missing, ", ")));
}

struct VinfoRow {
    const Cells& keys;
    Cells cells;
    std::size_t line = 0;

    [[nodiscard]] std::size_t column(std::string_view title) const {
        return static_cast<std::size_t>(std::ranges::find(keys, column_key(title)) - keys.begin());
    }

    [[nodiscard]] std::string text(std::string_view title) const {
        const std::size_t at = column(title);
        return at < std::min(keys.size(), cells.size()) ? one_line(cells[at], 255) : "";
    }

    [[nodiscard]] tl::unexpected<Error> invalid(std::string_view title,
                                                std::string_view expected) const {
        return fail(ErrorKind::invalid_config, fmt::format("line {}: {} is \"{}\"; expected {}",
                                                           line, title, text(title), expected));
    }

    [[nodiscard]] Result<std::int64_t> integer(std::string_view title, std::int64_t low,
                                               std::int64_t high) const {
        const auto number = cell_number(text(title));
        if (!number || number->has_fraction || number->whole < low || number->whole > high) {
            return invalid(title, fmt::format("a whole number from {} to {}", low, high));
        }
        return number->whole;
    }

    [[nodiscard]] Result<bool> is_template() const {
        for (const char* title : {"Template", "SRM Placeholder"}) {
            const auto set = cell_boolean(text(title));
            if (!set) {
                return invalid(title, "True or False (check --rvtools-encoding)");
            }
            if (*set) {
                return true;
            }
        }
        return false;
    }

    /// Blank rows, notes, totals and repeated headers are not.
    [[nodiscard]] bool is_vm() const {
        if (const std::string state = text("Powerstate"); !state.empty()) {
            return column_key(state) != "powerstate";
        }
        return !text("Template").empty() || !text("Host").empty() ||
               std::ranges::any_of(cells, [](const auto& cell) { return cell == "poweredOn"; });
    }

    /// An unquoted separator, as in 4,096, shifts all later cells.
    [[nodiscard]] Status check_width() const {
        const auto last_read = std::max({column("CPUs"), column("Memory"), column("VM")});
        const bool trailing_separator = cells.size() == keys.size() + 1 && cells.back().empty();
        if (cells.size() <= last_read || (cells.size() > keys.size() && !trailing_separator)) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("line {} has {} cells, but the header has {}; export the "
                                    "workbook and save its vInfo sheet as CSV",
                                    line, cells.size(), keys.size()));
        }
        return {};
    }
};

Result<InventoryVm> vm_in_row(const VinfoRow& row) {
    constexpr std::int64_t most_mib = std::int64_t{1} << 32;
    TRY(row.check_width());
    const std::string state = folded_word(row.text("Powerstate"));
    if (state != "poweredon" && state != "poweredoff" && state != "suspended") {
        return row.invalid("Powerstate", "poweredOn, poweredOff or suspended");
    }
    InventoryVm vm{row.text("VM"), state == "poweredon", row.is_template()};
    if (vm.name.empty()) {
        return row.invalid("VM", "a name");
    }
    // vCenter knows no hardware of an orphaned VM.
    if (vm.running || !row.text("Memory").empty()) {
        vm.cpus = TRY(row.integer("CPUs", vm.running ? 1 : 0, 999));
        vm.memory_mib = TRY(row.integer("Memory", vm.running ? 4 : 0, most_mib));
    }
    if (const std::string cell = row.text("Provisioned MiB"); !cell.empty()) {
        const auto size = cell_number(cell);
        if (!size || size->whole > most_mib) {
            return row.invalid("Provisioned MiB", "a number");
        }
        vm.disk_mib = size->whole;
    }
    vm.locations = {row.text("Host"), row.text("Cluster"), row.text("Datacenter")};
    return vm;
}

} // namespace

Result<std::vector<InventoryVm>> parse_vinfo(std::string_view bytes, const std::string& encoding) {
    if (bytes.starts_with("PK\x03\x04") || bytes.starts_with("\xd0\xcf\x11\xe0")) {
        return fail(ErrorKind::invalid_config,
                    "this is a workbook or an archive; save the vInfo sheet as CSV");
    }
    const std::string text = TRY(to_utf8(bytes, encoding));
    VinfoSheet sheet = TRY(find_vinfo_header(text));
    std::vector<InventoryVm> vms;
    while (!sheet.reader.at_end()) {
        VinfoRow row{sheet.keys, {}, sheet.reader.line()};
        row.cells = TRY(sheet.reader.next_row());
        if (row.is_vm()) {
            vms.push_back(TRY(vm_in_row(row)));
        }
    }
    if (vms.empty()) {
        return fail(ErrorKind::invalid_config, "it lists no VMs");
    }
    return vms;
}

} // namespace twinsite::vmware
