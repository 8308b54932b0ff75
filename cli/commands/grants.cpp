#include "cli/frontend/output.hpp"

#include <twinsite/base/table.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/grants.hpp>
#include <twinsite/operations/reservations.hpp>

#include <fmt/format.h>

#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

Result<Exit> show_grants(Context& context, const std::string& lun) {
    const auto targets = TRY(operations::list_grants(context.env, lun));
    Json list = Json::array();
    std::vector<Row> rows{{{"TARGET"}, {"LUN"}, {"OWNER"}, {"ACCESS"}, {"INITIATOR"}}};
    Exit exit = Exit::fine;
    for (const operations::TargetGrants& target : targets) {
        const grant::Reply reply = target.reply.value_or(grant::Reply{});
        const std::string problem = target.reply ? reply.damage : target.reply.error().message;
        Json& entry =
            list.emplace_back(Json{{"resource", target.resource},
                                   {"iqn", target.iqn},
                                   {"problem", problem},
                                   {"enforced", target.reply ? Json(reply.enforced) : Json()},
                                   {"grants", Json::array()}});
        exit = problem.empty() ? exit : Exit::findings;
        if (!problem.empty() || !reply.enforced) {
            rows.push_back({{target.resource},
                            {problem.empty() ? "not enforced" : one_line(problem), Tone::bad}});
        }
        for (const grant::Grant& held : reply.grants) {
            const std::string access(to_string(held.claim.access));
            entry["grants"].push_back({{"lun", held.claim.lun},
                                       {"owner", held.owner},
                                       {"access", access},
                                       {"initiator", held.initiator}});
            rows.push_back({{target.resource},
                            {std::to_string(held.claim.lun)},
                            {one_line(held.owner)},
                            {access},
                            {held.initiator}});
        }
    }
    if (context.json) {
        print_json({{"targets", list}}, context.one_line);
    } else {
        fmt::print("{}\n", targets.empty() ? "No LUN issues grants."
                                           : join(table_lines(rows, context.colour), "\n"));
    }
    return exit;
}

} // namespace

void add_grant_commands(Command& root) {
    Command& group = root.command("grant", "Show, recover or acquire volume grants");
    const std::string lun_help = "LUN name, or a target's resource ID or IQN (default: all)";

    Command& list = group.command("list", "Show which initiator holds each volume");
    auto& lun = list.values<std::string>();
    list.options = {{.names = "LUN", .target = &lun, .help = lun_help}};
    list.action = [&lun](Context& context) { return show_grants(context, lun); };

    Command& recover = group.command("recover", "Repair the grant record and register running VMs");
    auto& recovery = recover.runs<operations::RecoverGrantsRequest>();
    recover.options = {{.names = "LUN", .target = &recovery.lun, .help = lun_help},
                       {.names = "--overwrite",
                        .target = &recovery.overwrite,
                        .help = "Format the grant volume even if it contains unknown data",
                        .incidental = true}};

    Command& acquire = group.command("acquire", "Add new grants to XML for use with virsh");
    auto& request = acquire.runs<operations::AcquireGrantsRequest>();
    acquire.options = {
        {.names = "FILE", .target = &request.file, .help = "Domain or disk XML", .required = true},
        {.names = "--to",
         .target = &request.to,
         .help = "File to create",
         .required = true,
         .type = "FILE"},
        {.names = "--domain", .target = &request.domain, .help = "Running domain for the disk"},
        {.names = "--target",
         .target = &request.targets,
         .help = "IQN[=PORT] that issues grants (default: from the topology)"},
        {.names = "--key-file", .target = &request.key_file, .help = "File with the grant key"}};

    Command& reset = root.command("reservation", "Recover persistent reservations")
                         .command("reset", "Start a LUN without its damaged reservations");
    auto& damaged = reset.runs<operations::ResetReservationsRequest>();
    reset.options = {{.names = "LUN",
                      .target = &damaged.lun,
                      .help = "LUN name, or a target's resource ID or IQN",
                      .required = true}};
}

} // namespace twinsite::cli
