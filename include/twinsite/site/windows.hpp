// What a Windows guest needs in its domain XML. Pure.
#pragma once

#include <twinsite/site/domain_edit.hpp>

namespace twinsite::site {

/// By its libosinfo metadata or, without that, by its Hyper-V features. False on Xen.
bool is_windows(const Xml& domain);

/// Gives a Windows guest a fixed generation ID, unless it has one. An empty <genid/> would change
/// at every start, because the domain is transient.
void ensure_genid(Xml& domain, const RandomSource& random);

/// The same, and the CPU topology, Hyper-V features and timers that DOMAIN does not set itself.
void apply_windows_settings(Xml& domain, const RandomSource& random);

} // namespace twinsite::site
