// What can be wrong with a target that is exported as it should be.
#pragma once

#include <twinsite/process/command.hpp>
#include <twinsite/target/lio.hpp>
#include <twinsite/target/specification.hpp>

#include <filesystem>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace twinsite::iscsi_target {

// What threatens a LUN from below though it is exported as it should be.

class BackingWatch {
public:
    BackingWatch() = default;
    BackingWatch(const BackingWatch&) = delete;
    BackingWatch& operator=(const BackingWatch&) = delete;
    virtual ~BackingWatch() = default;

    /// The LUNs were just exported: keep what their paths lead to.
    virtual void remember(const target::Specification& wanted) = 0;
    /// What an admin must know, the worst first found; "" when nothing is. POOL_WARN in percent.
    virtual std::string warning(const target::Specification& wanted, unsigned pool_warn) = 0;
};

/// From the mirror's note on its device, the thin pool below a volume, and the kernel's log. That
/// takes longer than the rest of a monitor, so it is read once a minute; FOLDER keeps what it said.
class LocalBackingWatch final : public BackingWatch {
public:
    /// INSPECTOR outlives this object.
    LocalBackingWatch(std::filesystem::path folder, target::BackingInspector& inspector)
        : folder_(std::move(folder))
        , inspector_(inspector) {}

    void remember(const target::Specification& wanted) override;
    std::string warning(const target::Specification& wanted, unsigned pool_warn) override;

private:
    /// Of a LUN whose path leads elsewhere by now, as after "mv": the target still writes to what
    /// it opened. "" when there is none.
    [[nodiscard]] std::string replaced(const target::Specification& wanted) const;
    [[nodiscard]] std::string errors_of(const std::string& iqn,
                                        const std::vector<std::string>& devices) const;

    std::filesystem::path folder_;
    target::BackingInspector& inspector_;
};

// Whether this node can be reached where it exports.

// Which addresses this node has: LIO opens a portal on one that is not there, and nobody connects.

class LocalAddresses {
public:
    LocalAddresses() = default;
    LocalAddresses(const LocalAddresses&) = delete;
    LocalAddresses& operator=(const LocalAddresses&) = delete;
    virtual ~LocalAddresses() = default;

    /// In their shortest form.
    virtual Result<std::set<std::string>> all() = 0;
};

/// Of every interface in this network namespace: getifaddrs(3).
class SystemLocalAddresses final : public LocalAddresses {
public:
    Result<std::set<std::string>> all() override;
};

/// The local addresses on interfaces that are up and have a carrier.
Result<std::set<std::string>> connected_addresses();

/// Those of PORTALS whose address is not among ADDRESSES. Wildcards and 127.0.0.0/8 always are.
std::vector<target::Portal> absent_portals(const std::vector<target::Portal>& portals,
                                           const std::set<std::string>& addresses);

// Monitor's depth 10: every LUN as an initiator sees it.

class NetworkCheck {
public:
    NetworkCheck() = default;
    NetworkCheck(const NetworkCheck&) = delete;
    NetworkCheck& operator=(const NetworkCheck&) = delete;
    virtual ~NetworkCheck() = default;

    /// Log in to every LUN of WANTED and read from it, and through every portal; without portals
    /// there is nothing to check. Error timeout: nobody knows, since a LUN keeps a read waiting.
    virtual Status check(const target::Specification& wanted) = 0;
};

/// Through the program iscsi-login-check.
class LoginCheck final : public NetworkCheck {
public:
    LoginCheck(process::CommandRunner& runner, const Deadline& deadline,
               std::filesystem::path program)
        : runner_(runner)
        , deadline_(deadline)
        , program_(std::move(program)) {}

    Status check(const target::Specification& wanted) override;

private:
    process::CommandRunner& runner_;
    Deadline deadline_;
    std::filesystem::path program_;
};

} // namespace twinsite::iscsi_target
