// A model of tgtd.
#pragma once

#include "lib/target/tgt/wire.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/target/tgt.hpp>

#include <fmt/format.h>

#include <map>
#include <set>

namespace twinsite::target {

struct Killed {};

/// One daemon: targets, LUNs, accounts and rules, shown as tgt shows them.
class FakeDaemon final : public TgtDaemon {
public:
    bool running = true;
    std::optional<int> changes_left{};
    int changes = 0;

    struct Target {
        std::string name;
        std::map<std::uint64_t, std::map<std::string, std::string>> luns{};
        std::vector<std::string> access{};
        std::vector<std::string> users{};
    };
    std::map<std::int32_t, Target> targets{};
    std::map<std::int32_t, std::string> aliases{}; ///< that initiators gave themselves
    std::map<std::string, std::string> accounts{}; ///< and their passwords
    std::set<std::string> discovery_users{};       ///< nothing shows them
    std::string started = "first";
    std::vector<std::string> portals{"0.0.0.0:3260"};
    std::set<std::string> others_open{}; ///< portals that another start opens just before us
    /// Deletes of a target that are refused because a command is at work; LUNs above it are gone.
    int busy_deletes = 0;

    Result<bool> runs() override { return running; }
    std::string incarnation() override { return started; }
    Result<std::string> ask(const TgtRequest& request) override {
        using Operation = TgtRequest::Operation;
        using Mode = TgtRequest::Mode;
        if (request.operation == Operation::show) {
            if (request.target != -1 && !targets.contains(request.target)) {
                return refused(4);
            }
            return request.mode == Mode::portal ? show_portals() : show();
        }
        if (changes_left && (*changes_left)-- == 0) {
            throw Killed{};
        }
        ++changes;
        const std::string value = request.parameters.substr(request.parameters.find('=') + 1);
        if (request.mode == Mode::account && request.operation != Operation::bind) {
            const std::string user = value.substr(0, value.find(','));
            if (request.operation == Operation::create) {
                const std::string password =
                    request.parameters.substr(request.parameters.rfind('=') + 1);
                return accounts.emplace(user, password).second ? done() : refused(14);
            }
            return delete_account(user);
        }
        if (request.mode == Mode::portal) {
            if (value.starts_with("203.0.113.")) {
                return refused(1); // not this node's
            }
            portals.push_back(value);
            return others_open.contains(value) ? refused(1) : done();
        }
        if (request.mode == Mode::target && request.operation == Operation::create) {
            return targets.emplace(request.target, Target{.name = value}).second ? done()
                                                                                 : refused(9);
        }
        const auto target = targets.find(request.target);
        return target == targets.end() ? refused(4) : change(target, request, value);
    }

private:
    using Iterator = std::map<std::int32_t, Target>::iterator;

    static Result<std::string> done() { return ""; }
    static Result<std::string> refused(std::uint32_t number) { return fail(tgt::error_of(number)); }

    /// As account_del of usr/iscsi/account.c: whoever was bound to it is no more.
    Result<std::string> delete_account(const std::string& user) {
        for (auto& [id, target] : targets) {
            std::erase(target.users, user);
        }
        discovery_users.erase(user);
        return accounts.erase(user) == 1 ? done() : refused(15);
    }

    Result<std::string> change(Iterator target, const TgtRequest& request,
                               const std::string& value) {
        using Operation = TgtRequest::Operation;
        using Mode = TgtRequest::Mode;
        if (request.mode == Mode::target && request.operation == Operation::remove) {
            if (busy_deletes > 0) {
                --busy_deletes;
                return refused(20);
            }
            targets.erase(target);
        } else if (request.mode == Mode::target && request.operation == Operation::bind) {
            target->second.access.push_back(value);
        } else if (request.mode == Mode::target && request.operation == Operation::unbind) {
            std::erase(target->second.access, value);
        } else if (request.mode == Mode::account) {
            if (!accounts.contains(value)) {
                return refused(15);
            }
            target->second.users.push_back(value);
        } else if (request.mode == Mode::device && request.operation == Operation::remove) {
            if (busy_deletes > 0) {
                --busy_deletes;
                return refused(20);
            }
            target->second.luns.erase(request.lun);
        } else if (request.mode == Mode::device) {
            for (const std::string& word : split(request.parameters, ",")) {
                const auto equals = word.find('=');
                target->second.luns[request.lun][word.substr(0, equals)] = word.substr(equals + 1);
            }
        }
        return done();
    }

    [[nodiscard]] std::string show_portals() const {
        std::string text;
        for (const std::string& portal : portals) {
            text += fmt::format("Portal: {},1\n", portal);
        }
        return text;
    }

    [[nodiscard]] std::string show() const {
        std::string text;
        for (const auto& [id, target] : targets) {
            text += fmt::format("Target {}: {}\n", id, target.name);
            if (const auto said = aliases.find(id); said != aliases.end()) {
                text += fmt::format("    I_T nexus information:\n        I_T nexus: 1\n            "
                                    "Initiator: iqn.x:a alias: {}\n            Connection: 0\n",
                                    said->second);
            }
            text += "    LUN information:\n";
            for (auto [number, lun] : target.luns) {
                text += fmt::format(
                    "        LUN: {}\n            SCSI ID: {}\n            SCSI SN: "
                    "{}\n            Size: 17 MB, Block size: {}\n            "
                    "Online: Yes\n            Backing store path: {}\n",
                    number, lun["scsi_id"], lun["scsi_sn"], lun["blocksize"], lun["path"]);
            }
            text += "    Account information:\n";
            for (const std::string& user : target.users) {
                text += fmt::format("        {}\n", user);
            }
            text += "    ACL information:\n";
            for (const std::string& rule : target.access) {
                text += fmt::format("        {}\n", rule);
            }
        }
        return text;
    }
};

} // namespace twinsite::target
