// Writing a change that was reviewed a while ago. Another admin's change since then is a conflict.
// The cluster's automatic entries are carried over, unless they make the change more harmful.
#pragma once

#include <twinsite/operations/prediction.hpp>

namespace twinsite::operations {

/// Under "arbitrated", both sides of a network partition have quorum and their own CIB.
Status check_cib_is_shared(Environment& env, const site::Xml& cib);

/// Whether write_change() would be refused now. Error: conflict.
Status check_still_current(Environment& env, const Prediction& reviewed);

/// Replaces the configuration of BEFORE with that of AFTER, which is REVIEWED or a part of it.
/// AFTER must have the automatic entries of BEFORE, apart from those that the change removes.
Status write_change(Environment& env, const Prediction& reviewed, const site::Xml& before,
                    const site::Xml& after);

} // namespace twinsite::operations
