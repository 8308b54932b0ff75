// What the topology asks of Pacemaker, Corosync, DRBD and sbd. Pure.
#pragma once

#include <twinsite/site/cib_values.hpp>
#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

#include <functional>
#include <string>
#include <string_view>

namespace twinsite::site {

// The cluster's configuration as Pacemaker takes it.

/// A whole, valid CIB (schema pacemaker-3.9) that holds what the topology asks for and nothing
/// else. The same topology gives the same text.
Xml render_cib(const Topology& topology);
/// The same in the words that VERSION prefers. An older Pacemaker may not understand them.
Xml render_cib(const Topology& topology, const PacemakerVersion& version);

/// to_text(render_cib(TOPOLOGY)) in pieces: half of the time and a fraction of the memory, because
/// no tree of 10,000 VMs is made.
void write_cib(const Topology& topology, const std::function<void(std::string_view)>& write);

// Configuration files of the engines below Pacemaker.

/// /etc/drbd.d/LUN.res, in the grammar of DRBD 8.4. HANDLER is the path of twinsite's drbd-handler.
std::string render_drbd_resource(const Topology& topology, const Lun& lun,
                                 const std::string& handler);
/// The same with the mirror's shared SECRET, which the former omits.
std::string render_drbd_resource(const Topology& topology, const Lun& lun,
                                 const std::string& handler, const std::string& secret);

/// /etc/corosync/corosync.conf, the same on every node.
std::string render_corosync(const Topology& topology);

/// /etc/default/sbd of NODE, for the policy "majority".
std::string render_sbd(const Node& node);

// The rendered configuration as the commands an admin would type.

/// The words of pcs 0.11, which 0.12 still takes with warnings, or those of 0.12.
enum class PcsSyntax { older, newer };

/// A bash script of pcs commands; the first argument, if any, is a CIB file to work on (pcs -f).
/// CIB is what render_cib gave. Nodes must exist.
std::string render_pcs(const Xml& cib, PcsSyntax syntax);

/// A crmsh configuration, for `crm configure load update FILE`.
std::string render_crmsh(const Xml& cib);

} // namespace twinsite::site
