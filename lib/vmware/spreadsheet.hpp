// Text as Windows programs and spreadsheets save it. Errors have the kind invalid_config.
#pragma once

#include <twinsite/base/result.hpp>

#include <cstdint>
#include <optional>
#include <vector>

namespace twinsite::vmware {

/// Those of Excel.
inline constexpr std::size_t most_columns = 16384;
inline constexpr std::size_t most_rows = 1048576;

/// Without an ENCODING: UTF-8, UTF-16 or UTF-32, otherwise Windows-1252. Drops a byte order mark.
Result<std::string> to_utf8(std::string_view bytes, const std::string& encoding = {});

class CsvReader {
public:
    CsvReader(std::string_view text, char separator)
        : rest_(text)
        , separator_(separator) {}

    [[nodiscard]] bool at_end() const { return rest_.empty(); }
    /// The line on which the next row begins.
    [[nodiscard]] std::size_t line() const { return line_; }
    /// The cells, without surrounding white space.
    Result<std::vector<std::string>> next_row();

private:
    /// Returns any line ending as '\n'.
    char take();
    Status take_quoted(std::string& cell);

    std::string_view rest_;
    char separator_;
    std::size_t line_ = 1;
};

struct CellNumber {
    std::int64_t whole = 0;
    bool has_fraction = false;
};
/// For a column of non-negative integers, in which both 4,096 and 4.096 mean 4096.
std::optional<CellNumber> cell_number(std::string_view cell);
/// TRUE or FALSE in the languages of Excel. An empty cell is false.
std::optional<bool> cell_boolean(std::string_view cell);

} // namespace twinsite::vmware
