// The grant parameters, and the ACLs that follow from them and from the record.
#pragma once

#include "ocf/request.hpp"

#include <twinsite/grant/authority.hpp>
#include <twinsite/target/config_tree.hpp>
#include <twinsite/target/specification.hpp>

#include <string>
#include <utility>

namespace twinsite::iscsi_target {

struct GrantSettings {
    std::string device{}; ///< of the record; "" if the target issues no grants
    std::string key_file{};
    std::uint16_t port = grant::default_port;
    grant::Policy policy{};

    [[nodiscard]] bool enabled() const { return !device.empty(); }
};

/// Error invalid_config.
Result<GrantSettings> grant_settings_of(const ocf::Values& values,
                                        const target::Specification& wanted);

/// The read-only initiator for checks; "" while the key cannot be read.
std::string reader_of(const GrantSettings& settings, const std::string& iqn);

/// Reads all that can be read, and returns the first error.
Status read_client_passwords(std::vector<target::Client>& clients);

/// Pure.
target::AccessList access_list(const target::Specification& wanted, const grant::Policy& policy,
                               const grant::Record& record, const std::string& reader);

class LioGate final : public grant::Gate {
public:
    LioGate(target::ConfigTree& tree, Clock& clock, target::Specification wanted,
            GrantSettings settings)
        : tree_(tree)
        , clock_(clock)
        , wanted_(std::move(wanted))
        , settings_(std::move(settings)) {}

    Status enforce(const grant::Record& record) override;
    Result<bool> logged_in(const std::string& initiator) override;

private:
    target::ConfigTree& tree_;
    Clock& clock_;
    target::Specification wanted_;
    GrantSettings settings_;
};

} // namespace twinsite::iscsi_target
