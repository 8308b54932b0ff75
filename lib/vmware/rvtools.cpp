#include "lib/vmware/spreadsheet.hpp"
#include "lib/vmware/workbook.hpp"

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

constexpr std::size_t last_header_line = 100;
/// No title is longer, and a cell may be as long as its file.
constexpr std::size_t longest_title = 255;

class VinfoHeader {
public:
    VinfoHeader() = default;
    explicit VinfoHeader(const Cells& titles)
        : width_(titles.size()) {
        for (std::size_t i = 0; i < titles.size(); ++i) {
            columns_.emplace(column_key(titles[i].substr(0, longest_title)), i);
        }
    }

    [[nodiscard]] std::size_t width() const { return width_; }
    /// width() if there is none.
    [[nodiscard]] std::size_t column(std::string_view title) const {
        const auto found = columns_.find(column_key(title));
        return found == columns_.end() ? width_ : found->second;
    }
    [[nodiscard]] Cells missing() const {
        Cells titles{"VM", "Powerstate", "CPUs", "Memory"};
        std::erase_if(titles, [&](const std::string& title) { return column(title) < width_; });
        return titles;
    }
    /// Becomes the header TITLES if that is more complete. Returns whether it is complete then.
    bool improve(const Cells& titles) {
        if (VinfoHeader other(titles); other.missing().size() < missing().size()) {
            *this = std::move(other);
        }
        return missing().empty();
    }
    [[nodiscard]] tl::unexpected<Error> incomplete() const {
        return fail(
            ErrorKind::invalid_config,
            fmt::format("missing columns: {}; save the vInfo sheet as CSV, with its header row",
                        join(missing(), ", ")));
    }

private:
    std::size_t width_ = 0;
    std::map<std::string, std::size_t> columns_;
};

/// The header decides the separator. Titles or a "sep=" line may precede it. Returns the rest.
Result<CsvReader> find_vinfo_header(std::string_view text, VinfoHeader& header) {
    for (const char separator : {',', ';', '\t', '|'}) {
        for (CsvReader reader(text, separator);
             !reader.at_end() && reader.line() <= last_header_line;) {
            if (header.improve(reader.next_row().value_or(Cells()))) {
                return reader;
            }
        }
    }
    return header.incomplete();
}

struct VinfoRow {
    const VinfoHeader& header;
    Cells cells;
    std::size_t line = 0;

    [[nodiscard]] std::string text(std::string_view title) const {
        const std::size_t at = header.column(title);
        return at < std::min(header.width(), cells.size()) ? one_line(cells[at], 255) : "";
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
        const auto last_read =
            std::max({header.column("CPUs"), header.column("Memory"), header.column("VM")});
        const bool trailing_separator = cells.size() == header.width() + 1 && cells.back().empty();
        if (cells.size() <= last_read || (cells.size() > header.width() && !trailing_separator)) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("line {} has {} cells, but the header has {}; export the "
                                    "workbook and save its vInfo sheet as CSV",
                                    line, cells.size(), header.width()));
        }
        return {};
    }
};

Result<InventoryVm> vm_in_row(const VinfoRow& row) {
    constexpr std::int64_t most_mib = std::int64_t{1} << 32;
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

Status add_vinfo_row(std::vector<InventoryVm>& vms, const VinfoRow& row) {
    constexpr std::size_t most_vms = 100000;
    vms.push_back(TRY(vm_in_row(row)));
    return vms.size() <= most_vms ? Status()
                                  : fail(ErrorKind::invalid_config,
                                         fmt::format("it lists more than {} VMs", most_vms));
}

Status read_vinfo_text(std::vector<InventoryVm>& vms, std::string_view text) {
    VinfoHeader header;
    CsvReader reader = TRY(find_vinfo_header(text, header));
    while (!reader.at_end()) {
        VinfoRow row{header, {}, reader.line()};
        if (row.line > most_rows) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("it has more than {} lines", most_rows));
        }
        row.cells = TRY(reader.next_row());
        if (row.is_vm()) {
            TRY(row.check_width());
            TRY(add_vinfo_row(vms, row));
        }
    }
    return {};
}

Status read_vinfo_workbook(std::vector<InventoryVm>& vms, std::string_view bytes) {
    VinfoHeader header;
    bool has_header = false;
    TRY(read_workbook(bytes, "vinfo", [&](std::size_t line, Cells cells) -> Status {
        if (!has_header) {
            has_header = header.improve(cells);
            return has_header || line < last_header_line ? Status() : header.incomplete();
        }
        const VinfoRow row{header, std::move(cells), line};
        return row.is_vm() ? add_vinfo_row(vms, row) : Status();
    }));
    return has_header ? Status() : header.incomplete();
}

} // namespace

Result<std::vector<InventoryVm>> parse_vinfo(std::string_view bytes, const std::string& encoding) {
    if (bytes.starts_with("\xd0\xcf\x11\xe0")) {
        return fail(ErrorKind::invalid_config,
                    "this is an XLS workbook, or has a password; save it as "
                    "XLSX without one, or save the vInfo sheet as CSV");
    }
    std::vector<InventoryVm> vms;
    TRY(bytes.starts_with("PK\x03\x04")
            ? read_vinfo_workbook(vms, bytes)
            : to_utf8(bytes, encoding).and_then([&](const std::string& text) {
                  return read_vinfo_text(vms, text);
              }));
    if (vms.empty()) {
        return fail(ErrorKind::invalid_config, "it lists no VMs");
    }
    return vms;
}

} // namespace twinsite::vmware
