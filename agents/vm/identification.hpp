// Which domain the resource's guest is: by its file, by the agent's note, by its mark.
#pragma once

#include "agents/vm/context.hpp"

namespace twinsite::vm {

/// The domain of this resource when its file is no definition: what the file still tells, the
/// note of the last start, the mark in a live domain. Nullopt: nothing here can be it. Error:
/// there are guests here, and nobody says whether one is it.
[[nodiscard]] Result<std::optional<DomainIdentity>>
identity_without_definition(const Context& context, const Deadline& deadline);

/// The guest as an active domain that is not IDENTITY, since the file changed under it.
/// SEEN: what was seen of IDENTITY itself. Error: nobody says whether there is one.
[[nodiscard]] Result<std::optional<DomainIdentity>>
other_self(const Context& context, const DomainIdentity& identity, const Definition* definition,
           const Observation& seen, const Deadline& deadline);

/// Of these, the one that the note names.
[[nodiscard]] Result<std::optional<DomainIdentity>>
former_self(const Context& context, const DomainIdentity& identity, const Deadline& deadline);

/// And the one that has IDENTITY's name; IDENTITY itself does not run.
[[nodiscard]] Result<std::optional<DomainIdentity>> namesake(const Context& context,
                                                             const DomainIdentity& identity,
                                                             const Definition* definition,
                                                             const Deadline& deadline);

Error runs_as(const DomainIdentity& other);

void note_and_mark(const Context& context, const DomainIdentity& identity,
                   const Deadline& deadline);

/// Note the guest that runs here, however it came to; mark it when it is not yet, and take away
/// the mark of a migration that ended unseen. Costs nothing when all is as it should be.
void remember(const Context& context, const Observation& seen, const Deadline& deadline);

/// The resource's migration is driven by this process as long as the descriptor lives.
[[nodiscard]] Result<FileDescriptor> hold_migration(const Context& context);

} // namespace twinsite::vm
