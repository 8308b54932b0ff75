// Requests to the grant service of a registered target.
#pragma once

#include <twinsite/multipath/volumes.hpp>

namespace twinsite::multipath {

/// One attempt.
Result<grant::Reply> list_grants(const Host& host, const Target& target, const std::string& owner,
                                 std::vector<grant::Grant> claims, const Deadline& deadline);

/// PLANNED, which are of one owner on TARGET, with the names under which they log in.
Result<Attachments> with_initiator_names(const Host& host, const Target& target,
                                         Attachments planned, Occasion occasion,
                                         const Deadline& deadline);

/// By IQN.
std::map<std::string, Attachments> by_target(const Attachments& all);

} // namespace twinsite::multipath
