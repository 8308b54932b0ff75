#include "lib/vmware/spreadsheet.hpp"

#include <twinsite/base/input_text.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <iconv.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

namespace twinsite::vmware {

namespace {

constexpr std::string_view decimal_digits = "0123456789";

/// LENIENT: an invalid byte becomes '?'.
Result<std::string> recode(std::string_view bytes, const std::string& encoding, bool lenient) {
    std::string input(bytes);
    std::string output;
    iconv_t converter = ::iconv_open("UTF-8", encoding.c_str());
    if (reinterpret_cast<std::intptr_t>(converter) == -1) {
        return fail(
            ErrorKind::invalid_config,
            fmt::format(R"(unknown encoding "{}"; see "iconv --list")", printable(encoding)));
    }
    output.reserve(input.size());
    char* from = input.data();
    std::size_t left = input.size();
    // Returns whether it has stopped only because the buffer is full. Null flushes the state.
    const auto convert = [&](char** source) {
        std::array<char, 65536> buffer; // NOLINT(*-member-init): iconv fills it
        char* to = buffer.data();
        std::size_t room = buffer.size();
        const bool failed = ::iconv(converter, source, &left, &to, &room) == SIZE_MAX;
        output.append(buffer.data(), to);
        return failed && errno == E2BIG;
    };
    while (left > 0) {
        if (!convert(&from) && left > 0 && (!lenient || std::exchange(*from, '?') == '?')) {
            break;
        }
    }
    convert(nullptr);
    ::iconv_close(converter);
    if (left > 0) {
        return fail(
            ErrorKind::invalid_config,
            fmt::format("byte {} is not valid {}", input.size() - left + 1, printable(encoding)));
    }
    std::size_t start = 0;
    while (std::string_view(output).substr(start).starts_with(byte_order_mark)) {
        start += byte_order_mark.size();
    }
    output.erase(0, start);
    return output;
}

/// Recognizes a byte order mark, or the zero bytes of an ASCII character.
std::string wide_encoding(std::string_view bytes) {
    if (bytes.size() < 4) {
        return {};
    }
    if (bytes[0] == 0 && bytes[1] == 0) {
        return "UTF-32BE";
    }
    if (bytes.starts_with("\xff\xfe") || bytes[1] == 0) {
        return bytes[2] == 0 && bytes[3] == 0 ? "UTF-32LE" : "UTF-16LE";
    }
    return bytes.starts_with("\xfe\xff") || bytes[0] == 0 ? "UTF-16BE" : "";
}

std::string trimmed_cell(std::string_view cell) {
    for (std::size_t before = 0; before != cell.size();) {
        before = cell.size();
        cell = trim(cell);
        for (const std::string_view space : {"\u00a0", "\u200b", "\u202f", "\ufeff", "\x1a"}) {
            cell.remove_prefix(cell.starts_with(space) ? space.size() : 0);
            cell.remove_suffix(cell.ends_with(space) ? space.size() : 0);
        }
    }
    return std::string(cell);
}

/// Any non-ASCII character counts: a no-break space differs between code pages.
bool is_group_separator(std::string_view mark) {
    return mark == "," || mark == "." || mark == " " || mark == "'" ||
           (mark.size() <= 3 && std::ranges::all_of(mark, [](unsigned char c) { return c > 127; }));
}

} // namespace

Result<std::string> to_utf8(std::string_view bytes, const std::string& encoding) {
    const std::string known = encoding.empty() ? wide_encoding(bytes) : encoding;
    auto text = recode(bytes, known.empty() ? "UTF-8" : known, bytes.starts_with(byte_order_mark));
    if (text || !known.empty()) {
        return text;
    }
    return recode(bytes, "WINDOWS-1252", true);
}

char CsvReader::take() {
    const char next = rest_.front() == '\r' ? '\n' : rest_.front();
    rest_.remove_prefix(rest_.starts_with("\r\n") ? 2 : 1);
    line_ += next == '\n' ? 1U : 0U;
    return next;
}

Status CsvReader::take_quoted(std::string& cell) {
    const std::size_t first_line = line_;
    while (!at_end()) {
        const char next = take();
        if (next != '"' || rest_.starts_with('"')) {
            cell += next == '"' ? take() : next;
            continue;
        }
        // A stray quote would otherwise swallow all rows up to the next one.
        if (line_ == first_line || at_end() || rest_.front() == separator_ ||
            trim(rest_.substr(0, 1)).empty()) {
            return {};
        }
        break;
    }
    return fail(
        ErrorKind::invalid_config,
        fmt::format("line {}: a quotation mark is not closed; export the file again", first_line));
}

Result<std::vector<std::string>> CsvReader::next_row() {
    std::vector<std::string> cells(1);
    bool blank = true;
    while (!at_end()) {
        const char next = take();
        if (next == '\n') {
            break;
        }
        if (next == separator_ && cells.size() == most_columns) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("line {} has more than {} cells", line_, most_columns));
        }
        if (next == separator_) {
            cells.emplace_back();
        } else if (next == '"' && blank) {
            TRY(take_quoted(cells.back()));
        } else {
            cells.back() += next;
        }
        blank = next == separator_ || (blank && next == ' ');
    }
    std::ranges::transform(cells, cells.begin(), trimmed_cell);
    return cells;
}

