// A grant volume in memory, and a grant service without a network or a target.
#pragma once

#include <twinsite/grant/authority.hpp>

#include <functional>
#include <optional>

namespace twinsite::testing {

class MemoryMedium final : public grant::Medium {
public:
    std::string bytes = std::string(3 * grant::copy_bytes, '\0');
    /// Called when a write is partly done. It may fail, throw or block.
    std::function<Status()> during_write = [] { return Status(); };

    Result<std::uint64_t> size() override { return bytes.size(); }
    Result<std::string> read(std::uint64_t offset, std::size_t length) override {
        return bytes.substr(offset, length);
    }
    Status write(std::uint64_t offset, std::string_view data) override {
        bytes.replace(offset, 64, data.substr(0, 64));
        TRY(during_write());
        bytes.replace(offset, data.size(), data);
        return {};
    }
    void damage(std::uint64_t copy) { bytes[copy * grant::copy_bytes + 100] = '#'; }
};

/// Serves the LUNs 0 to 2 at every endpoint.
class FakeGrantService final : public grant::Client, public grant::Gate {
public:
    MemoryMedium medium;
    std::optional<grant::Authority> authority;
    std::function<Status(const grant::Endpoint&)> reach = [](const auto&) { return Status(); };

    FakeGrantService() { restart(); }
    void restart(bool enforced = true) {
        authority.emplace(medium, *this, grant::Policy{{0, 1, 2}, {}, enforced});
        static_cast<void>(authority->open());
    }
    void lose_record() {
        medium.damage(0);
        medium.damage(1);
        restart();
    }
    std::vector<grant::Grant> grants() { return authority->handle({}, 0).value().grants; }

    Result<grant::Reply> ask(const grant::Endpoint& endpoint, const grant::Request& request,
                             const Deadline& /*deadline*/) override {
        TRY(reach(endpoint));
        return authority->handle(request, authority->generation());
    }
    Status enforce(const grant::Record& /*record*/) override { return {}; }
    Result<bool> logged_in(const std::string& /*initiator*/) override { return false; }
};

} // namespace twinsite::testing
