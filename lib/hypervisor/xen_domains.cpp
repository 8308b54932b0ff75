#include "lib/hypervisor/resource_mark.hpp"
#include "lib/hypervisor/status_files.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/xen_host.hpp>
#include <twinsite/hypervisor/xen_domains.hpp>

#include <algorithm>

namespace twinsite::hypervisor {

namespace {

constexpr Milliseconds xl_query_timeout{10'000};
/// Includes the hotplug scripts of the domain's devices.
constexpr Milliseconds xl_destroy_timeout{30'000};

/// FLAGS: running, blocked, paused, shut down, the reason for that, dying.
char xen_state_of(std::string_view flags) {
    if (flags[5] == 'd') {
        return 'D';
    }
    if (flags[3] == 's') {
        return 'Z';
    }
    return flags[2] == 'p' ? 'T' : 'R';
}

/// NAME ID MEMORY VCPUS STATE TIME UUID REASON LABEL. A name may contain spaces.
std::optional<XenDomain> parse_xen_row(std::string_view line) {
    std::vector<std::string_view> columns(8);
    for (auto column = columns.rbegin(); column != columns.rend(); ++column) {
        line = trim(line);
        const std::size_t space = line.find_last_of(" \t");
        if (space == std::string_view::npos) {
            return std::nullopt;
        }
        *column = line.substr(space + 1);
        line = line.substr(0, space);
    }
    const auto id = parse_integer(columns[0], 0, INT16_MAX);
    if (!id || columns[3].size() != 6 || columns[5].size() != 36) {
        return std::nullopt;
    }
    return XenDomain{{std::string(trim(line)), to_lower(columns[5])},
                     {.state = xen_state_of(columns[3]), .xen_id = static_cast<int>(*id)}};
}

/// DEVICES has lines such as `.../params = "/dev/dm-3"` or `.../params = "qcow2:/srv/a.qcow2"`.
bool xen_devices_include(std::string_view devices, const Disk& disk) {
    const auto resolved = [&disk](const std::filesystem::path& path) {
        std::error_code error; // the server of a file might hang
        const auto real = disk.kind == DiskKind::block && path.string().starts_with("/dev/")
                              ? std::filesystem::canonical(path, error)
                              : path;
        return error ? path : real;
    };
    return std::ranges::any_of(lines(devices), [&](std::string_view line) {
        constexpr std::string_view key = "/params = \"";
        const std::size_t at = line.find(key);
        const std::size_t path =
            at == std::string_view::npos ? at : line.find('/', at + key.size());
        return path != std::string_view::npos &&
               resolved(line.substr(path, line.rfind('"') - path)) == resolved(disk.source);
    });
}

} // namespace

Result<std::vector<XenDomain>> parse_xen_domains(std::string_view listing) {
    std::vector<XenDomain> domains;
    const auto rows = lines(trim(listing));
    for (std::size_t i = 1; i < rows.size(); ++i) {
        auto domain = parse_xen_row(rows[i]);
        if (!domain) {
            return fail(ErrorKind::protocol, "unexpected output of xl list: " + printable(rows[i]));
        }
        domains.push_back(*std::move(domain));
    }
    if (std::erase_if(domains, [](const XenDomain& each) { return each.guest.xen_id == 0; }) == 0) {
        return fail(ErrorKind::protocol, "the output of xl list does not include dom0");
    }
    return domains;
}

XenDomains::XenDomains(process::CommandRunner& commands, const Clock& clock,
                       const Deadline& deadline, ReadDefinition definition,
                       std::filesystem::path root)
    : commands_(commands)
    , clock_(clock)
    , deadline_(deadline)
    , definition_(std::move(definition))
    , root_(std::move(root)) {}

Result<std::string> XenDomains::run(std::vector<std::string> argv, Milliseconds timeout) {
    auto output = commands_.run_ok({std::move(argv), {}, {}}, deadline_.within(clock_, timeout));
    if (!output && output.error().kind == ErrorKind::not_installed) {
        // To callers, not_installed means that libvirt's answer is sufficient.
        return fail(ErrorKind::internal, output.error().message);
    }
    return output;
}

Result<std::vector<XenDomain>> XenDomains::list() {
    if (!TRY(is_xen_control_domain(root_))) {
        return std::vector<XenDomain>();
    }
    return run({"xl", "list", "--verbose"}, xl_query_timeout).and_then(parse_xen_domains);
}

Result<bool> XenDomains::matches(const XenDomain& domain, const DomainIdentity& identity) {
    if (same_domain(domain.identity, identity)) {
        return true;
    }
    if (domain.identity.name != identity.name) {
        return false;
    }
    if (const auto status = read_status_file(status_files_ / (identity.name + ".xml"));
        status && status->identity == domain.identity) {
        return false;
    }
    const auto definition = definition_();
    if (!definition) {
        return fail(ErrorKind::conflict,
                    "Xen has another domain " + identity.name + ", which may be this guest");
    }
    const std::string devices = TRY(run(
        {"xenstore-ls", "-f", "/libxl/" + std::to_string(domain.guest.xen_id)}, xl_query_timeout));
    return std::ranges::any_of(definition->disks, [&](const Disk& disk) {
        return !disk.read_only && !disk.shareable && xen_devices_include(devices, disk);
    });
}

Result<std::optional<GuestProcess>> XenDomains::find(const DomainIdentity& identity) {
    std::optional<GuestProcess> found;
    const auto domains = TRY(list());
    for (const XenDomain& domain : domains) {
        // A dying domain counts, because its writes may be in flight. Its successor comes first.
        const bool same = TRY(matches(domain, identity));
        if (same && (!found || found->state == 'D')) {
            found = domain.guest;
        }
    }
    return found;
}

std::optional<GuestProcess> XenDomains::glance(const DomainIdentity& identity) {
    return find(identity).value_or(std::nullopt);
}

Status XenDomains::ask_to_shut_down(const DomainIdentity& identity) {
    const auto guest = TRY(find(identity));
    if (!guest) {
        return fail(ErrorKind::not_found, "Xen has no domain " + identity.name);
    }
    const std::string id = std::to_string(guest->xen_id);
    if (guest->stopped()) {
        TRY(run({"xl", "unpause", id}, xl_query_timeout).map([](const std::string&) {}));
    }
    // xl waits for an acknowledgement. A guest that is still booting finds the request later.
    const auto asked = run({"xl", "shutdown", "-F", id}, xl_query_timeout);
    return asked || asked.error().kind == ErrorKind::timeout ? Status() : fail(asked.error());
}

Status XenDomains::signal(const DomainIdentity& identity, KillMode /*mode*/) {
    const auto guest = TRY(find(identity));
    if (!guest) {
        return {};
    }
    return run({"xl", "destroy", std::to_string(guest->xen_id)},
               std::min(xl_destroy_timeout, deadline_.left(clock_) / 2))
        .map([](const std::string&) {});
}

Result<bool> XenDomains::any(std::string_view resource) {
    const auto domains = TRY(list());
    const auto entries = read_status_files(status_files_);
    return std::ranges::any_of(domains, [&](const XenDomain& domain) {
        const auto entry = std::ranges::find(entries, domain.identity, &StatusEntry::identity);
        return entry == entries.end() || entry->marked_for.empty() ||
               entry->marked_for == mark_name(resource);
    });
}

std::optional<DomainIdentity> XenDomains::find_marked(std::string_view resource) {
    return marked_in_status_files(status_files_, resource);
}

std::optional<Definition> XenDomains::copied_from(const DomainIdentity& identity,
                                                  std::string_view resource) {
    return copied_in_status_files(status_files_, identity, resource);
}

} // namespace twinsite::hypervisor
