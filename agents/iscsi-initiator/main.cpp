// ocf:twinsite:iscsi-initiator
#include "ocf/agent.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/value_rules.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/multipath/configuration.hpp>
#include <twinsite/multipath/path_states.hpp>
#include <twinsite/multipath/volumes.hpp>
#include <twinsite/target/specification.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace {

using namespace twinsite;

constexpr Milliseconds publication_time{3000};

std::vector<ocf::Parameter> reloadable_parameters() {
    const std::string as_target = "The same value as in the iscsi-target resources.";
    const std::string secret = "The first line is the secret. The file must exist on every VM host "
                               "and be readable only by its owner.";
    return {
        {.name = "alua_portals",
         .shortdesc = "Portals of both storage nodes",
         .longdesc = as_target,
         .required = true},
        {.name = "incoming_username",
         .shortdesc = "CHAP user name for initiators",
         .longdesc = as_target},
        {.name = "incoming_password_file",
         .shortdesc = "File with the CHAP password of the initiators",
         .longdesc = secret},
        {.name = "outgoing_username",
         .shortdesc = "CHAP user name of the target",
         .longdesc = as_target},
        {.name = "outgoing_password_file",
         .shortdesc = "File with the CHAP password of the target",
         .longdesc = secret},
        {.name = "grants",
         .type = ocf::Type::boolean,
         .shortdesc = "Whether the target issues grants",
         .longdesc = "Enable this if the target has grant_lun. Otherwise sessions use the host's "
                     "initiator name.",
         .default_value = "false"},
        {.name = "grant_port",
         .type = ocf::Type::integer,
         .shortdesc = "TCP port of the grant service",
         .longdesc = as_target + " A host without sessions tests its paths by connecting to this "
                                 "port, even without grants.",
         .default_value = std::to_string(grant::default_port),
         .low = 1,
         .high = 65535},
        {.name = "grant_key_file",
         .shortdesc = "File with the key for grant requests",
         .longdesc = secret,
         .default_value = grant::default_key_file},
        {.name = "attribute",
         .shortdesc = "Private node attribute for the path states",
         .longdesc = "The default is twinsite-paths-RESOURCE."},
    };
}

ocf::Description initiator_description() {
    ocf::Description made{
        .name = "iscsi-initiator",
        .shortdesc = "A VM host's paths to a multipath iSCSI target",
        .longdesc = "Lets ocf:twinsite:vm attach the volumes of a target that both storage nodes "
                    "present, using open-iscsi and multipathd. Run it as a clone on all VM hosts. "
                    "The monitor restores missing paths and publishes their states. A lost path is "
                    "not a failure, and stopping the resource does not affect running VMs.",
        .parameters =
            {{.name = "iqn",
              .shortdesc = "Name of the target",
              .longdesc =
                  "The target must use its default serial numbers, vendor ID and product ID.",
              .required = true,
              .unique_group = "iqn",
              .identity = true}},
        .actions = {{.name = "start", .timeout = 30},
                    {.name = "stop", .timeout = 30},
                    {.name = "monitor", .timeout = 30, .interval = 10},
                    {.name = "reload-agent", .timeout = 30},
                    {.name = "validate-all", .timeout = 10}}};
    for (ocf::Parameter& parameter : reloadable_parameters()) {
        parameter.reloadable = true;
        made.parameters.push_back(std::move(parameter));
    }
    return made;
}

Result<multipath::Chap> chap_of(const ocf::Values& values, const std::string& direction) {
    multipath::Chap chap{values.text(direction + "_username"),
                         values.text(direction + "_password_file")};
    if (chap.user.empty() != chap.password_file.empty()) {
        return fail(
            ErrorKind::invalid_config,
            fmt::format("{0}_username and {0}_password_file must be set together", direction));
    }
    if (!chap.user.empty()) {
        TRY(value_rules::chap_user(chap.user));
        TRY(value_rules::absolute_path(chap.password_file));
    }
    return chap;
}

std::string attribute_of(const ocf::Request& request) {
    return request.values.is_set("attribute")
               ? request.values.text("attribute")
               : fmt::format("twinsite-paths-{}", request.resource());
}

