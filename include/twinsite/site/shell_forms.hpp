// The rendered configuration as the commands an admin would type.
#pragma once

#include <twinsite/site/xml.hpp>

#include <string>

namespace twinsite::site {

/// The words of pcs 0.11, which 0.12 still takes with warnings, or those of 0.12.
enum class PcsSyntax { older, newer };

/// A bash script of pcs commands; the first argument, if any, is a CIB file to work on (pcs -f).
/// CIB is what render_cib gave. Nodes must exist.
std::string render_pcs(const Xml& cib, PcsSyntax syntax);

/// A crmsh configuration, for `crm configure load update FILE`.
std::string render_crmsh(const Xml& cib);

} // namespace twinsite::site
