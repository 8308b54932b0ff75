// What apply leaves in place although the topology does not ask for it. Pure.
#pragma once

#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

/// One sentence for each parameter, attribute or cluster option in MERGED (a merge_cib) that a
/// topology could set, but that twinsite has no record of writing.
std::vector<std::string> preserved_parameters(const Xml& merged);

/// Whether AFTER records more pairs as written by twinsite than BEFORE. differences() omits that.
bool records_more_pairs(const Xml& before, const Xml& after);

/// How much longer than TOPOLOGY assumes a node takes to self-fence, because of the quorum device
/// timeout in COROSYNC_CONF and of SBD_WATCHDOG_TIMEOUT. For the token: with_times_in_force().
std::int64_t self_fencing_excess_ms(const Topology& topology, std::string_view corosync_conf,
                                    std::optional<std::int64_t> sbd_timeout_s);

/// Where AFTER shortens a fencing timeout of BEFORE, leaves it longer by up to EXCESS_MS. If the
/// excess is unknown, no timeout is shortened.
void preserve_fencing_timeouts(const Xml& before, Xml& after,
                               std::optional<std::int64_t> excess_ms);

/// One sentence for each fencing timeout of CIB that is longer than TOPOLOGY alone needs.
std::vector<std::string> preserved_timeouts(const Topology& topology, const Xml& cib);

} // namespace twinsite::site
