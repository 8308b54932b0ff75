#include "lib/vmware/workbook.hpp"

#include "lib/vmware/spreadsheet.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/xml/zipped_xml.hpp>

#include <fmt/format.h>

#include <charconv>
#include <cmath>
#include <filesystem>

namespace twinsite::vmware {

namespace {

using xml::XmlEvent;
using xml::ZipArchive;

constexpr std::size_t longest_cell = 255;
constexpr std::size_t most_shared_strings = std::size_t{1} << 22;
constexpr std::size_t most_shared_bytes = std::size_t{64} << 20;

tl::unexpected<Error> damaged_workbook(const std::string& problem) {
    return fail(ErrorKind::invalid_config, problem + "; export the workbook again");
}

/// The part that OWNER refers to by this ID or, without one, by a type that ends in /TYPE.
Result<std::string> related_part(const ZipArchive& archive, const std::filesystem::path& owner,
                                 std::string_view id, std::string_view type = {}) {
    std::string part;
    const auto look = [&](const XmlEvent& event) {
        if (event.opens("Relationship") &&
            (id.empty() ? event.attribute("Type").ends_with(fmt::format("/{}", type))
                        : event.attribute("Id") == id)) {
            part = (owner.parent_path() / event.attribute("Target"))
                       .lexically_normal()
                       .relative_path();
        }
        return Status();
    };
    TRY(archive.read_xml(owner.parent_path() / "_rels" / (owner.filename().string() + ".rels"),
                         look));
    return part;
}

/// The text of a string or a cell, without its formula and its phonetic reading.
class CellText {
public:
    void take(const XmlEvent& event) {
        if (event.opens("rPh") || event.closes("rPh")) {
            phonetic_ = event.opens("rPh");
        } else if (event.opens("t") || event.opens("v")) {
            inside_ = !phonetic_;
        } else if (event.closes("t") || event.closes("v")) {
            inside_ = false;
        } else if (inside_) {
            text_ += event.text().substr(0, longest_cell - text_.size());
        }
    }
    std::string release() { return std::exchange(text_, {}); }

private:
    std::string text_;
    bool inside_ = false;
    bool phonetic_ = false;
};

class SharedStrings {
public:
    Status read(const ZipArchive& archive, const std::string& part) {
        CellText text;
        return archive.read_xml(part, [&](const XmlEvent& event) -> Status {
            text.take(event);
            if (event.closes("si")) {
                all_ += text.release();
                ends_.push_back(static_cast<std::uint32_t>(all_.size()));
            }
            return ends_.size() <= most_shared_strings && all_.size() <= most_shared_bytes
                       ? Status()
                       : fail(ErrorKind::invalid_config,
                              "the workbook has too much text; save the vInfo sheet as CSV");
        });
    }

    [[nodiscard]] Result<std::string> at(std::string_view number) const {
        const auto index = parse_integer(trim(number), 0, std::ssize(ends_) - 2);
        if (!index) {
            return damaged_workbook("a cell refers to a string that is missing");
        }
        const auto begin = ends_.begin() + *index;
        return all_.substr(begin[0], begin[1] - begin[0]);
    }

private:
    std::string all_;
    std::vector<std::uint32_t> ends_{0};
};

/// In a form that cell_number() cannot take for groups of thousands.
std::string plain_number(const std::string& text) {
    double value = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (error != std::errc() || end != text.data() + text.size() || std::abs(value) > 1e15) {
        return text;
    }
    return value == std::floor(value) ? fmt::format("{:.0f}", value) : fmt::format("{:.4f}", value);
}

class SheetReader {
public:
    SheetReader(const SharedStrings& strings, const VisitRow& visit)
        : strings_(strings)
        , visit_(visit) {}

    Status take(const XmlEvent& event) {
        text_.take(event);
        if (event.opens("row")) {
            const auto stated = parse_integer(event.attribute("r"), 1, INT32_MAX);
            row_ = std::max(row_ + 1, static_cast<std::size_t>(stated.value_or(0)));
            column_ = 0;
        } else if (event.opens("c")) {
            type_ = event.attribute("t");
            column_ = column_of(event.attribute("r"), column_ + 1);
        } else if (event.closes("c")) {
            TRY(end_cell());
        } else if (event.closes("row") && !cells_.empty()) {
            TRY(visit_(row_, std::exchange(cells_, {})));
        }
        return row_ <= most_rows && column_ <= most_columns
                   ? Status()
                   : damaged_workbook("the sheet has more rows or columns than Excel allows");
    }

private:
    /// 28 for "AB7".
    static std::size_t column_of(std::string_view place, std::size_t otherwise) {
        std::size_t column = 0;
        for (const char letter : to_lower(place.substr(0, 4))) {
            if (letter >= 'a' && letter <= 'z') {
                column = column * 26 + static_cast<std::size_t>(letter - 'a') + 1;
            }
        }
        return column == 0 ? otherwise : column;
    }

    Status end_cell() {
        std::string text = text_.release();
        if (text.empty() || column_ == 0) {
            return {};
        }
        if (type_ == "s") {
            text = TRY(strings_.at(text));
        } else if (type_.empty() || type_ == "n") {
            text = plain_number(text);
        }
        cells_.resize(std::max(cells_.size(), column_));
        cells_[column_ - 1] = trim(text);
        return {};
    }

    const SharedStrings& strings_;
    const VisitRow& visit_;
    CellText text_;
    std::string type_;
    std::size_t row_ = 0;
    std::size_t column_ = 0;
    std::vector<std::string> cells_;
};

} // namespace

Status read_workbook(std::string_view bytes, std::string_view suffix, const VisitRow& visit) {
    const ZipArchive archive = TRY(ZipArchive::open(bytes));
    const std::string book = TRY(related_part(archive, "", "", "officeDocument"));
    std::string sheet;
    bool is_wanted = false;
    TRY(archive.read_xml(book, [&](const XmlEvent& event) {
        if (event.opens("sheet") && !is_wanted) {
            is_wanted = to_lower(trim(event.attribute("name"))).ends_with(suffix);
            sheet = is_wanted || sheet.empty() ? event.attribute("id") : sheet;
        }
        return Status();
    }));
    if (sheet.empty()) {
        return damaged_workbook("it has no sheet");
    }
    SharedStrings strings;
    const std::string shared = TRY(related_part(archive, book, "", "sharedStrings"));
    TRY(shared.empty() ? Status() : strings.read(archive, shared));
    SheetReader reader(strings, visit);
    const std::string part = TRY(related_part(archive, book, sheet));
    return archive.read_xml(part, std::bind_front(&SheetReader::take, &reader));
}

} // namespace twinsite::vmware
