#include "lib/operations/disks/scheduled_results.hpp"

#include "lib/operations/alerts/delivery.hpp"
#include "lib/operations/vms/resource.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/backup_schedule.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

void note_scheduled_result(Environment& env, const std::string& fact, const std::string& what,
                           const Status& result) {
    std::string reason = result ? "" : printable(result.error().message, 600);
    // Pacemaker 2.1.5 cannot store every text with other characters than ASCII.
    std::ranges::replace_if(
        reason, [](unsigned char each) { return each > 0x7f; }, '?');
    bool failed_before = false;
    const Status noted = edit_cib(env, [&](site::Xml& cib) {
        failed_before = site::backup_facts(cib).contains(fact);
        site::set_backup_fact(cib, fact, reason);
        return Status();
    });
    const Status sent =
        result || failed_before
            ? Status()
            : send_alert(env, fmt::format("The {} has failed: {}", what, result.error().message));
    for (const Status& each : {noted, sent}) {
        if (!each) {
            env.reporter.warning("warning: " + each.error().message);
        }
    }
}

Status record_time(Environment& env, const std::string& fact, std::int64_t time) {
    return edit_cib(env, [&](site::Xml& cib) {
        site::set_backup_fact(cib, fact, std::to_string(time));
        return Status();
    });
}

} // namespace twinsite::operations
