// LIO, with persistent reservations that follow the target to another node.
#pragma once

#include "agents/iscsi-target/reservation_store.hpp"
#include "ocf/request.hpp"

#include <twinsite/target/lio.hpp>

namespace twinsite::iscsi_target {

/// Without the parameter reservation_luns, it only cleans up after an earlier configuration.
class ReservingEngine final : public target::Engine {
public:
    ReservingEngine(target::Engine& lio, target::LioSupport& support, const ocf::Request& request,
                    process::CommandRunner& runner, Clock& clock)
        : lio_(lio)
        , support_(support)
        , request_(request)
        , runner_(runner)
        , clock_(clock) {}

    [[nodiscard]] std::string_view name() const override { return lio_.name(); }
    Result<target::Exported> observe(const target::Specification& wanted) override;
    Status start(const target::Specification& wanted, const target::Progress& progress) override;
    Status change_luns(const target::Specification& wanted, const target::Exported& found,
                       const target::Progress& progress) override;
    Status stop(std::string_view iqn, const target::Progress& progress) override;

private:
    [[nodiscard]] ReservationStore store_of(std::string_view iqn) const {
        return {iqn, runner_, {clock_, request_.deadline}};
    }

    target::Engine& lio_;
    target::LioSupport& support_;
    const ocf::Request& request_;
    process::CommandRunner& runner_;
    Clock& clock_;
};

} // namespace twinsite::iscsi_target