Result<multipath::Target> target_of(const ocf::Request& request) {
    const ocf::Values& values = request.values;
    multipath::Target made{.iqn = values.text("iqn"),
                           .node = request.node(),
                           .grants = values.boolean("grants"),
                           .grant_port = static_cast<std::uint16_t>(values.integer("grant_port")),
                           .grant_key_file = values.text("grant_key_file"),
                           .attribute = attribute_of(request)};
    TRY(value_rules::target_name(made.iqn));
    TRY(value_rules::absolute_path(made.grant_key_file));
    made.incoming = TRY(chap_of(values, "incoming"));
    made.outgoing = TRY(chap_of(values, "outgoing"));
    if (made.incoming.user.empty() && !made.outgoing.user.empty()) {
        return fail(ErrorKind::invalid_config, "outgoing_username requires incoming_username");
    }
    const auto nodes = TRY(target::parse_alua_portals(values.text("alua_portals")));
    for (unsigned i = 0; i < nodes.size(); ++i) {
        for (const target::Portal& portal : nodes[i].portals) {
            made.portals.push_back({portal.address, portal.port, i + 1});
        }
    }
    return made;
}

class InitiatorAgent {
public:
    explicit InitiatorAgent(const ocf::Request& request)
        : request_(request) {}

    ocf::Outcome perform() {
        if (request_.action == "validate-all") {
            return ocf::outcome_of(target_of(request_).map([](const multipath::Target&) {}));
        }
        if (request_.action == "stop") {
            stop();
            return ocf::Outcome::ok();
        }
        if (request_.action != "monitor") {
            return ocf::outcome_of(start());
        }
        if (std::error_code error; !std::filesystem::exists(marker_, error) && !error) {
            return ocf::Outcome::of(ocf::ExitCode::not_running);
        }
        return request_.probe ? ocf::Outcome::ok() : ocf::outcome_of(monitor());
    }

private:
    Status start() {
        const auto wanted = TRY(target_of(request_));
        TRY(runner_.run({{"iscsiadm", "--version"}, {}, {}}, request_.deadline)
                .map([](const process::Output&) {}));
        process::Command load{{"modprobe", "--quiet", "--all"}, {}, {}};
        load.argv.insert(load.argv.end(), multipath::kernel_modules.begin(),
                         multipath::kernel_modules.end());
        static_cast<void>(runner_.run(load, request_.deadline)); // not every kernel has all
        TRY(multipath::register_target(host_, wanted));
        return write_note(marker_, "");
    }

    /// The registration stays while VMs use it.
    void stop() {
        const std::string& iqn = request_.values.text("iqn");
        const auto all = multipath::attachments(host_);
        if (value_rules::target_name(iqn) && all &&
            std::ranges::none_of(*all, [&](const auto& each) { return each.volume.iqn == iqn; })) {
            multipath::unregister_target(host_, iqn);
        }
        remove_file(marker_);
        publish("");
    }

    Status monitor() {
        const auto wanted = TRY(target_of(request_));
        TRY(multipath::register_target(host_, wanted));
        const Deadline& deadline = request_.deadline;
        if (const Status done = multipath::maintain(
                host_, wanted, deadline.within(clock_, deadline.left(clock_) / 2));
            !done) {
            log::warning("cannot maintain the paths: {}", done.error().message);
        }
        publish(
            multipath::path_states(host_, wanted, deadline.before(publication_time)).value_or(""));
        return {};
    }

    /// Also if nothing has changed: pacemaker-attrd loses private attributes when it restarts.
    void publish(const std::string& states) {
        if (!request_.is_from_pacemaker()) {
            return;
        }
        const attrd::PrivateAttribute attribute{attribute_of(request_), runner_};
        const Deadline deadline = request_.deadline.within(clock_, publication_time);
        const Status done = states.empty() ? attribute.remove(request_.node(), deadline)
                                           : attribute.set(request_.node(), states, deadline);
        if (!done) {
            log::info("cannot publish the path states: {}", done.error().message);
        }
    }

    const ocf::Request& request_;
    SystemClock clock_;
    process::SystemCommandRunner runner_;
    multipath::Host host_{runner_, clock_};
    std::filesystem::path marker_ =
        host_.state_directory() / fmt::format("{}.started", request_.resource());
};

} // namespace

int main(int argc, char** argv) {
    return ocf::run(initiator_description(), argc, argv, [](const ocf::Request& request) {
        return ocf::ActionTable{
            {request.action, [&request] { return InitiatorAgent(request).perform(); }}};
    });
}
