// Migrations that are running or waiting, as the VM agent publishes them.
#pragma once

#include <twinsite/base/migration_progress.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/site/migration_hold.hpp>

namespace twinsite::operations {

/// By resource, for each VM whose migrate_to is running. Nothing if its agent does not say.
std::map<std::string, std::optional<PublishedProgress>>
running_migrations(Environment& env, const site::ClusterState& state);

/// Tells the user how far the migrations are, every few seconds.
class ProgressNotes {
public:
    explicit ProgressNotes(Environment& env);
    void take(const site::ClusterState& state);

private:
    Environment& env_;
    Deadline next_;
};

/// Nothing unless the VM is still where the hold says.
std::optional<site::MigrationHold> current_hold(const Environment& env, const site::Xml& cib,
                                                const site::ResourceState& resource);
/// Whether the agent has yet to hand RESOURCE back to Pacemaker.
bool awaits_probe(const Environment& env, const site::Xml& cib, const std::string& resource);
/// "the migration of vm_db to rz1-b failed: ... The guest is still running on rz1-a."
std::string hold_in_words(const std::string& resource, const site::MigrationHold& hold);
std::string retry_in_words(const Environment& env, const site::MigrationHold& hold);

/// Like wait_until_settled(), but also waits for the migrations that have yielded. Error conflict:
/// the migration of a VM that is SELECTED has failed, and Pacemaker has no other host for it.
Status wait_for_held_vms(Environment& env, Milliseconds timeout,
                         const std::function<bool(const site::ResourceState&)>& selected);

} // namespace twinsite::operations
