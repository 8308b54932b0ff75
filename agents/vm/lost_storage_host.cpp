#include "agents/vm/lost_storage_host.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <string>
#include <vector>

namespace twinsite::vm {

bool storage_host_is_lost(const Context& context, const Definition& definition,
                          const Deadline& deadline) {
    std::vector<std::string> addresses;
    for (const hypervisor::Disk& disk : definition.disks) {
        if (!disk.optional && disk.hosts.size() == 1 &&
            disk.hosts.front().name.find_first_not_of("0123456789abcdefABCDEF.:") ==
                std::string::npos) {
            addresses.push_back(fmt::format("@value='{}'", disk.hosts.front().name));
        }
    }
    if (addresses.empty()) {
        return false;
    }
    // Fencing erases the node's history. Newer versions of Pacemaker store in_ccm as a time.
    const std::string path = fmt::format(
        "/cib/status/node_state[@in_ccm='false' or @in_ccm='0']/lrm/lrm_resources"
        "/lrm_resource[@type='vip'][@id=/cib/configuration/resources/group"
        "/primitive[instance_attributes/nvpair[@name='ip' and ({})]]/@id]"
        "/lrm_rsc_op[@id=concat(../@id,'_last_0') and @operation!='stop' and @rc-code='0']",
        join(addresses, " or "));
    const auto found = context.commands.run_ok(
        {{tool(context, "cibadmin"), "--query", "--xpath", path}, {}, {}}, soon(context, deadline));
    return found && found->find("<lrm_rsc_op") != std::string::npos;
}

} // namespace twinsite::vm
