// Office Open XML workbooks (ECMA-376). Errors have the kind invalid_config.
#pragma once

#include <twinsite/base/result.hpp>

#include <functional>
#include <string>
#include <vector>

namespace twinsite::vmware {

/// ROW counts from 1. CELLS end with the last one that is filled, and are cut to 255 bytes.
using VisitRow = std::function<Status(std::size_t row, std::vector<std::string> cells)>;

/// Visits the rows of the first sheet whose name, in lower case, ends in SUFFIX; otherwise those of
/// the first sheet. It holds only the workbook's strings in memory.
Status read_workbook(std::string_view bytes, std::string_view suffix, const VisitRow& visit);

} // namespace twinsite::vmware
