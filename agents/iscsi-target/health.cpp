#include "agents/iscsi-target/health.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/block/errors.hpp>
#include <twinsite/block/facts.hpp>
#include <twinsite/block/thin_pool.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/target/login_check.hpp>

#include <arpa/inet.h>
#include <fmt/format.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <set>
#include <system_error>

namespace twinsite::iscsi_target {

namespace {

constexpr unsigned pool_alarm = 95;
/// Long enough for crm_mon to be seen, short enough not to tell of a fault that is mended.
constexpr Milliseconds errors_count_for{300'000};
constexpr Milliseconds look_every{60'000};

std::string warning_of(const std::string& path, const std::string& number, unsigned pool_warn) {
    if (auto noted = block::noted_warning(block::warning_folder, number); !noted.empty()) {
        return noted;
    }
    if (block::facts_of(number).name.starts_with("drbd")) {
        return {}; // the mirror agent applies its own threshold
    }
    const auto pool = block::pool_below(path);
    if (!pool) {
        log::info("{}", pool.error().message);
        return {};
    }
    return *pool ? block::judge_pool(**pool, pool_warn, std::max(pool_warn, pool_alarm))
                 : std::string();
}

std::string look_for_errors(const std::vector<std::string>& names) {
    const auto errors = block::recent_errors(names, errors_count_for);
    if (!errors) {
        log::info("cannot check for I/O errors: {}", errors.error().message);
        return {};
    }
    return errors->count == 0 ? std::string()
                              : fmt::format("{} I/O error{} in the last {} minutes: {}",
                                            errors->count, errors->count == 1 ? "" : "s",
                                            errors_count_for.count() / 60'000, errors->last);
}

/// A device or file, whatever its path. Error: it cannot be looked at.
Result<std::string> what_is_at(target::BackingInspector& inspector, const std::string& path) {
    return inspector.inspect(path).map([](const target::Backing& backing) {
        return backing.kind == target::Backing::Kind::block ? backing.device_number : backing.inode;
    });
}

} // namespace

void LocalBackingWatch::remember(const target::Specification& wanted) {
    std::string text;
    for (const target::Lun& lun : wanted.luns) {
        text += fmt::format("{} {}\n", lun.path, what_is_at(inspector_, lun.path).value_or("?"));
    }
    const auto kept = make_state_folder(folder_).and_then(
        [&] { return replace_file(folder_ / (wanted.iqn + ".luns"), text); });
    if (!kept) {
        log::info("{}", kept.error().message); // then nobody notices another file under its path
    }
}

std::string LocalBackingWatch::replaced(const target::Specification& wanted) const {
    const std::string kept = read_file(folder_ / (wanted.iqn + ".luns"), 65536).value_or("");
    for (const target::Lun& lun : wanted.luns) {
        const auto now = what_is_at(inspector_, lun.path);
        if (!now && now.error().kind == ErrorKind::timeout) {
            return fmt::format("LUN {}: {}", lun.number, now.error().message);
        }
        for (const std::string_view line : lines(kept)) {
            const auto words = split(line);
            if (now && words.size() == 2 && words[0] == lun.path && words[1] != "?" &&
                words[1] != *now) {
                return fmt::format("LUN {}: {} was replaced after the target started; new writes "
                                   "will be lost at the next start",
                                   lun.number, lun.path);
            }
        }
    }
    return {};
}

std::string LocalBackingWatch::errors_of(const std::string& iqn,
                                         const std::vector<std::string>& devices) const {
    const auto file = folder_ / (iqn + ".errors");
    const std::string head = join(devices, " ") + "\n";
    std::error_code missing;
    const auto written = std::filesystem::last_write_time(file, missing);
    if (!missing && std::filesystem::file_time_type::clock::now() - written < look_every) {
        const auto kept = read_file(file, 65536);
        if (kept && kept->starts_with(head)) { // else it is about other devices
            return kept->substr(head.size());
        }
    }
    std::vector<std::string> names;
    for (const std::string& number : devices) {
        std::ranges::move(block::stack_of(number), std::back_inserter(names));
    }
    std::string found = look_for_errors(names);
    const auto kept =
        make_state_folder(folder_).and_then([&] { return replace_file(file, head + found); });
    if (!kept) {
        log::info("{}", kept.error().message); // then the next monitor looks again
    }
    return found;
}

std::string LocalBackingWatch::warning(const target::Specification& wanted, unsigned pool_warn) {
    if (std::string other = replaced(wanted); !other.empty()) {
        return other;
    }
    std::set<std::string> devices;
    for (const target::Lun& lun : wanted.luns) {
        const auto number = block::device_number(lun.path);
        if (!number) {
            continue; // monitor's comparison has told it
        }
        if (const std::string warning = warning_of(lun.path, *number, pool_warn);
            !warning.empty()) {
            return fmt::format("LUN {}: {}", lun.number, warning);
        }
        devices.insert(*number);
    }
    return errors_of(wanted.iqn, {devices.begin(), devices.end()});
}

namespace {

Result<std::set<std::string>> addresses_with(unsigned interface_flags) {
    ifaddrs* first = nullptr;
    if (::getifaddrs(&first) != 0) {
        return fail(error_from_errno(errno, "getifaddrs"));
    }
    const CHandle<ifaddrs, ::freeifaddrs> owner(first);
    std::set<std::string> addresses;
    for (const ifaddrs* one = first; one != nullptr; one = one->ifa_next) {
        if (one->ifa_addr == nullptr || (one->ifa_flags & interface_flags) != interface_flags) {
            continue;
        }
        const int family = one->ifa_addr->sa_family;
        std::array<char, INET6_ADDRSTRLEN> text{};
        const void* address = nullptr;
        if (family == AF_INET) {
            address = &reinterpret_cast<const sockaddr_in*>(one->ifa_addr)->sin_addr;
        } else if (family == AF_INET6) {
            address = &reinterpret_cast<const sockaddr_in6*>(one->ifa_addr)->sin6_addr;
        }
        if (address != nullptr &&
            ::inet_ntop(family, address, text.data(), text.size()) != nullptr) {
            addresses.emplace(text.data());
        }
    }
    return addresses;
}

} // namespace

Result<std::set<std::string>> SystemLocalAddresses::all() {
    return addresses_with(0);
}

Result<std::set<std::string>> connected_addresses() {
    return addresses_with(IFF_UP | IFF_RUNNING);
}

std::vector<target::Portal> absent_portals(const std::vector<target::Portal>& portals,
                                           const std::set<std::string>& addresses) {
    std::vector<target::Portal> absent;
    std::copy_if(portals.begin(), portals.end(), std::back_inserter(absent),
                 [&](const target::Portal& portal) {
                     const bool always = portal.address == "0.0.0.0" || portal.address == "::" ||
                                         portal.address.starts_with("127.");
                     return !always && !addresses.contains(portal.address);
                 });
    return absent;
}

Status LoginCheck::check(const target::Specification& wanted) {
    if (wanted.iser) {
        log::debug("skipping the TCP login check because the portals use iSER");
        return {};
    }
    for (const target::LoginRequest& request : target::login_requests(wanted)) {
        const auto output = runner_.run(
            {.argv = {program_.string()}, .input = target::to_text(request), .environment = {}},
            deadline_);
        if (!output) {
            return fail(output.error().in(
                fmt::format("checking LUN {} at {}", request.lun, request.portal)));
        }
        if (!output->ok()) {
            return fail(output->exit_code == target::exit_unanswered ? ErrorKind::timeout
                                                                     : ErrorKind::unreachable,
                        output->error_text());
        }
    }
    return {};
}

} // namespace twinsite::iscsi_target
