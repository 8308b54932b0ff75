// ocf:twinsite:iscsi-target: decides what each action does with the engine's observation.
#pragma once

#include "agents/iscsi-target/health.hpp"
#include "ocf/agent.hpp"
#include "ocf/request.hpp"

#include <twinsite/target/exported.hpp>

#include <functional>

namespace twinsite::iscsi_target {

class GrantService;
class LoginGate;

/// What the agent works with; all of it outlives the agent.
struct Adapters {
    target::Engine& engine;
    NetworkCheck& network;
    LocalAddresses& addresses;
    BackingWatch& backing;
    target::Progress progress;
    /// Take away what is mapped on a LUN's mirror though nobody uses it; whether there was any.
    std::function<bool(const target::Specification&)> free_mirrors =
        [](const target::Specification&) { return false; };
    const GrantService* grants = nullptr; ///< without it, no grant is issued or honored
    const LoginGate* gate = nullptr;
};

class TargetAgent {
public:
    TargetAgent(const ocf::Request& request, Adapters adapters)
        : request_(request)
        , adapters_(std::move(adapters)) {}

    ocf::Outcome start();
    /// Only `luns` or `clients` has changed.
    ocf::Outcome reload();
    ocf::Outcome stop();
    ocf::Outcome monitor();
    ocf::Outcome validate();

private:
    /// Portals that the login gate has closed count as present, and set GATED.
    Result<target::Exported> observe(const target::Specification& wanted, bool* gated = nullptr);
    /// A failure is only logged.
    void guard_logins(const target::Specification& wanted);

    /// SECRETS: whether WANTED's passwords could be read.
    ocf::Outcome judge(const target::Specification& wanted, const target::Exported& found,
                       const Status& secrets);

    /// Those of WANTED's portals that nobody can connect to; none when that is not known.
    std::vector<target::Portal> absent(const target::Specification& wanted);

    /// What is degraded about a target that is as configured; "" when nothing is.
    std::string warning(const target::Specification& wanted, const target::Exported& found);

    /// LVM and multipathd may map what they find on a mirror as soon as it is promoted.
    Status export_luns(target::Specification wanted);

    /// Error: why the target cannot issue grants.
    Status serve_grants(const target::Specification& wanted);
    /// Completes a start or reload. Running guests need no grant service, so its failure is left to
    /// the monitor.
    ocf::Outcome serving(const target::Specification& wanted);

    /// After an ALUA target has entered standby.
    void follow_grants();

    /// FAILURE, after what start made is gone: initiators must not reach it.
    ocf::Outcome undone(const std::string& iqn, ocf::Outcome failure);

    const ocf::Request& request_;
    Adapters adapters_;
};

} // namespace twinsite::iscsi_target
