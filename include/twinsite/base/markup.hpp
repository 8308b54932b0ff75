// Text that other programs read.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace twinsite {

// Text for XML and HTML.

/// TEXT with & < > " as entities: good for content and for double-quoted attributes.
[[nodiscard]] std::string escape_markup(std::string_view text);

/// The same, appended to OUT; with line ends and tabs as references too, which a parser would
/// otherwise turn into blanks in an attribute (XML 1.0, 3.3.3).
void append_escaped_attribute(std::string& out, std::string_view text);

// Tables for spreadsheets.

/// CELLS as a line of a CSV file, with its end (RFC 4180). A spreadsheet would carry out a text
/// that begins like a formula: such a text gets an apostrophe in front.
[[nodiscard]] std::string csv_line(const std::vector<std::string>& cells);

/// TEXT as it may stand between the quotes of a label of Prometheus.
[[nodiscard]] std::string prometheus_label(std::string_view text);

} // namespace twinsite
