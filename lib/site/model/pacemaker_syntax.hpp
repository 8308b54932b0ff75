// Pacemaker's words, in all its versions.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/cib_values.hpp>
#include <twinsite/site/xml.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

// The schemas of a CIB ("validate-with"). Pacemaker 1.1 writes pacemaker-1.x and 2.x, Pacemaker 2
// 3.x, Pacemaker 3 4.x; within a major number a schema only gains.

/// Fails, with what to do, unless this build knows what a CIB of SCHEMA means.
Status check_readable(std::string_view schema);
/// The same, and SCHEMA has all that twinsite writes.
Status check_writable(std::string_view schema);

// Pacemaker 3.0.2 gave cluster options new names, and 2.1.9 a value. It takes both; twinsite thinks
// in the older ones, which all versions take, and writes them unless told otherwise.

/// "stonith-enabled" for "fencing-enabled", NAME where it has no older one.
std::string_view older_name(std::string_view name);

/// Options by their older names. Where both are set Pacemaker takes the newer, and so does this.
Values by_older_names(const Values& options);

/// What CRM_CONFIG calls the option of the older name OLDER.
std::string_view name_in(const Xml& crm_config, std::string_view older);

/// Instead of the older words those that VERSION prefers.
void use_words_of(const PacemakerVersion& version, Xml& crm_config);

/// Whether VALUE and OTHER of the option NAME are the same, or an older and a newer word for it.
bool same_word(std::string_view name, std::string_view value, std::string_view other);

/// Whether the option NAME may keep VALUE where twinsite asks for WANTED: it is the same word, or a
/// limit that is only wrong when it is too low.
bool satisfies(std::string_view name, std::string_view value, std::string_view wanted);

// The words of constraints in a CIB that others wrote, as Pacemaker reads them.

inline constexpr std::int64_t infinite_score = 1'000'000;

/// "INFINITY", "-INFINITY" or a number, cut to infinity; nothing for anything else.
std::optional<std::int64_t> score_of(std::string_view text);

/// Promoted, or Master as it was called before.
bool is_promoted_role(std::string_view role);
/// Unpromoted, or Slave.
bool is_unpromoted_role(std::string_view role);

/// What "resource move", "ban" or "standby" left behind.
bool is_leftover_move(std::string_view constraint_id);

/// The beginning that an rsc-pattern asks of an id. Only patterns of the form ^beginning are
/// understood: a CIB is no place to run foreign regular expressions from.
std::optional<std::string_view> beginning_of_pattern(std::string_view pattern);

/// The ids in a resource_set.
std::vector<std::string> members_of(const Xml& resource_set);

// Times as Pacemaker reads them.

/// "30" and "30s", "2min", "1h", "500ms", "PT1M30S"; nothing for what is no time.
std::optional<std::int64_t> milliseconds_in(std::string_view text);

} // namespace twinsite::site
