// twinsite-multipath(8)
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/value_rules.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/multipath/configuration.hpp>
#include <twinsite/multipath/domain.hpp>
#include <twinsite/xml/document.hpp>

#include <fmt/format.h>
#include <sysexits.h>

#include <array>
#include <cstdlib>

namespace {

using namespace twinsite;
using multipath::Host;
using Arguments = std::vector<std::string>;

constexpr Milliseconds command_timeout{45000};
constexpr Milliseconds close_timeout{5000};
constexpr Milliseconds close_interval{200};

Result<multipath::Volume> named_volume(const Host& host, const std::string& device) {
    if (auto volume = multipath::volume_of(host, device)) {
        return std::move(*volume);
    }
    return fail(ErrorKind::not_found,
                fmt::format("{} is not a volume of an iscsi-initiator resource on this host",
                            printable(device, 100)));
}

Status acquire(const Host& host, const Arguments& arguments, const Deadline& deadline) {
    using grant::Access;
    const std::string& owner = arguments[0];
    if (owner.empty() || owner.find_first_of("/\r\n") != std::string::npos) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("\"{}\" is not a domain name", printable(owner)));
    }
    const auto volume = TRY(named_volume(host, arguments[1]));
    for (const Access access : {Access::exclusive, Access::shared, Access::read}) {
        if (arguments.size() == 2 || arguments[2] == grant::to_string(access)) {
            return multipath::attach(host, owner, {{volume, {volume.lun, access}}},
                                     multipath::Occasion::hotplug, deadline);
        }
    }
    return fail(ErrorKind::invalid_config, "the access must be exclusive, shared or read");
}

Status release(const Host& host, const Arguments& arguments, const Deadline& deadline) {
    auto all = TRY(multipath::attachments_of(host, arguments[0]));
    std::erase_if(all, [&](const auto& each) {
        return arguments.size() == 2 && each.volume.device() != arguments[1];
    });
    if (!poll_until(host.clock, deadline.within(host.clock, close_timeout), close_interval,
                    [&] { return !multipath::is_any_open(host, all, deadline); })) {
        return fail(ErrorKind::conflict, fmt::format("a device of {} is still open", arguments[0]));
    }
    return multipath::detach(host, all, deadline);
}

Status resize(const Host& host, const Arguments& arguments, const Deadline& deadline) {
    const auto bytes = TRY(parse_integer(arguments[1], 1, INT64_MAX));
    return multipath::resize(host, TRY(named_volume(host, arguments[0])),
                             static_cast<std::uint64_t>(bytes), deadline);
}

Result<multipath::Attachments> live_attachments(const Host& host, const std::string& owner) {
    auto all = TRY(multipath::attachments_of(host, owner));
    std::erase_if(all, [](const auto& each) { return each.closing; });
    return all;
}

Status adopt(const Host& host, const Arguments& arguments, const Deadline& deadline) {
    return multipath::adopt(host, TRY(live_attachments(host, arguments[0])), deadline);
}

Status standing(const Host& host, const Arguments& arguments, const Deadline& deadline) {
    constexpr std::array names{"held", "unregistered", "missing", "revoked"};
    const auto all = TRY(live_attachments(host, arguments[0]));
    const auto verdict = TRY(multipath::check_grants(host, all, deadline));
    fmt::print("{}\n", names.at(static_cast<std::size_t>(verdict.standing)));
    return {};
}

Status list(const Host& host, const Arguments& /*arguments*/, const Deadline& /*deadline*/) {
    const auto all = TRY(multipath::attachments(host));
    for (const multipath::Attachment& each : all) {
        fmt::print("{}\t{}/{}\t{}\t{}\n", each.owner, each.volume.iqn, each.volume.lun,
                   each.volume.device(), each.closing ? "closing" : "attached");
    }
    return {};
}

/// Prints nothing on standard output, which libvirt reads as domain XML.
Status receive(const Host& host, const Arguments& /*arguments*/, const Deadline& deadline) {
    const std::string text = TRY(read_input("-", xml::usual_limit));
    if (text.find(multipath::device_prefix) == std::string::npos) {
        return {};
    }
    const auto domain = TRY(hypervisor::parse_definition(text));
    return multipath::attach(host, domain.identity.name, multipath::uses_of(host, domain),
                             multipath::Occasion::migration, deadline);
}

Status show(const Host& /*host*/, const Arguments& arguments, const Deadline& /*deadline*/) {
    if (arguments[0] != "multipath" && arguments[0] != "udev") {
        return fail(ErrorKind::invalid_config, "the configuration must be multipath or udev");
    }
    fmt::print("{}", arguments[0] == "udev" ? std::string(multipath::udev_rules)
                                            : multipath::daemon_configuration());
    return {};
}

Status show_device(const Host& /*host*/, const Arguments& arguments, const Deadline& /*deadline*/) {
    TRY(value_rules::target_name(arguments[0]));
    const auto lun = static_cast<std::uint64_t>(TRY(parse_integer(arguments[1], 0, UINT16_MAX)));
    fmt::print("{}\n", multipath::Volume{arguments[0], lun}.device());
    return {};
}

struct Subcommand {
    std::string_view name;
    std::string_view synopsis;
    std::size_t fewest;
    std::size_t most;
    Status (*run)(const Host&, const Arguments&, const Deadline&);
};

constexpr std::array subcommands{
    Subcommand{"list", "", 0, 0, list},
    Subcommand{"device", " IQN LUN", 2, 2, show_device},
    Subcommand{"acquire", " DOMAIN DEVICE [exclusive|shared|read]", 2, 3, acquire},
    Subcommand{"release", " DOMAIN [DEVICE]", 1, 2, release},
    Subcommand{"resize", " DEVICE BYTES", 2, 2, resize},
    Subcommand{"adopt", " DOMAIN", 1, 1, adopt},
    Subcommand{"standing", " DOMAIN", 1, 1, standing},
    Subcommand{"receive", " <XML", 0, 0, receive},
    Subcommand{"configuration", " multipath|udev", 1, 1, show},
};

} // namespace

int main(int argc, char** argv) {
    const std::string_view name = argc > 1 ? argv[1] : "";
    const Arguments arguments(argv + std::min(argc, 2), argv + argc);
    const auto* const command = std::ranges::find(subcommands, name, &Subcommand::name);
    if (command == subcommands.end() || arguments.size() < command->fewest ||
        arguments.size() > command->most) {
        const bool asked = name == "--help";
        for (const Subcommand& each : subcommands) {
            fmt::print(asked ? stdout : stderr, "{:7}twinsite-multipath {}{}\n",
                       &each == subcommands.data() ? "usage:" : "", each.name, each.synopsis);
        }
        return asked ? EX_OK : EX_USAGE;
    }
    const log::Session session(
        {.name = "twinsite-multipath", .use_stderr = false, .use_syslog = true});
    SystemClock clock;
    process::SystemCommandRunner runner;
    const Status done =
        command->run({runner, clock}, arguments, Deadline::after(clock, command_timeout));
    if (!done) {
        log::error("{}: {}", name, done.error().message);
        fmt::print(stderr, "{}\n", one_line(done.error().message));
    }
    return done ? EXIT_SUCCESS : EXIT_FAILURE;
}
