// Whether this node can be reached where it exports.
#pragma once

#include <twinsite/process/command.hpp>
#include <twinsite/target/specification.hpp>

#include <filesystem>
#include <set>
#include <string>
#include <vector>

namespace twinsite::iscsi_target {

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