std::optional<CellNumber> cell_number(std::string_view cell) {
    if (cell.find_first_of(decimal_digits) != 0 ||
        cell.find_last_of(decimal_digits) + 1 != cell.size()) {
        return std::nullopt;
    }
    std::vector<std::string> marks = split(cell, decimal_digits);
    std::vector<std::string> groups = split(cell, join(marks, ""));
    CellNumber number;
    const bool may_be_grouped = groups.front().size() <= 3 && !cell.starts_with('0');
    if (!marks.empty() && (marks.back() == "." || marks.back() == ",") &&
        std::ranges::count(marks, marks.back()) == 1 &&
        (marks.size() > 1 || groups.back().size() != 3 || !may_be_grouped)) {
        number.has_fraction = groups.back().find_first_not_of('0') != std::string::npos;
        groups.pop_back();
        marks.pop_back();
    }
    for (std::size_t i = 0; i < marks.size(); ++i) {
        const std::size_t digits = groups[i + 1].size();
        const bool indian = digits == 2 && i + 1 < marks.size(); // 1,31,072
        if (!may_be_grouped || marks[i] != marks.front() || !is_group_separator(marks[i]) ||
            (digits != 3 && !indian)) {
            return std::nullopt;
        }
    }
    const auto whole = parse_integer(join(groups, ""), 0, INT64_MAX);
    number.whole = whole.value_or(0);
    return whole ? std::optional(number) : std::nullopt;
}

std::optional<bool> cell_boolean(std::string_view cell) {
    static const auto yes = split(to_lower(
        "WAHR VRAI VERDADERO VERDADEIRO VERO WAAR SANT SAND SANN TOSI PRAWDA PRAVDA IGAZ DOĞRU "
        "ИСТИНА ІСТИНА ΑΛΗΘΕΣ ADEVĂRAT CERT EGIAZKOA"));
    static const auto no = split(
        to_lower("FALSCH FAUX FALSO ONWAAR FALSKT FALSK USANN EPÄTOSI FAŁSZ NEPRAVDA HAMIS YANLIŞ "
                 "ЛОЖЬ ХИБНІСТЬ ΨΕΥΔΕΣ FALS FALTSUA"));
    const std::string word = to_lower(cell);
    if (word.empty() || std::ranges::count(no, word) > 0) {
        return false;
    }
    if (std::ranges::count(yes, word) > 0) {
        return true;
    }
    const auto english = parse_boolean(word);
    return english ? std::optional(*english) : std::nullopt;
}

} // namespace twinsite::vmware
