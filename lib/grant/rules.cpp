#include "lib/grant/rules.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::grant {

namespace {

constexpr std::size_t longest_initiator = 223; // RFC 7143, 4.2.7

bool ends_before(const Claim& a, const Claim& b) {
    return a.size != 0 && a.offset <= b.offset && a.size <= b.offset - a.offset;
}

/// The owner is included only to make kernel messages readable.
std::string issued_name(std::string_view owner, std::string_view salt, std::size_t index) {
    std::string label = to_lower(owner.substr(0, 32));
    std::ranges::replace_if(
        label, [](char c) { return (c < 'a' || c > 'z') && (c < '0' || c > '9'); }, '-');
    return fmt::format("{}{}.{}.{}", name_prefix, label, salt, index);
}

Status check_claim(const Claim& claim, const Policy& policy) {
    if (!policy.luns.contains(claim.lun)) {
        return fail(ErrorKind::not_found,
                    fmt::format("LUN {} does not exist or holds the grant record", claim.lun));
    }
    if (claim.access == Access::exclusive &&
        (policy.external.contains(claim.lun) || policy.exported.contains(claim.lun))) {
        return fail(
            ErrorKind::conflict,
            fmt::format("LUN {} is open to external initiators, but the disk is not shareable",
                        claim.lun));
    }
    return {};
}

Status check_chosen_name(const std::string& name) {
    if (name.empty() || name.size() > longest_initiator || name.front() == '.' ||
        std::ranges::any_of(name, [](char c) { return c <= ' ' || c > '~' || c == '/'; })) {
        return fail(ErrorKind::protocol,
                    fmt::format("\"{}\" is not an initiator name", printable(name)));
    }
    return {};
}

Status check_adoption(const Record& record, const Grant& wanted, const Policy& policy) {
    const std::string& name = wanted.initiator;
    TRY(check_chosen_name(name));
    for (const Grant& held : record.grants) {
        const bool own = held.owner == wanted.owner;
        if (!own && held.initiator == name) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} has the same initiator name", held.owner));
        }
        // Without enforcement, the owner may have been restarted without asking for a grant.
        if (competes(held, wanted) && (policy.enforced || !own)) {
            return fail(ErrorKind::conflict, fmt::format("LUN {} is granted to {}", held.claim.lun,
                                                         own ? "another instance" : held.owner));
        }
    }
    return {};
}

/// The claim of the grant that the name of JOINING is derived from.
Result<Claim> joined_claim(const Record& record, const Grant& joining) {
    Grant issued = joining;
    issued.initiator = joining.initiator.substr(0, joining.initiator.rfind(':'));
    for (const Grant& held : record.grants) {
        if (held.owner == issued.owner && same_login(held, issued)) {
            return held.claim;
        }
    }
    return fail(ErrorKind::conflict,
                fmt::format("this instance has no grant for LUN {}", joining.claim.lun));
}

Result<std::vector<Grant>> additions_of(const Record& record, const Request& request,
                                        const Policy& policy, std::string_view salt) {
    std::vector<Grant> added;
    for (const Grant& asked : request.grants) {
        TRY(check_claim(asked.claim, policy));
        Grant made{request.owner, asked.claim, to_lower(asked.initiator), record.generation + 1};
        if (request.verb != Verb::adopt && request.verb != Verb::join) {
            made.initiator = issued_name(request.owner, salt, added.size());
        } else if (std::ranges::any_of(record.grants, [&](const Grant& held) {
                       return held.owner == made.owner && same_login(held, made);
                   })) {
            continue;
        } else if (request.verb == Verb::join) {
            TRY(check_chosen_name(made.initiator));
            made.claim = TRY(joined_claim(record, made));
        } else {
            TRY(check_adoption(record, made, policy));
        }
        added.push_back(std::move(made));
    }
    return added;
}

bool is_displaced(const Grant& held, const Request& request, const std::vector<Grant>& added) {
    if (request.verb == Verb::join) {
        return false;
    }
    if (request.verb == Verb::revoke) {
        return std::ranges::any_of(
            request.grants, [&](const Grant& asked) { return asked.claim.lun == held.claim.lun; });
    }
    if (held.owner == request.owner && request.verb == Verb::acquire) {
        return true;
    }
    // An adopted name serves all disks of the instance, and revoking a part interrupts them all.
    if (held.owner == request.owner && request.verb == Verb::extend &&
        !held.initiator.starts_with(name_prefix)) {
        return false;
    }
    return std::ranges::any_of(added, [&](const Grant& made) { return competes(held, made); });
}

} // namespace

bool same_login(const Grant& a, const Grant& b) {
    return a.claim.lun == b.claim.lun && a.initiator == b.initiator;
}

bool competes(const Grant& a, const Grant& b) {
    if (a.claim.lun != b.claim.lun || ends_before(a.claim, b.claim) ||
        ends_before(b.claim, a.claim)) {
        return false;
    }
    const bool compatible = a.claim.access == Access::read || b.claim.access == Access::read ||
                            (a.claim.access == Access::shared && b.claim.access == Access::shared);
    return a.owner == b.owner || !compatible;
}

Result<Change> decide(const Record& record, const Request& request, const Policy& policy,
                      std::string_view salt) {
    if (request.grants.empty() || (request.owner.empty() && request.verb != Verb::revoke)) {
        return fail(ErrorKind::protocol, "the request names no owner or no LUN");
    }
    Change change;
    change.record.generation = record.generation + 1;
    if (request.verb != Verb::revoke) {
        change.added = TRY(additions_of(record, request, policy, salt));
    }
    std::vector<Grant>& kept = change.record.grants;
    for (const Grant& held : record.grants) {
        (is_displaced(held, request, change.added) ? change.removed : kept).push_back(held);
    }
    kept.insert(kept.end(), change.added.begin(), change.added.end());
    return change;
}

} // namespace twinsite::grant
