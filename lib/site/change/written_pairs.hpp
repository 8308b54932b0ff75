// Which name-value pairs of a CIB twinsite wrote, and may therefore remove. The record is a suffix
// on the pair's id. Pacemaker's parameter digests ignore ids, so adding it restarts nothing.
#pragma once

#include <twinsite/site/xml.hpp>

#include <string_view>

namespace twinsite::site {

inline constexpr std::string_view written_suffix = ".twinsite";

/// Marks each pair at or below ELEMENT that a topology can set.
void mark_written(Xml& element);

/// Whether apply removes PAIR when the topology does not set it.
bool is_removable(const Xml& pair);

/// Pairs that an id-ref or an ACL refers to get their ids back.
void unmark_referenced(Xml& configuration);

/// ELEMENT without marks, for comparisons.
Xml without_written_marks(Xml element);

} // namespace twinsite::site
