// From the agent's parameters to what should be exported.
#pragma once

#include "ocf/description.hpp"
#include "ocf/request.hpp"

#include <twinsite/base/result.hpp>
#include <twinsite/target/specification.hpp>

namespace twinsite::iscsi_target {

/// Everything but the secrets; looks at nothing on this node.
Result<target::Specification> specification_of(const ocf::Values& values);
/// The same with this node's part of an ALUA target. Error not_found if it has none.
Result<target::Specification> local_specification(const ocf::Request& request);

/// Whether this is the cloned one of an ALUA target's two resources.
inline bool is_standby_resource(const ocf::Values& values) {
    return values.text("alua_role") == "standby";
}

/// Add the CHAP credentials from their files. On an error SPECIFICATION has what could be read and
/// tells what is not known. Errors are of the node, never invalid_config: another node's file may
/// be right.
Status read_secrets(target::Specification& specification, const ocf::Values& values);

// The agent's parameter table.

const ocf::Description& description();

} // namespace twinsite::iscsi_target
