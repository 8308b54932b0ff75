// Whether libvirt may start or receive a domain. Never calls libvirt, which waits for the hook.
#pragma once

#include <twinsite/guard/managed_vms.hpp>
#include <twinsite/guard/permit.hpp>

namespace twinsite::guard {

/// libvirt calls "prepare" before it creates any qemu process. On the destination of a migration,
/// "migrate" comes first.
enum class HookOperation { prepare, migrate };

/// The message with which the hook refuses, or nothing if it admits DOMAIN.
/// Error: it is unknown whether the cluster manages the domain.
Result<std::optional<std::string>>
hook_refusal(HookOperation operation, const Domain& domain, process::CommandRunner& runner,
             const Clock& clock, const std::filesystem::path& directory = permit_directory);

} // namespace twinsite::guard
