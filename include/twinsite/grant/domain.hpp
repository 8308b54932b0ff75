// The grants of a libvirt domain. Its XML carries them as the initiator names of its iSCSI disks.
#pragma once

#include <twinsite/grant/client.hpp>

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::grant {

/// The targets that issue grants: the port of each IQN's service.
using Targets = std::map<std::string, std::uint16_t, std::less<>>;

/// The VM agent's parameter grant_targets: "IQN IQN=PORT". Error invalid_config.
Result<Targets> parse_targets(std::string_view text);

/// A domain's disks on one target, with the initiator names that they log in with.
struct Holding {
    Endpoint endpoint{};
    std::vector<Grant> grants{}; ///< at least one
};

/// Of the disks on TARGETS. A disk with an issued name counts even if its target is not listed.
/// XML is a <domain>, or libvirt's status file of one.
Result<std::vector<Holding>> holdings_of(std::string_view xml, const Targets& targets);

/// Acquires all grants for a new instance, which locks every earlier one out, and returns XML with
/// the new names. Retries until DEADLINE. After an error, the domain must not be started.
Result<std::string> acquire_for_domain(Client& client, std::string_view xml, const Targets& targets,
                                       Clock& clock, const Deadline& deadline);

/// The same for XML that describes a further device of the running DOMAIN.
Result<std::string> acquire_for_device(Client& client, std::string_view xml,
                                       const std::string& domain, const Targets& targets,
                                       const TimeLimit& limit);

/// Begins the message of a failed acquisition, and so the exit reason of that start.
inline constexpr std::string_view refusal_prefix = "no grant: ";

/// XML without issued names, for storing it.
Result<std::string> without_issued_names(std::string_view xml);

struct Verdict {
    Standing standing = Standing::held;
    std::string reason{};         ///< "" if held
    bool record_unusable = false; ///< a restart would not get a grant either
};

/// Compares HOLDING with the reply to a list request; pure.
Verdict verdict_on(const Holding& holding, const Reply& listed);

/// An error means unknown, which only a lost grant outweighs.
Result<Verdict> worse_of(const Result<Verdict>& a, const Result<Verdict>& b);

/// The worst standing among the disks of a running domain; one request per target, no disk I/O.
/// An error means unknown. A revocation is reported even if another target does not answer.
Result<Verdict> check_domain(Client& client, std::string_view live_xml, const Targets& targets,
                             Clock& clock, const Deadline& deadline);

} // namespace twinsite::grant
