// Applying a topology to a living cluster: what comes of it, and what it costs. Pure.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/state.hpp>
#include <twinsite/site/xml.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

// What the live configuration becomes when a topology is applied to it.

/// LIVE with everything of WANTED (a render_cib) put in, and everything of twinsite's that WANTED
/// no longer has taken out. What twinsite does not own stays as it is, and so does what an admin
/// set on twinsite's own resources: parameters, meta attributes (target-role, is-managed ...) and
/// operations that a topology never states.
/// Whose a resource is says the tag "twinsite"; constraints and fencing levels carry a prefix.
/// Errors: conflict when LIVE does not know a node yet, when an id of twinsite's is taken by
/// something else, when somebody else's resource does the same work, or when its schema is too old.
Result<Xml> merge_cib(const Xml& live, const Xml& wanted);

// What differs between two configurations, in words.

enum class ChangeKind { add, change, remove };
std::string_view to_string(ChangeKind kind);

struct ConfigChange {
    ChangeKind kind = ChangeKind::add;
    std::string section; ///< crm_config, nodes, resources, constraints, tags ...
    std::string object;  ///< its id
    std::string detail;  ///< "priority: 5 -> 10" for a change of values
    bool operator==(const ConfigChange&) const = default;
};

/// The objects below <configuration> that differ. Order within a section does not matter.
std::vector<ConfigChange> differences(const Xml& before, const Xml& after);

/// "+ resources vm_rot".
std::string to_text(const ConfigChange& change);

// What a change of the configuration would interrupt.

/// The movements that an admin has to agree to, less those in UNAVOIDABLE (which happen anyway).
/// BEFORE and AFTER are the CIBs around the change.
///   - a node that is fenced;
///   - a VM of twinsite's that stops or restarts. Its mirrors, targets and addresses may: the
///     guests wait for them;
///   - anything of others' that stops, restarts or is demoted, since twinsite cannot know what
///     depends on it. Not a fence device, which fences from any node; not the instance of a clone
///     on a node that goes into standby, which is what standby means.
std::vector<Movement> interruptions(const std::vector<Movement>& movements,
                                    const std::vector<Movement>& unavoidable, const Xml& before,
                                    const Xml& after);

// Resources that a change takes out of the configuration while they run. Pacemaker stops such an
// orphan with the parameters that its controller remembers; it demotes it without any, and stops it
// without any after a refresh (2.1.5, seen in the lab): "not configured", and the node is fenced.
// So what goes is stopped first, as pcs and crmsh do it.

struct Removal {
    std::vector<std::string> primitives; ///< that run and go
    /// What to stop for it: a primitive, or the clone or group that goes as a whole.
    std::vector<std::string> resources;

    [[nodiscard]] bool empty() const { return primitives.empty(); }
};

/// BEFORE and AFTER are CIBs, STATE is that of BEFORE. Fence devices do not count: nothing is asked
/// of their agent to stop them.
Removal removed_while_running(const Xml& before, const Xml& after, const ClusterState& state);

/// BEFORE with target-role=Stopped for REMOVAL's resources, and no other change.
Xml stopped_first(const Xml& before, const Removal& removal);

/// "vm_rot on rz1-a": the first of REMOVAL's primitives that runs in STATE; "" when none does.
std::string still_running(const Removal& removal, const ClusterState& state);

// Maintenance mode: Pacemaker starts and stops nothing, whatever the configuration says.

/// CIB as it would be when maintenance mode ends; nothing where the cluster is not in it.
std::optional<Xml> after_maintenance(const Xml& cib);

} // namespace twinsite::site
