#include "agents/vm/own_attributes.hpp"

#include "agents/vm/newest_data.hpp"

#include <twinsite/base/vm_conventions.hpp>
#include <twinsite/xml/document.hpp>

#include <fmt/format.h>

namespace twinsite::vm {

namespace {

constexpr int no_such_object = 105; ///< CRM_EX_NOSUCH

Status read_into(ocf::Request& request, process::CommandRunner& runner, const Deadline& deadline) {
    const std::string path =
        fmt::format("/cib/configuration/resources//primitive[@id='{}']", request.resource());
    const auto said = TRY(runner.run({{"cibadmin", "--query", "--xpath", path}, {}, {}}, deadline));
    if (!said.ok()) {
        return said.exit_code == no_such_object ? Status()
                                                : fail(ErrorKind::unreachable, said.error_text());
    }
    const auto document = TRY(xml::parse(said.out));
    for (const xml::Element& set : xml::root_of(document).children("meta_attributes")) {
        for (const xml::Element& pair : set.children("nvpair")) {
            const std::string name = pair.attribute("name");
            if (name == newest_data_attribute || name == vm_attribute::start_refused ||
                name == vm_attribute::required_disk || name == vm_attribute::block_copy ||
                name == vm_attribute::active) {
                request.environment["OCF_RESKEY_CRM_meta_" + name] = pair.attribute("value");
            }
        }
    }
    return {};
}

} // namespace

Result<ocf::Request> with_own_attributes(ocf::Request request, process::CommandRunner& runner,
                                         Clock& clock) {
    const bool starts = request.action == "start";
    if (!request.is_from_pacemaker() ||
        !(starts || request.action == "reload-agent" || request.action.starts_with("migrate_"))) {
        return request;
    }
    const Deadline deadline =
        request.deadline.within(clock, request.deadline.left(clock) / (starts ? 4 : 20));
    Status read;
    poll_until(clock, deadline, Milliseconds(500), [&] {
        read = read_into(request, runner, deadline);
        return read.has_value();
    });
    if (starts && !read) {
        return fail(ErrorKind::unreachable,
                    "cannot read the newest disk location from the CIB: " + read.error().message);
    }
    return request;
}

} // namespace twinsite::vm
